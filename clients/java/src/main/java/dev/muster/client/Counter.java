package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.Optional;

/**
 * A distributed 64-bit counter with atomic updates. Its initial value is 0. Thread-safe.
 *
 * <p>Methods block for at most the operation timeout. If an update may have been applied but gets
 * no response, the client does not repeat it, and the {@link MusterException#outcome()} is UNKNOWN.
 * An overflow fails with {@code counter-overflow}.
 */
public final class Counter {
  private final RemoteObject remote;

  Counter(RemoteObject remote) {
    this.remote = remote;
  }

  /**
   * A counter's value at one revision.
   *
   * @param revision the revision that set the value, or 0 if the counter is not set
   */
  public record Count(long value, long revision) {}

  /**
   * Returns a view of this counter whose updates fail with {@link MusterException#STALE_TOKEN}
   * unless the fence is still held.
   */
  public Counter behind(Fence fence) {
    return new Counter(remote.behind(fence));
  }

  /** Returns the current value, using a linearizable read. */
  public Count get() {
    return toCount(remote.read());
  }

  /**
   * Adds a number, which may be negative, and returns the new value. If all clients add only
   * positive numbers, each returned value is unique.
   */
  public Count add(long number) {
    return toCount(remote.update("POST", "{\"add\":" + number + "}", Precondition.none()));
  }

  /** Sets the value unconditionally. */
  public Count set(long value) {
    return set(value, Precondition.none());
  }

  /**
   * Sets the value if the counter has not changed (compare-and-set).
   *
   * @param expected the result of {@link #get} or of an earlier update
   * @return the new value, or empty if the counter had changed and was left as it is
   */
  public Optional<Count> setIfUnchanged(Count expected, long value) {
    try {
      return Optional.of(
          set(
              value,
              expected.revision() == 0
                  ? Precondition.createOnly()
                  : Precondition.ifRevision(expected.revision())));
    } catch (MusterException e) {
      // With an unknown outcome, the conflicting change may be this client's own first attempt.
      if (e.outcome() == Outcome.NOT_DONE
          && (e.code().equals(MusterException.REVISION_CONFLICT)
              || e.code().equals(MusterException.ALREADY_EXISTS))) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Count set(long value, Precondition condition) {
    return toCount(remote.update("PUT", "{\"value\":" + value + "}", condition));
  }

  private static Count toCount(JsonBody body) {
    return new Count(body.number("value"), body.number("revision"));
  }
}
