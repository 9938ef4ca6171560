package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Json;
import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.ApiPaths;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import java.util.concurrent.CompletableFuture;

/**
 * A session's membership in a group. It lasts until it is closed or the session ends. Thread-safe.
 *
 * <p>Methods throw {@link MusterException} with {@link MusterException#UNAVAILABLE} if no server
 * responds within the operation timeout. The client then keeps retrying while the session is alive.
 */
public final class Membership implements AutoCloseable {
  private final DefaultSession session;
  private final String id;
  private final String path;

  /** Requests are chained, so that a late update cannot rejoin the group or restore old data. */
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  private boolean hasLeft;

  private Membership(DefaultSession session, String group, String id) {
    this.session = session;
    this.id = id;
    this.path =
        ApiPaths.named(session.namespace(), "groups", group)
            + "/members/"
            + ApiPaths.encode(id, "");
  }

  static Membership join(DefaultSession session, String group, String id, String json) {
    Membership membership = new Membership(session, group, id);
    try {
      membership.say(json);
      return membership;
    } catch (MusterException failure) {
      if (!session.isAlive() || failure.outcome() == Outcome.NOT_DONE) {
        throw failure;
      }
      var unused = membership.leaveAsync(); // The join may have been applied, or may still be.
      throw failure;
    }
  }

  /** Returns the member's id in the group. */
  public String id() {
    return id;
  }

  /**
   * Replaces the data that this member publishes.
   *
   * @param json any JSON value of up to 32 KiB
   * @throws IllegalArgumentException if it is not valid JSON
   * @throws IllegalStateException if the member has left
   * @throws MusterException {@link MusterException#UNKNOWN_SESSION} if the session has ended
   */
  public void say(String json) {
    var unused = Json.value(json);
    session.requireAlive();
    String body = "{\"session\":" + Json.quote(session.id()) + ",\"data\":" + json + "}";
    Call call =
        Call.write("PUT", path, Texts.utf8(body), true)
            .withHeader("Content-Type", "application/json");
    CompletableFuture<ApiResponse> pending;
    synchronized (this) {
      if (hasLeft) {
        throw new IllegalStateException(this + " has left the group");
      }
      pending = enqueue(call);
    }
    ApiResponse response = await(pending);
    if (!response.isSuccess()) {
      throw MusterException.from(response, Outcome.NOT_DONE);
    }
  }

  /**
   * Leaves the group and waits for the acknowledgement. Returns immediately if the session has
   * ended. Later calls do nothing.
   */
  @Override
  public void close() {
    var unused = await(leaveAsync());
  }

  private synchronized CompletableFuture<?> leaveAsync() {
    if (!hasLeft) {
      hasLeft = true;
      last = enqueue(Call.write("DELETE", path, null, true)).handle((left, sessionEnded) -> true);
    }
    return last;
  }

  private synchronized CompletableFuture<ApiResponse> enqueue(Call call) {
    CompletableFuture<ApiResponse> sent =
        last.handle((done, failure) -> true)
            .thenCompose(before -> session.sendUntilAcknowledged(call));
    last = sent;
    return sent;
  }

  private <T> T await(CompletableFuture<T> sent) {
    return session
        .context()
        .join(
            sent, session.context().operationTimeoutMillis(), () -> this + ": no server responded");
  }

  @Override
  public String toString() {
    return path;
  }
}
