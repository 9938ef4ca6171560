package dev.muster.service.watch;

import dev.muster.error.MusterException;
import dev.muster.service.Versioned;
import dev.muster.store.core.Node;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The version that a query found. The value is built only if the caller does not have it.
 *
 * @param slow whether building the value needs a worker thread
 * @param fingerprint set if the value can stay the same while its version changes; a poll then
 *     keeps waiting
 * @param cacheKey set if the value is cached. Slow polls with the same key then take turns instead
 *     of all building it
 * @param view set if other callers find the same result. Its fingerprint is then taken only once
 */
public record Observation<T>(
    long version,
    Supplier<T> value,
    boolean slow,
    @Nullable Supplier<byte[]> fingerprint,
    @Nullable String cacheKey,
    @Nullable View view,
    boolean isUnchanged) {

  public static <T> Observation<T> of(long version, Supplier<T> value) {
    return new Observation<>(version, value, false, null, null, null, false);
  }

  /**
   * Observes that the caller has the current value, although it may know it by an older version.
   */
  public static <T> Observation<T> unchanged(long version) {
    Supplier<T> none =
        () -> {
          throw new IllegalStateException("An unchanged value is never built.");
        };
    return new Observation<>(version, none, false, null, null, null, true);
  }

  /** Observes a collection, whose version changes with anything below its node. */
  public static <T> Observation<T> ofSubtree(@Nullable Node node, Supplier<T> value) {
    return of(node == null ? Versioned.ABSENT : node.stat().subtreeRevision(), value);
  }

  /** Observes something that does not exist. Callers can wait for it to be created. */
  public static <T> Observation<T> absent(Supplier<MusterException> error) {
    return of(
        Versioned.ABSENT,
        () -> {
          throw error.get().absent();
        });
  }

  public Observation<T> withVersion(long newVersion) {
    return new Observation<>(newVersion, value, slow, fingerprint, cacheKey, view, isUnchanged);
  }

  public Observation<T> slowIf(boolean condition) {
    return new Observation<>(version, value, condition, fingerprint, cacheKey, view, isUnchanged);
  }

  public Observation<T> withFingerprint(Supplier<byte[]> bytes) {
    return new Observation<>(version, value, slow, bytes, cacheKey, view, isUnchanged);
  }

  public Observation<T> cachedAs(@Nullable String key) {
    return new Observation<>(version, value, slow, fingerprint, key, view, isUnchanged);
  }

  Observation<T> in(View shared) {
    return new Observation<>(version, value, slow, fingerprint, cacheKey, shared, isUnchanged);
  }
}
