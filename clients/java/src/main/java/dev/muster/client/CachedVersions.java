package dev.muster.client;

import dev.muster.client.EffectiveConfig.Layer;
import dev.muster.client.EffectivePoll.Version;
import dev.muster.client.internal.cache.DiskCache;
import dev.muster.client.internal.cache.ResourceSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The versions of one effective configuration on disk. A value can be accepted at run time and
 * still prevent a start, so the cache also keeps older versions, and remembers which one a start
 * has tried.
 *
 * <p>Once any version has a secret, all of them are encrypted: an older one may have the same
 * password from before its item became a secret.
 */
final class CachedVersions {
  private final @Nullable DiskCache cache;
  private final String path;
  private volatile boolean hasSecret;

  /** A cache file. The suffixes are permanent. */
  enum Slot {
    /** An accepted version with values that wait for a restart. */
    UNTRIED("#untried"),
    /** The last version that the application has used in full. */
    IN_USE(""),
    /** The last version with which the application has started. */
    STARTED("#started"),
    /** The cached version of a start that has not finished. */
    ATTEMPTED("#attempted"),
    /** The latest version, if the application has rejected it. */
    REJECTED("#rejected");

    private final String suffix;

    Slot(String suffix) {
      this.suffix = suffix;
    }
  }

  CachedVersions(@Nullable DiskCache cache, String path) {
    this.cache = cache;
    this.path = path;
  }

  @Nullable Version read(Slot slot) {
    ResourceSnapshot raw = cache == null ? null : cache.read(path + slot.suffix);
    if (raw == null) {
      return null;
    }
    EffectiveConfig config = EffectiveConfig.decode(raw.content(), true);
    encryptIfSecret(config);
    return new Version(config, raw, false);
  }

  /**
   * Encrypts the stored versions when the first one with a secret appears. That includes the
   * application's versions for other profiles and labels, such as an earlier deployment's, if they
   * have a secret too.
   */
  synchronized void encryptIfSecret(EffectiveConfig config) {
    List<String> secrets =
        config.layers().stream().filter(Layer::isSecret).map(Layer::item).toList();
    if (cache == null || hasSecret || secrets.isEmpty()) {
      return;
    }
    hasSecret = true;
    cache.encrypt(
        path.substring(0, path.indexOf('?') + 1),
        (resource, stored) ->
            resource.equals(path)
                || resource.startsWith(path + "#")
                || EffectiveConfig.decode(stored.content(), true).layers().stream()
                    .anyMatch(layer -> layer.isSecret() || secrets.contains(layer.item())));
  }

  /** Stores a version unless the slot has a newer one. With null, empties the slot. */
  synchronized void write(Slot slot, @Nullable Version version) {
    if (cache != null && version == null) {
      cache.delete(path + slot.suffix);
    } else if (cache != null && version != null) {
      encryptIfSecret(version.config());
      cache.writeWatched(path + slot.suffix, hasSecret ? version.raw().asSecret() : version.raw());
    }
  }

  /**
   * Takes the right to fill {@link Slot#ATTEMPTED}, unless another client has it. The lock ends
   * with its process, which tells a failed start from a running one. Processes that start meanwhile
   * use the same version without the lock, so that overlapping failures still reach the next one.
   */
  boolean tryLockAttempt() {
    return cache == null || cache.tryLock(path);
  }

  void unlockAttempt() {
    if (cache != null) {
      cache.unlock(path);
    }
  }

  /** Returns the different versions to start with, newest first. */
  List<Version> newestFirst() {
    List<Version> versions = new ArrayList<>();
    for (Slot slot : List.of(Slot.UNTRIED, Slot.IN_USE, Slot.STARTED)) {
      Version version = read(slot);
      if (version != null && versions.stream().noneMatch(version::hasValuesOf)) {
        versions.add(version);
      }
    }
    return versions;
  }

  /**
   * Returns the versions in the order in which a start tries them. After a failed start, the next
   * older one comes first. After the oldest, the newest gets another attempt, because the starts
   * may have failed for another reason.
   *
   * @param isAttemptRunning whether the unfinished start is still in progress, and so has not
   *     failed
   */
  List<Version> inStartOrder(boolean isAttemptRunning) {
    List<Version> versions = newestFirst();
    Version attempted = read(Slot.ATTEMPTED);
    for (int i = 0; i < versions.size(); i++) {
      if (versions.get(i).hasValuesOf(attempted)) {
        Collections.rotate(versions, isAttemptRunning ? -i : -i - 1);
        break;
      }
    }
    return versions;
  }
}
