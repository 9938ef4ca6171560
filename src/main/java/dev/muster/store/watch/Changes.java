package dev.muster.store.watch;

import dev.muster.store.core.Event;
import java.util.List;

/** The result of a watch for the changes after a revision. */
public sealed interface Changes {

  /**
   * All matching changes after the requested revision, up to and including {@code upTo}, from which
   * the watch continues.
   *
   * @param events in order; a revision's events are never split across batches
   */
  record Batch(long upTo, List<Event> events) implements Changes {
    public Batch {
      events = List.copyOf(events);
    }
  }

  /**
   * The changes after the requested revision may have been discarded. The client must read the tree
   * again and watch from that revision.
   *
   * @param oldest the oldest revision that can still be watched from
   */
  record Compacted(long oldest) implements Changes {}
}
