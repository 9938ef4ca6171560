package dev.muster.service;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of a service operation.
 *
 * @param value null if the caller already has this version
 * @param version the revision that last changed the value, or {@link #NONE}
 * @param revision the store revision that the result reflects, or {@link #NONE}
 * @param created whether a write created the value
 * @param accepted whether a write is stored but takes effect only later, after a review
 * @param large whether encoding the value is too slow for an event loop
 */
public record Versioned<T>(
    @Nullable T value,
    long version,
    long revision,
    boolean created,
    boolean accepted,
    boolean large) {
  public static final long NONE = -1;

  /** The version of something that does not exist. */
  public static final long ABSENT = 0;

  /** Returns a result that does not come from the replicated store. */
  public static <T> Versioned<T> of(T value) {
    return at(NONE, value);
  }

  public static <T> Versioned<T> at(long revision, T value) {
    return new Versioned<>(value, NONE, revision, false, false, false);
  }

  public static <T> Versioned<T> unchanged(long revision, long version) {
    return new Versioned<>(null, version, revision, false, false, false);
  }

  public Versioned<T> withVersion(long newVersion) {
    return new Versioned<>(value, newVersion, revision, created, accepted, large);
  }

  public Versioned<T> createdIf(boolean condition) {
    return new Versioned<>(value, version, revision, condition, accepted, large);
  }

  public Versioned<T> acceptedIf(boolean condition) {
    return new Versioned<>(value, version, revision, created, condition, large);
  }

  public Versioned<T> largeIf(boolean condition) {
    return new Versioned<>(value, version, revision, created, accepted, condition);
  }

  public boolean isUnchanged() {
    return value == null;
  }

  /** Returns the value, which is never null for a write or an unconditional read. */
  public T get() {
    return Objects.requireNonNull(value);
  }

  public <U> Versioned<U> map(Function<T, U> convert) {
    return new Versioned<>(
        value == null ? null : convert.apply(value), version, revision, created, accepted, large);
  }
}
