package dev.muster.client;

/**
 * A queue of what has to be done by one of several: who does it takes it by {@link
 * Session#consumer}. Thread-safe.
 */
public final class WorkQueue {
  private final Place place;

  WorkQueue(Place place) {
    this.place = place;
  }

  /** The same, added to only while that is held; else {@link MusterException#STALE_TOKEN}. */
  public WorkQueue behind(Fence fence) {
    return new WorkQueue(place.behind(fence));
  }

  /** Adds an item of UTF-8 text. See {@link #add(byte[], String)}. */
  public long add(String content, String contentType) {
    return add(Texts.utf8(content), contentType);
  }

  /**
   * Adds an item behind all others. Where it may have been added, but nobody answered, the client
   * does not add it again by itself: the {@link MusterException#outcome()} is UNKNOWN then.
   *
   * @param contentType such as {@code application/json}; whoever takes the item is told it
   * @return its id: ids grow
   * @throws MusterException {@link MusterException#QUEUE_FULL}; {@link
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
    Call call = Call.write("POST", place.path() + "/items", content.clone(), false);
    return place
        .change(call.withHeader("Content-Type", contentType), Precondition.none())
        .number("id");
  }
}
