package dev.muster.protocol.eureka;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.Weights;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.eureka.ListedInstance.AppAndId;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceSet;
import dev.muster.service.discovery.ServiceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches a namespace's encoded instances and recent changes on this node. A refresh encodes only
 * the instances that changed. Methods may block, so call them on a worker.
 *
 * <p>A delta request does not say what the client has, or from which node. The delta therefore
 * lists every instance that changed in the last three minutes, which even a new node knows from
 * replicated timestamps. It lists the removals that this node has applied since it started. A
 * client that misses one finds that the hash code differs, and fetches the full registry.
 */
final class EurekaRegistry {
  static final long RETENTION_MILLIS = 180_000;

  /** Limits how often a large namespace is assembled and compressed while it keeps changing. */
  static final long REFRESH_MILLIS = 1_000;

  private record EncodedService(
      long version, Weights weights, List<ListedInstance> instances, long bytes) {}

  private record Change(ListedInstance instance, long atMillis) {}

  /** The instances at one version. */
  record Snapshot(long version, Map<AppAndId, ListedInstance> instances) {}

  private final LongSupplier clockMillis;
  private final long bytesMax;
  private final Map<AppAndId, Change> updates = new LinkedHashMap<>();
  private final Map<AppAndId, Change> removals = new LinkedHashMap<>();
  private final Map<EurekaEncoding, byte[]> full = new EnumMap<>(EurekaEncoding.class);
  private final Map<EurekaEncoding, byte[]> delta = new EnumMap<>(EurekaEncoding.class);
  private Map<String, EncodedService> apps = Map.of();
  private Snapshot snapshot = new Snapshot(Versioned.NONE, Map.of());
  private long oversizedVersion = Versioned.NONE;
  private long refreshedMillis;
  private volatile long bytes;

  EurekaRegistry(LongSupplier clockMillis, long bytesMax) {
    this.clockMillis = clockMillis;
    this.bytesMax = bytesMax;
  }

  /** Returns the size of the encoded instances, including removed ones. */
  long bytes() {
    return bytes;
  }

  synchronized Snapshot snapshot() {
    return snapshot;
  }

  synchronized byte[] full(EurekaEncoding encoding) {
    return full.computeIfAbsent(encoding, _ -> encode(encoding, snapshot.instances.values()));
  }

  synchronized byte[] delta(EurekaEncoding encoding) {
    // Removals go last: a client copies a new application whole when it sees its first update.
    return delta.computeIfAbsent(
        encoding,
        _ ->
            encode(
                encoding,
                Stream.concat(updates.values().stream(), removals.values().stream())
                    .map(Change::instance)
                    .toList()));
  }

  private byte[] encode(EurekaEncoding encoding, Collection<ListedInstance> listed) {
    return encoding.fromJson(
        EurekaDocuments.applications(snapshot.version, listed, snapshot.instances.values()));
  }

  /** Catches up with the catalog. Never goes back to an older version. */
  synchronized void refresh(ServiceSet services) {
    long now = clockMillis.getAsLong();
    boolean due = Math.abs(now - refreshedMillis) >= REFRESH_MILLIS;
    if (services.version() > snapshot.version && (due || !services.isLarge())) {
      advance(services, now);
    } else if (!due) {
      return;
    }
    expire(now);
    refreshedMillis = now;
  }

  private void advance(ServiceSet services, long now) {
    apps = load(services);
    Map<AppAndId, ListedInstance> current = new LinkedHashMap<>();
    for (ServiceView service : services.services()) {
      long settingsMillis = service.settingsModifiedMillis();
      for (ListedInstance instance : Objects.requireNonNull(apps.get(service.name())).instances) {
        AppAndId key = instance.key();
        if (current.putIfAbsent(key, instance) == null && instance != snapshot.instances.get(key)) {
          long atMillis =
              snapshot.version == Versioned.NONE
                  ? Math.max(instance.modifiedMillis(), settingsMillis)
                  : now;
          updates.put(key, new Change(instance, atMillis));
          removals.remove(key);
        }
      }
    }
    snapshot.instances.forEach((key, instance) -> {
      if (!current.containsKey(key)) {
        updates.remove(key);
        removals.put(key, new Change(instance.deleted(), now));
      }
    });
    // An instance may have come and gone since the last refresh, while another node listed it.
    for (ServiceSet.RemovedInstance removed :
        services.removedAfter(snapshot.version, now - RETENTION_MILLIS)) {
      ListedInstance instance = ListedInstance.of(removed.service(), removed.view());
      if (!current.containsKey(instance.key()) && !snapshot.instances.containsKey(instance.key())) {
        removals.put(instance.key(), new Change(instance.deleted(), now));
      }
    }
    snapshot = new Snapshot(services.version(), current);
    full.clear();
    delta.clear();
  }

  private Map<String, EncodedService> load(ServiceSet services) {
    if (services.version() == oversizedVersion) {
      throw tooLarge();
    }
    Map<String, EncodedService> loaded = new HashMap<>();
    long bytesLeft = bytesMax;
    for (ServiceView service : services.services()) {
      EncodedService app = load(service, apps.get(service.name()), bytesLeft);
      bytesLeft -= app.bytes;
      if (bytesLeft < 0) {
        oversizedVersion = services.version();
        throw tooLarge();
      }
      loaded.put(service.name(), app);
    }
    return loaded;
  }

  /** Encodes a service, and stops as soon as it exceeds the space that is left. */
  private EncodedService load(
      ServiceView service, @Nullable EncodedService before, long bytesLeft) {
    if (before != null && before.version == service.version()) {
      return before;
    }
    Map<String, ListedInstance> reusable = new HashMap<>();
    if (before != null && before.weights.equals(service.weights())) {
      before.instances.forEach(instance -> reusable.put(instance.key().id(), instance));
    }
    List<ListedInstance> instances = new ArrayList<>();
    long size = 0;
    for (var views = service.select(Selection.ALL).iterator();
        views.hasNext() && size <= bytesLeft; ) {
      InstanceView view = views.next();
      ListedInstance instance = reusable.get(view.id());
      if (instance == null || instance.revision() != view.stat().modifiedRevision()) {
        instance = ListedInstance.of(service.name(), view);
      }
      instances.add(instance);
      size += instance.json().length();
    }
    return new EncodedService(service.version(), service.weights(), instances, size);
  }

  private void expire(long now) {
    int before = updates.size() + removals.size();
    Predicate<Change> expired = change -> now - change.atMillis > RETENTION_MILLIS;
    updates.values().removeIf(expired);
    removals.values().removeIf(expired);
    long live = apps.values().stream().mapToLong(EncodedService::bytes).sum();
    long removed =
        removals.values().stream().mapToLong(change -> change.instance.json().length()).sum();
    for (var oldest = removals.values().iterator(); live + removed > bytesMax; oldest.remove()) {
      removed -= oldest.next().instance.json().length();
    }
    bytes = live + removed;
    if (updates.size() + removals.size() < before) {
      delta.clear();
    }
  }

  static MusterException tooLarge() {
    return new MusterException(
        ErrorCode.UNAVAILABLE,
        "The Eureka registry is too large for this node. Increase the heap or split the namespace.");
  }
}
