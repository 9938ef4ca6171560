package dev.muster.discovery.protection;

import static dev.muster.discovery.DiscoveryLimits.PROTECTION_THRESHOLD_DEFAULT;

import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An active mass-failure protection, which keeps the expired instances of a service or zone in
 * traffic. It is stored in a node while it lasts. A service's protection is a child of the service,
 * so watchers of the service see it.
 *
 * @param lost the number of serving instances that expired
 * @param of the number of instances that were serving before
 * @param threshold the fraction of failures above which the protection began
 * @param untilMillis the deadline, which limits how long dead instances can receive traffic
 */
public record Protection(long sinceMillis, int lost, int of, double threshold, long untilMillis) {
  /** The child of a service that stores its protection. */
  static final String NODE = ".guard";

  private static final StoredJson<Protection> JSON = new StoredJson<>(Protection.class);

  static Path pathOf(Path service) {
    return service.child(NODE);
  }

  /** Returns a service's protection as stored JSON, or null if it has none. */
  public static @Nullable Bytes stored(Node service) {
    Node node = service.child(NODE);
    return node == null ? null : node.data();
  }

  public static @Nullable Protection of(Node service) {
    Bytes stored = stored(service);
    return stored == null ? null : decode(stored);
  }

  public static Protection decode(Bytes stored) {
    Protection json = JSON.read(stored);
    return json.threshold != 0
        ? json
        : new Protection(
            json.sinceMillis, json.lost, json.of, PROTECTION_THRESHOLD_DEFAULT, json.untilMillis);
  }

  Change putAt(Path path) {
    return new Change.Put(path, encode(), Change.attributes(Map.of()));
  }

  Protection withCounts(int newLost, int newTotal) {
    return new Protection(sinceMillis, newLost, newTotal, threshold, untilMillis);
  }

  public Bytes encode() {
    return JSON.toBytes(this);
  }
}
