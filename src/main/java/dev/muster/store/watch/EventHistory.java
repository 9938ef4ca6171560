package dev.muster.store.watch;

import dev.muster.store.core.Event;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A ring buffer of recent revisions and their events, with one writer and lock-free readers.
 *
 * <p>A reader works on one published {@link Window}. The writer never waits, so it may overwrite
 * slots that a slow reader still needs. The reader detects this because each slot holds its index.
 * The writer raises the floor before it frees slots, so a reader that misses a slot sees the
 * compaction in the newest window.
 */
final class EventHistory {

  /** All events of one revision. */
  record Slot(long index, long revision, List<Event> events, long bytes) {}

  /**
   * The readable part of the ring.
   *
   * @param tail the index of the oldest slot
   * @param head the index after the newest slot
   * @param floor the newest compacted revision; a watch from it misses nothing
   * @param last the newest revision, even if it had no events
   */
  record Window(long tail, long head, long floor, long last, long events, long bytes) {}

  private final int eventsMax;
  private final long bytesMax;
  private final int mask;
  private final AtomicReferenceArray<@Nullable Slot> ring;
  private volatile Window window = new Window(0, 0, 0, 0, 0, 0);

  EventHistory(int eventsMax, long bytesMax) {
    this.eventsMax = eventsMax;
    this.bytesMax = bytesMax;
    // Each slot holds at least one event, so at most eventsMax + 1 slots are ever in use.
    int capacity = Integer.highestOneBit(eventsMax) << 1;
    this.mask = capacity - 1;
    this.ring = new AtomicReferenceArray<>(capacity);
  }

  Window window() {
    return window;
  }

  /** Adds a revision, and compacts older ones while a limit is exceeded. */
  Slot append(long revision, List<Event> events) {
    Window before = window;
    long slotBytes = 0;
    for (Event event : events) {
      slotBytes += estimateBytes(event);
    }
    Slot slot = new Slot(before.head, revision, events, slotBytes);
    long tail = before.tail;
    long floor = before.floor;
    long eventsNow = before.events + events.size();
    long bytesNow = before.bytes + slotBytes;
    ring.set((int) slot.index & mask, slot);
    while (tail < slot.index && (eventsNow > eventsMax || bytesNow > bytesMax)) {
      Slot oldest = Objects.requireNonNull(slot(tail), "concurrent append");
      eventsNow -= oldest.events.size();
      bytesNow -= oldest.bytes;
      floor = oldest.revision;
      tail++;
    }
    window = new Window(tail, slot.index + 1, floor, revision, eventsNow, bytesNow);
    free(before.tail, tail);
    return slot;
  }

  /** Advances to a revision that has no events. */
  void skipTo(long revision) {
    Window current = window;
    window =
        new Window(
            current.tail, current.head, current.floor, revision, current.events, current.bytes);
  }

  /** Compacts everything up to and including this revision, which becomes the newest. */
  void reset(long revision) {
    Window before = window;
    window = new Window(before.head, before.head, revision, revision, 0, 0);
    free(before.tail, before.head);
  }

  private void free(long from, long to) {
    for (long index = from; index < to; index++) {
      ring.set((int) index & mask, null);
    }
  }

  /** Returns the slot, or null if it has been freed or overwritten. */
  private @Nullable Slot slot(long index) {
    Slot slot = ring.get((int) index & mask);
    return slot == null || slot.index != index ? null : slot;
  }

  /** Returns a revision's events. Empty if it had none or was compacted. */
  List<Event> eventsAt(long revision) {
    Slot slot = slot(indexAfter(window, revision - 1));
    return slot == null || slot.revision != revision ? List.of() : slot.events;
  }

  /** Returns how many slots a search from this revision would visit. */
  long slotsAfter(long revision) {
    Window current = window;
    return current.head - indexAfter(current, revision);
  }

  /** Returns the index of the first slot after the revision. A freed slot counts as older. */
  private long indexAfter(Window in, long revision) {
    long low = in.tail;
    long high = in.head;
    while (low < high) {
      long middle = (low + high) >>> 1;
      Slot slot = slot(middle);
      if (slot == null || slot.revision <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /**
   * Returns the changes after a revision, or null if there are none yet.
   *
   * @param batchMax the batch ends with the revision that reaches this number of events
   */
  @Nullable Changes changesAfter(Scope scope, Path path, long after, int batchMax) {
    Window current = window;
    if (after >= current.last) {
      return null;
    }
    long index = indexAfter(current, after);
    List<Event> found = new ArrayList<>();
    for (; index < current.head && found.size() < batchMax; index++) {
      Slot slot = slot(index);
      if (slot == null) {
        break; // The slot was overwritten, which the floor check below reports.
      }
      addMatching(scope, path, slot, found);
    }
    // Read the floor after the slots, so that it covers every slot that was missing.
    long floor = window.floor;
    if (after < floor) {
      return new Changes.Compacted(floor);
    }
    if (found.isEmpty()) {
      return null;
    }
    boolean truncated = found.size() >= batchMax;
    return new Changes.Batch(
        truncated ? found.get(found.size() - 1).revision() : current.last, found);
  }

  static void addMatching(Scope scope, Path path, Slot slot, List<Event> found) {
    for (Event event : slot.events) {
      if (scope.covers(path, event.path())) {
        found.add(event);
      }
    }
  }

  /** Estimates an event's memory. The node's children are shared with the tree and do not count. */
  private static long estimateBytes(Event event) {
    Node node = event.node();
    return Node.ownBytes(node.data(), node.attributes()) + event.path().utf8Length();
  }
}
