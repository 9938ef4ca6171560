package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * That a session is a member of a group, until it leaves or the session is over. Thread-safe.
 *
 * <p>Methods throw {@link MusterException}: {@link MusterException#UNAVAILABLE} if no server
 * answers within the operation time-out; what was asked for goes on then as long as the session
 * lives.
 */
public final class Membership implements AutoCloseable {
  private final KeptSession session;
  private final String id;
  private final String path;

  /** One after the other: nothing that was said late makes it a member again, or says old data. */
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

  private boolean hasLeft;

  private Membership(KeptSession session, String group, String id) {
    this.session = session;
    this.id = id;
    this.path =
        Paths.named(session.namespace(), "groups", group) + "/members/" + Paths.encode(id, "");
  }

  static Membership join(KeptSession session, String group, String id, String json) {
    Membership membership = new Membership(session, group, id);
    try {
      membership.say(json);
      return membership;
    } catch (MusterException failure) {
      if (!session.isAlive() || failure.outcome() == Outcome.NOT_DONE) {
        throw failure;
      }
      var unused = membership.beginToLeave(); // it may have joined, or may yet
      throw failure;
    }
  }

  /** By which the group knows it. */
  public String id() {
    return id;
  }

  /**
   * Has all see something else of it.
   *
   * @param json any JSON value; servers keep up to 32 KiB
   * @throws IllegalArgumentException if it is none
   * @throws IllegalStateException if it has left
   * @throws MusterException {@link MusterException#UNKNOWN_SESSION} once the session is over
   */
  public void say(String json) {
    var unused = Json.value(json);
    session.demandAlive();
    String body = "{\"session\":" + Json.quote(session.id()) + ",\"data\":" + json + "}";
    Call call =
        Call.write("PUT", path, Texts.utf8(body), true)
            .withHeader("Content-Type", "application/json");
    CompletableFuture<Answer> said;
    synchronized (this) {
      if (hasLeft) {
        throw new IllegalStateException(this + " has left the group");
      }
      said = next(call);
    }
    Answer answer = await(said);
    if (!answer.isDone()) {
      throw answer.exception(Outcome.NOT_DONE);
    }
  }

  /**
   * Leaves the group, and returns when that is acknowledged; at once if the session is over, and
   * the membership with it. Again, it does nothing.
   */
  @Override
  public void close() {
    var unused = await(beginToLeave());
  }

  private synchronized CompletableFuture<?> beginToLeave() {
    if (!hasLeft) {
      hasLeft = true;
      last = next(Call.write("DELETE", path, null, true)).handle((left, sessionOver) -> true);
    }
    return last;
  }

  private synchronized CompletableFuture<Answer> next(Call call) {
    CompletableFuture<Answer> sent =
        last.handle((done, failure) -> true).thenCompose(before -> session.persist(call));
    last = sent;
    return sent;
  }

  private <T> T await(CompletableFuture<T> sent) {
    return session
        .parts()
        .join(sent, session.parts().operationTimeoutMillis(), () -> this + ": no server responded");
  }

  @Override
  public String toString() {
    return path;
  }
}
