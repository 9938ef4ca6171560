package dev.muster.client;

import dev.muster.client.internal.transport.Call;
import java.time.Duration;

/**
 * A distributed barrier: while it is raised, {@link #await} blocks. It belongs to no session and
 * stays raised until a client lifts it. Thread-safe.
 *
 * <p>If a change gets no response, the client does not retry it, because another client may have
 * reversed it since. The {@link MusterException#outcome()} is then UNKNOWN.
 */
public final class Barrier {
  private final RemoteObject remote;

  Barrier(RemoteObject remote) {
    this.remote = remote;
  }

  /**
   * Returns a view of this barrier whose changes fail with {@link MusterException#STALE_TOKEN}
   * unless the fence is still held.
   */
  public Barrier behind(Fence fence) {
    return new Barrier(remote.behind(fence));
  }

  /** Returns whether the barrier is raised, using a linearizable read. */
  public boolean isRaised() {
    return remote.read().flag("raised");
  }

  /** Raises the barrier. Does nothing if it is already raised. */
  public void raise() {
    var unused = remote.update(Call.write("PUT", remote.path(), null, false), Precondition.none());
  }

  /** Lifts the barrier, which releases all waiting clients. Does nothing if it is not raised. */
  public void lift() {
    var unused =
        remote.update(Call.write("DELETE", remote.path(), null, false), Precondition.none());
  }

  /**
   * Waits until the barrier is not raised, failing over between servers as needed.
   *
   * @param max the longest wait, rounded up to whole seconds
   * @return false if the barrier is still raised after that time
   * @throws MusterException {@link MusterException#UNAVAILABLE} if no server responds within the
   *     operation timeout, or {@link MusterException#INTERRUPTED}
   */
  public boolean await(Duration max) {
    return !Waits.until(remote.context(), max, remote::read, body -> !body.flag("raised"))
        .flag("raised");
  }
}
