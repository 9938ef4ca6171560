package dev.muster.discovery;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A service, or a zone, of which too many instances fell silent at once: they are served on, as the
 * last known good set. It stands in a node for as long as it holds; that of a service is a child of
 * the service's, which makes it part of the service's lists.
 *
 * @param sinceMillis when it began
 * @param lost how many serving instances are silent
 * @param of how many served before
 * @param threshold the share of them that may be lost unprotected
 * @param untilMillis when it ends at the latest: what may be a lie must be bounded
 */
public record Protection(long sinceMillis, int lost, int of, double threshold, long untilMillis) {
  /** The child of a service that this is written into. */
  static final String NODE = ".guard";

  private static final StoredJson<Protection> JSON = new StoredJson<>(Protection.class);

  /** Where the protection of a service stands. */
  static Path pathOf(Path service) {
    return service.child(NODE);
  }

  /** The protection of a service as it is stored, JSON; nothing if it has none. */
  public static @Nullable Bytes stored(Node service) {
    Node node = service.child(NODE);
    return node == null ? null : node.data();
  }

  public static @Nullable Protection of(Node service) {
    Bytes stored = stored(service);
    return stored == null ? null : decode(stored);
  }

  static Protection decode(Bytes stored) {
    Protection json = JSON.read(stored);
    return json.threshold != 0
        ? json
        : new Protection(
            json.sinceMillis,
            json.lost,
            json.of,
            DiscoveryLimits.PROTECTION_THRESHOLD_DEFAULT,
            json.untilMillis);
  }

  /** Writes it to where it stands. */
  Change at(Path guard) {
    return new Change.Put(guard, encode(), Change.attributes(Map.of()));
  }

  Protection with(int nowLost, int nowOf) {
    return new Protection(sinceMillis, nowLost, nowOf, threshold, untilMillis);
  }

  Bytes encode() {
    return JSON.toBytes(this);
  }
}
