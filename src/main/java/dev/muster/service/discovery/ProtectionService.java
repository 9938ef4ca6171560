package dev.muster.service.discovery;

import dev.muster.access.permission.Address;
import dev.muster.discovery.protection.ProtectionControl;
import dev.muster.discovery.protection.Zones;
import dev.muster.discovery.protection.Zones.Zone;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Cursor;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.State;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reports the health of zones, and ends the mass-failure protection of zones and services. */
@Singleton
public class ProtectionService {
  private static final Address ZONES = Address.of("zones");

  private final Zones zones;
  private final ProtectionControl protections;
  private final BlockingQueries queries;

  ProtectionService(Zones zones, ProtectionControl protections, BlockingQueries queries) {
    this.zones = zones;
    this.protections = protections;
    this.queries = queries;
  }

  public record ZonePage(List<Zone> zones, @Nullable String next) {}

  public record ZoneProtectionEnded(String zone, long revision) {}

  public record ServiceProtectionEnded(String service, long revision) {}

  public Uni<Versioned<ZonePage>> listZones(Call call, Cursor cursor, ReadOptions options) {
    return call.perform(Action.READ, ZONES)
        .run(() ->
            queries
                .state(call, options)
                .flatMap(state -> Workers.offload(() -> page(state, cursor))));
  }

  public Uni<Versioned<ZoneProtectionEnded>> endForZone(
      Call call, String zone, @Nullable Long sinceMillis) {
    return call.perform(Action.ZONE_PROTECTION_DELETE, ZONES)
        .submit(
            () -> protections.endForZone(zone, sinceMillis),
            revision -> Versioned.at(revision, new ZoneProtectionEnded(zone, revision)));
  }

  public Uni<Versioned<ServiceProtectionEnded>> endForService(
      Call call, ServiceKey key, @Nullable Long sinceMillis) {
    return call.perform(Action.PROTECTION_DELETE, key.address())
        .submit(
            () -> protections.endForService(key.namespace(), key.name(), sinceMillis),
            revision -> Versioned.at(revision, new ServiceProtectionEnded(key.name(), revision)));
  }

  private Versioned<ZonePage> page(State state, Cursor cursor) {
    NavigableMap<String, Zone> all = new TreeMap<>();
    zones.list(state).forEach(zone -> all.put(zone.zone(), zone));
    return Versioned.at(state.revision(), cursor.page(all, (name, zone) -> zone, ZonePage::new));
  }
}
