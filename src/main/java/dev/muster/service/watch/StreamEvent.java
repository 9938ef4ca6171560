package dev.muster.service.watch;

import java.util.List;

/**
 * One event of a stream.
 *
 * @param name such as {@code put}
 * @param data a record, a map, or the bytes of encoded JSON
 * @param following the further events that the same change causes
 */
public record StreamEvent(String name, Object data, List<StreamEvent> following) {
  public StreamEvent(String name, Object data) {
    this(name, data, List.of());
  }

  /** Returns the first of one or more events, with the others following it. */
  public static StreamEvent sequence(List<StreamEvent> events) {
    StreamEvent first = events.get(0);
    return new StreamEvent(first.name, first.data, events.subList(1, events.size()));
  }
}
