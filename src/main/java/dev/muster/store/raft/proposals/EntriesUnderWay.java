package dev.muster.store.raft.proposals;

import dev.muster.store.core.Entry;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the entries that were sent to the leader but not applied here yet, in order. Guarded by
 * the lock of {@link Proposals}.
 */
final class EntriesUnderWay {
  static final Duration RESEND_AFTER = Duration.ofSeconds(2);

  private final String proposer;
  private final Deque<Batch> batches = new ArrayDeque<>();
  private Batch.Tag next;
  private boolean again;

  private long notBeforeNanos = System.nanoTime();

  EntriesUnderWay(String proposer, long incarnation) {
    this.proposer = proposer;
    this.next = new Batch.Tag(incarnation, 1);
  }

  boolean isFull() {
    return batches.size() >= Limits.ENTRIES_IN_FLIGHT_MAX;
  }

  Batch.Tag next() {
    return next;
  }

  /** Adds the entry with the {@link #next} id, before it is first sent. */
  void add(Batch batch, long nowNanos) {
    if (batches.isEmpty()) {
      again = false;
    }
    next = new Batch.Tag(next.incarnation(), next.sequence() + 1);
    batch.handedOverNanos = nowNanos;
    batches.addLast(batch);
  }

  /** Schedules a resend of all entries, at the given time or later. */
  void sendAgain(long newNotBeforeNanos) {
    again = true;
    notBeforeNanos = newNotBeforeNanos;
  }

  boolean isToBeSentAgain() {
    return again && !batches.isEmpty();
  }

  long pauseNanos(long nowNanos) {
    return notBeforeNanos - nowNanos;
  }

  /** Returns all entries, and records that they are resent now. */
  List<Batch> sentAgain(long nowNanos) {
    again = false;
    batches.forEach(batch -> batch.handedOverNanos = nowNanos);
    return List.copyOf(batches);
  }

  boolean isSilent(long nowNanos) {
    return batches.stream()
        .anyMatch(batch -> nowNanos - batch.handedOverNanos > RESEND_AFTER.toNanos());
  }

  @Nullable Proposer knownIn(State state) {
    return state.proposers().get(proposer);
  }

  /** Removes and returns the batch that an applied entry completes, or returns null. */
  @Nullable Batch applied(Entry entry, Proposer.Verdict verdict) {
    if (verdict == Proposer.Verdict.OUT_OF_ORDER) {
      again = true;
      return null;
    }
    Batch head = batches.peekFirst();
    return verdict == Proposer.Verdict.APPLIED
            && head != null
            && head.tag.sequence() == entry.sequence()
        ? batches.removeFirst()
        : null;
  }

  /**
   * Returns whether the state rejects all further entries of this incarnation: it knows a later
   * one, or has evicted this one and would accept only its first entry.
   */
  boolean isOver(Entry entry, Step step) {
    if (step.verdict() == Proposer.Verdict.STALE) {
      return true;
    }
    Batch head = batches.peekFirst();
    return step.verdict() == Proposer.Verdict.OUT_OF_ORDER
        && entry.sequence() > 1
        && head != null
        && head.tag.sequence() == entry.sequence()
        && !isKnown(step.state());
  }

  private boolean isKnown(State state) {
    Proposer known = knownIn(state);
    return known != null && known.incarnation() >= next.incarnation();
  }

  /** Removes and returns the batches that the state has already applied. */
  List<Batch> includedIn(Proposer known) {
    List<Batch> included = new ArrayList<>();
    while (known.incarnation() == next.incarnation()
        && !batches.isEmpty()
        && batches.getFirst().tag.sequence() <= known.sequence()) {
      included.add(batches.removeFirst());
    }
    return included;
  }

  /** Switches to an incarnation above any in the state, and returns the abandoned proposals. */
  List<Pending> startAnew(State state) {
    Proposer known = knownIn(state);
    long newest =
        known == null ? next.incarnation() : Math.max(next.incarnation(), known.incarnation());
    next = new Batch.Tag(newest + 1, 1);
    return clear();
  }

  /** Returns the proposals that have newly timed out. Their entries stay in flight. */
  List<Pending> giveUp(long nowNanos, long timeoutNanos) {
    List<Pending> givenUp = new ArrayList<>();
    for (Batch batch : batches) {
      // Proposals are in submission order, so the rest are younger.
      for (Pending pending : batch.members) {
        if (!pending.waitsLonger(nowNanos, timeoutNanos)) {
          break;
        }
        if (!pending.givenUp) {
          pending.givenUp = true;
          givenUp.add(pending);
        }
      }
    }
    return givenUp;
  }

  List<Pending> clear() {
    List<Pending> all = new ArrayList<>();
    batches.forEach(batch -> all.addAll(batch.members));
    batches.clear();
    return all;
  }
}
