package dev.muster.discovery.protection;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.muster.discovery.protection.ZoneCounter.ZoneCounts;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Lists the zones of the registered instances. */
public final class Zones {
  /** Has a child for each protected zone, whose data is the {@link Protection}. */
  public static final Path PROTECTED = Path.of("/muster/zones");

  private final ZoneCounter counter = new ZoneCounter();

  /** A zone's instance counts. {@code kept} counts those that a protection keeps in traffic. */
  public record Zone(
      String zone,
      int instances,
      int serving,
      int kept,
      @JsonProperty("protected") @Nullable Protection protection) {}

  /**
   * Returns all zones by name. Thread-safe. The first call takes about a second per million
   * instances, and later ones recount only the services that changed.
   */
  public synchronized List<Zone> list(State state) {
    SortedMap<String, ZoneCounts> counts = counter.countAllZones(state);
    Node protectedZones = state.tree().find(PROTECTED);
    if (protectedZones != null) {
      protectedZones.children().keySet().forEach(zone -> counts.putIfAbsent(zone, ZoneCounts.NONE));
    }
    List<Zone> zones = new ArrayList<>();
    counts.forEach((zone, count) -> {
      Node node = protectedZones == null ? null : protectedZones.child(zone);
      Protection protection = node == null ? null : Protection.decode(node.data());
      zones.add(new Zone(zone, count.all(), count.serving(), count.protectedCount(), protection));
    });
    return zones;
  }
}
