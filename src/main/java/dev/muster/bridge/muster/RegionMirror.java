package dev.muster.bridge.muster;

import dev.muster.bridge.engine.RegionExport.RemovedCopy;
import dev.muster.bridge.engine.RegionInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.outbound.RemoteException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Another region's instances: a listing, and the server-sent events that have followed it. The
 * events of one revision take effect together. Thread-safe.
 */
final class RegionMirror {
  private static final StoredJson<RegionInstance> PUT = new StoredJson<>(RegionInstance.class);
  private static final StoredJson<RemovedCopy> DELETED = new StoredJson<>(RemovedCopy.class);

  /** Each instance, or its problem, by service and id. */
  private final Map<List<String>, Listing> instances = new LinkedHashMap<>();

  /** The changes of the revision that is being read. An empty value is a deletion. */
  private final Map<List<String>, Optional<Listing>> pending = new HashMap<>();

  private String event = "";
  private long revision;

  /** The latest {@code id} in the stream. The server sends it with a revision's last event. */
  private long announcedRevision;

  private boolean isFollowing = true;
  private @Nullable Listing listing;

  RegionMirror(long revision) {
    this.revision = revision;
    this.announcedRevision = revision;
  }

  /** Adds an instance of the first listing. */
  synchronized void load(String json) {
    RegionInstance instance = PUT.read(json);
    instances.put(List.of(instance.service(), instance.id()), convert(instance));
  }

  private static Listing convert(RegionInstance instance) {
    var converted = new ListingBuilder();
    converted.add(instance.service(), instance.id(), instance::toRemote);
    return converted.build();
  }

  /** Reads a line of the stream, and returns whether it has changed the listing. */
  synchronized boolean read(String line) {
    if (line.startsWith("id: ")) {
      announcedRevision = Long.parseLong(line.substring("id: ".length()));
    } else if (line.startsWith("event: ")) {
      event = line.substring("event: ".length());
    } else if (line.startsWith("data: ") && event.equals("put")) {
      RegionInstance put = PUT.read(line.substring("data: ".length()));
      pending.put(List.of(put.service(), put.id()), Optional.of(convert(put)));
    } else if (line.startsWith("data: ") && event.equals("deleted")) {
      RemovedCopy deleted = DELETED.read(line.substring("data: ".length()));
      pending.put(List.of(deleted.service(), deleted.id()), Optional.empty());
    } else if (line.isEmpty() && announcedRevision > revision) {
      return commit();
    }
    return false;
  }

  private boolean commit() {
    boolean hasChanges = !pending.isEmpty();
    pending.forEach((key, change) -> instances.compute(key, (same, before) -> change.orElse(null)));
    pending.clear();
    listing = hasChanges ? null : listing;
    revision = announcedRevision;
    notifyAll();
    return hasChanges;
  }

  synchronized boolean isFollowing() {
    return isFollowing;
  }

  synchronized void stopFollowing() {
    isFollowing = false;
    notifyAll();
  }

  /** Waits for a revision, and returns whether the stream has reached it and is still open. */
  synchronized boolean awaitRevision(long wanted, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (isFollowing && revision < wanted && deadline - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new RemoteException("Interrupted");
    }
    return isFollowing && revision >= wanted;
  }

  /** Returns the same object until an instance changes. */
  synchronized Listing listing() {
    if (listing == null) {
      var all = new ListingBuilder();
      instances.values().forEach(all::addAll);
      listing = all.build();
    }
    return listing;
  }
}
