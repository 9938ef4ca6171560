package dev.muster.store.raft.proposals;

import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.State;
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
final class InFlightEntries {
  static final Duration RESEND_AFTER = Duration.ofSeconds(2);

  /** Allows for a link of 1 Mbit/s, so that copies of a large entry do not pile up on it. */
  private static final long NANOS_PER_BYTE = 8_000;

  private final String proposer;
  private final Deque<ProposalBatch> batches = new ArrayDeque<>();
  private ProposalBatch.EntryId next;
  private boolean resendScheduled;

  private long resendAtNanos = System.nanoTime();

  InFlightEntries(String proposer, long incarnation) {
    this.proposer = proposer;
    this.next = new ProposalBatch.EntryId(incarnation, 1);
  }

  boolean isFull() {
    return batches.size() >= Limits.ENTRIES_IN_FLIGHT_MAX;
  }

  ProposalBatch.EntryId nextId() {
    return next;
  }

  /** Adds the entry with the {@link #next} id, before it is first sent. */
  void add(ProposalBatch batch, long nowNanos) {
    if (batches.isEmpty()) {
      resendScheduled = false;
    }
    next = new ProposalBatch.EntryId(next.incarnation(), next.sequence() + 1);
    batch.sentNanos = nowNanos;
    batches.addLast(batch);
  }

  /** Schedules a resend of all entries, at the given time or later. */
  void scheduleResend(long atNanos) {
    resendScheduled = true;
    resendAtNanos = atNanos;
  }

  boolean isResendScheduled() {
    return resendScheduled && !batches.isEmpty();
  }

  long nanosUntilResend(long nowNanos) {
    return resendAtNanos - nowNanos;
  }

  /** Returns all entries, and records that they are resent now. */
  List<ProposalBatch> startResend(long nowNanos) {
    resendScheduled = false;
    batches.forEach(batch -> batch.sentNanos = nowNanos);
    return List.copyOf(batches);
  }

  boolean hasOverdueEntry(long nowNanos) {
    long bytes = batches.stream().mapToLong(batch -> batch.entry.length).sum();
    long allowedNanos = RESEND_AFTER.toNanos() + bytes * NANOS_PER_BYTE;
    return batches.stream().anyMatch(batch -> nowNanos - batch.sentNanos > allowedNanos);
  }

  @Nullable Proposer proposerIn(State state) {
    return state.proposers().get(proposer);
  }

  /** Removes and returns the batch that an applied entry completes, or returns null. */
  @Nullable ProposalBatch onApplied(Entry entry, Proposer.Verdict verdict) {
    if (verdict == Proposer.Verdict.OUT_OF_ORDER) {
      resendScheduled = true;
      return null;
    }
    ProposalBatch head = batches.peekFirst();
    return verdict == Proposer.Verdict.APPLIED
            && head != null
            && head.id.sequence() == entry.sequence()
        ? batches.removeFirst()
        : null;
  }

  /**
   * Returns whether the state rejects all further entries of this incarnation: it knows a later
   * one, or has evicted this one and would accept only its first entry.
   */
  boolean isIncarnationObsolete(Entry entry, ApplyResult result) {
    if (result.verdict() == Proposer.Verdict.STALE) {
      return true;
    }
    ProposalBatch head = batches.peekFirst();
    return result.verdict() == Proposer.Verdict.OUT_OF_ORDER
        && entry.sequence() > 1
        && head != null
        && head.id.sequence() == entry.sequence()
        && !isKnown(result.state());
  }

  private boolean isKnown(State state) {
    Proposer known = proposerIn(state);
    return known != null && known.incarnation() >= next.incarnation();
  }

  List<ProposalBatch> removeApplied(Proposer known) {
    List<ProposalBatch> included = new ArrayList<>();
    while (known.incarnation() == next.incarnation()
        && !batches.isEmpty()
        && batches.getFirst().id.sequence() <= known.sequence()) {
      included.add(batches.removeFirst());
    }
    return included;
  }

  /** Switches to an incarnation above any in the state, and returns the proposals in flight. */
  List<PendingProposal> startNewIncarnation(State state) {
    Proposer known = proposerIn(state);
    long newest =
        known == null ? next.incarnation() : Math.max(next.incarnation(), known.incarnation());
    next = new ProposalBatch.EntryId(newest + 1, 1);
    return drain();
  }

  /** Returns the proposals that have newly timed out. Their entries stay in flight. */
  List<PendingProposal> expire(long nowNanos, long timeoutNanos) {
    List<PendingProposal> expired = new ArrayList<>();
    for (ProposalBatch batch : batches) {
      // Proposals are in submission order, so the rest are younger.
      for (PendingProposal pending : batch.proposals) {
        if (!pending.isOlderThan(nowNanos, timeoutNanos)) {
          break;
        }
        if (!pending.expired) {
          pending.expired = true;
          expired.add(pending);
        }
      }
    }
    return expired;
  }

  List<PendingProposal> drain() {
    List<PendingProposal> all = new ArrayList<>();
    batches.forEach(batch -> all.addAll(batch.proposals));
    batches.clear();
    return all;
  }
}
