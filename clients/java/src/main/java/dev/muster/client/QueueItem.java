package dev.muster.client;

import dev.muster.client.MusterException.Outcome;
import dev.muster.client.internal.codec.Texts;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A queue item that a session holds until it acknowledges the item. If the item is closed first or
 * the session ends, it returns to its original position. Delivery is therefore at least once: if a
 * consumer dies before acknowledging, another repeats the work. Thread-safe.
 */
public final class QueueItem implements AutoCloseable {
  private final DefaultSession session;
  private final Held held;
  private final long id;
  private final String contentType;
  private final byte[] content;
  private @Nullable CompletableFuture<?> acknowledged;

  /** Decodes the item from the response that granted it. */
  QueueItem(DefaultSession session, Held held, JsonBody body) {
    JsonBody item = body.object("item");
    this.session = session;
    this.held = held;
    this.id = item.number("id");
    this.contentType = item.text("contentType");
    this.content = content(item);
  }

  private static byte[] content(JsonBody item) {
    if (!item.has("contentBase64")) {
      return Texts.utf8(item.text("content"));
    }
    try {
      return Base64.getDecoder().decode(item.text("contentBase64"));
    } catch (IllegalArgumentException e) {
      throw new MusterException(MusterException.INVALID_ANSWER, "not Base64: " + e.getMessage());
    }
  }

  /** Returns the id, which is greater than that of every earlier item. */
  public long id() {
    return id;
  }

  public String contentType() {
    return contentType;
  }

  /** Returns a copy of the content. */
  public byte[] bytes() {
    return content.clone();
  }

  /**
   * Returns the content as text.
   *
   * @throws IllegalStateException if it is not valid UTF-8
   */
  public String text() {
    return Texts.decode(content, this, contentType);
  }

  /**
   * Returns the fencing token, which increases with each delivery from the queue. A system that
   * stores the results can reject smaller tokens to exclude a consumer whose session has expired.
   */
  public long token() {
    return held.token();
  }

  /** Returns whether the session is alive and has neither acknowledged nor returned the item. */
  public boolean isHeld() {
    return held.isHeld();
  }

  /**
   * Removes the item from the queue and waits for the server to confirm. Later calls send no
   * further request.
   *
   * @throws MusterException {@link MusterException#UNKNOWN_SESSION} if the session has ended, or
   *     {@link MusterException#STALE_TOKEN} if the item was returned; in both cases it is
   *     redelivered. {@link MusterException#UNAVAILABLE} if no server responds within the operation
   *     timeout; the client then keeps retrying while the session is alive
   */
  public void acknowledge() {
    CompletableFuture<?> done;
    synchronized (this) {
      if (acknowledged == null) {
        session.requireAlive();
        acknowledged = acknowledgeAsync();
      }
      done = acknowledged;
    }
    var unused = session.releases().await(this, done);
  }

  private CompletableFuture<?> acknowledgeAsync() {
    if (!held.markReleased()) {
      throw new MusterException(
          MusterException.STALE_TOKEN, this + " was already returned to the queue");
    }
    return session
        .releases()
        .releaseWith(
            held.claim(), held.tokensByKey(), held.claim().acknowledge(session.id(), held.token()))
        .handle((response, sessionEnded) -> {
          if (response == null) {
            throw Futures.toMusterException(sessionEnded)
                .withUnknownOutcome("the item was either acknowledged or will be redelivered");
          }
          // A stale token means that an earlier attempt succeeded and its response was lost,
          // because no other consumer can get the item while the session is alive.
          if (!response.isSuccess() && !response.code().equals(MusterException.STALE_TOKEN)) {
            throw MusterException.from(response, Outcome.NOT_DONE);
          }
          return response;
        });
  }

  /**
   * Returns the item to its position in the queue, unless it was acknowledged, and waits for the
   * server to confirm. Later calls do nothing.
   *
   * @throws MusterException as {@link Held#release()} does
   */
  @Override
  public void close() {
    held.release();
  }

  /** Returns the id and token, without the content. */
  @Override
  public String toString() {
    return "item " + id + " of " + held;
  }
}
