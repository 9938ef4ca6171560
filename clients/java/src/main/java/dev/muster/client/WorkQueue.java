package dev.muster.client;

import dev.muster.client.internal.codec.Texts;
import dev.muster.client.internal.transport.Call;

/**
 * The producer side of a distributed work queue. Consumers use {@link Session#consumer}.
 * Thread-safe.
 */
public final class WorkQueue {
  private final RemoteObject remote;

  WorkQueue(RemoteObject remote) {
    this.remote = remote;
  }

  /**
   * Returns a view of this queue whose additions fail with {@link MusterException#STALE_TOKEN}
   * unless the fence is still held.
   */
  public WorkQueue behind(Fence fence) {
    return new WorkQueue(remote.behind(fence));
  }

  /** Adds an item of UTF-8 text. See {@link #add(byte[], String)}. */
  public long add(String content, String contentType) {
    return add(Texts.utf8(content), contentType);
  }

  /**
   * Appends an item. If the request may have been applied but gets no response, the client does not
   * retry it, and the {@link MusterException#outcome()} is UNKNOWN.
   *
   * @param contentType such as {@code application/json}; the consumer receives it
   * @return the item's id; ids increase
   * @throws MusterException {@link MusterException#QUEUE_FULL}, or {@link
   *     MusterException#LIMIT_EXCEEDED} if the content is too large
   */
  public long add(byte[] content, String contentType) {
    if (content.length > Limits.QUEUE_ITEM_BYTES_MAX) {
      throw new MusterException(
          MusterException.LIMIT_EXCEEDED,
          "a queue item can have at most "
              + Limits.QUEUE_ITEM_BYTES_MAX
              + " bytes, not "
              + content.length);
    }
    Call call = Call.write("POST", remote.path() + "/items", content.clone(), false);
    return remote
        .update(call.withHeader("Content-Type", contentType), Precondition.none())
        .number("id");
  }
}
