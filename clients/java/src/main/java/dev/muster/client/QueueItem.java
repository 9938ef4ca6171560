package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An item of a queue that a session holds until it is acknowledged or given back, or the session is
 * over: then another gets it, at its old place. So an item is delivered at least once: whoever dies
 * between doing the work and acknowledging it has another one do it again. Thread-safe.
 */
public final class QueueItem implements AutoCloseable {
  private final KeptSession session;
  private final Held held;
  private final long id;
  private final String contentType;
  private final byte[] content;
  private @Nullable CompletableFuture<?> acknowledged;

  /**
   * @param told what a server answered that has given it to the session
   */
  QueueItem(KeptSession session, Held held, Body told) {
    Body item = told.object("item");
    this.session = session;
    this.held = held;
    this.id = item.number("id");
    this.contentType = item.text("contentType");
    this.content = content(item);
  }

  private static byte[] content(Body item) {
    if (!item.has("contentBase64")) {
      return Texts.utf8(item.text("content"));
    }
    try {
      return Base64.getDecoder().decode(item.text("contentBase64"));
    } catch (IllegalArgumentException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, "not Base64: " + e.getMessage());
    }
  }

  /** Greater than that of all items before it. */
  public long id() {
    return id;
  }

  public String contentType() {
    return contentType;
  }

  /** The content; the array is the caller's. */
  public byte[] bytes() {
    return content.clone();
  }

  /**
   * The content as UTF-8.
   *
   * @throws IllegalStateException if it is something else
   */
  public String text() {
    return Texts.text(content, this, contentType);
  }

  /**
   * Of one queue, each is greater than all before: where the work is written, refuse smaller ones,
   * and a consumer that was taken for dead does no harm.
   */
  public long token() {
    return held.token();
  }

  /** Whether the session lives and has neither acknowledged it nor given it back. */
  public boolean isHeld() {
    return held.isHeld();
  }

  /**
   * Says that it is done, and returns when that is acknowledged: it is gone then. Again, it does
   * nothing more.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_SESSION} if the session is over, and
   *     {@link MusterException#STALE_TOKEN} if it was given back: another one does it again; {@link
   *     MusterException#UNAVAILABLE} if no server answered within the operation time-out: it goes
   *     on being acknowledged as long as the session lives
   */
  public void acknowledge() {
    CompletableFuture<?> done;
    synchronized (this) {
      if (acknowledged == null) {
        session.demandAlive();
        acknowledged = beginToAcknowledge();
      }
      done = acknowledged;
    }
    var unused = session.releases().await(this, done);
  }

  private CompletableFuture<?> beginToAcknowledge() {
    if (!held.end()) {
      throw new MusterException(
          MusterException.STALE_TOKEN, this + " was already returned to the queue");
    }
    return session
        .releases()
        .end(held.claim(), held.byKey(), held.claim().acknowledge(session.id(), held.token()))
        .handle(
            (answer, sessionOver) -> {
              if (answer == null) {
                throw Futures.asMuster(sessionOver)
                    .ofUnknownOutcome("the item was either acknowledged or will be redelivered");
              }
              // Stale is what was acknowledged by a request whose answer was lost: nobody else can
              // have it as long as the session lives.
              if (!answer.isDone() && !answer.code().equals(MusterException.STALE_TOKEN)) {
                throw answer.exception(Outcome.NOT_DONE);
              }
              return answer;
            });
  }

  /**
   * Puts it back to its place, for whoever takes next, unless it was acknowledged; returns when
   * that is done. Again, it does nothing.
   *
   * @throws MusterException as {@link Held#release()} does
   */
  @Override
  public void close() {
    held.release();
  }

  /** Names it, without its content. */
  @Override
  public String toString() {
    return "item " + id + " of " + held;
  }
}
