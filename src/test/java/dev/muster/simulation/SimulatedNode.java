package dev.muster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.muster.store.codec.EntryCodec;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Proposer;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/**
 * A simulated node: a replica that applies the log at its own pace, and a proposer that retries.
 */
final class SimulatedNode {
  private final String name;
  private final ReplicaChecker checker;
  private final TreeMap<Long, byte[]> inFlight = new TreeMap<>();
  private State state = State.EMPTY;
  private int next; // The index of the next log entry to apply.
  private long incarnation = 1;
  private long sequence;

  SimulatedNode(String name, ReplicaChecker checker) {
    this.name = name;
    this.checker = checker;
  }

  State state() {
    return state;
  }

  int next() {
    return next;
  }

  boolean canPropose() {
    return inFlight.size() < Limits.ENTRIES_IN_FLIGHT_MAX;
  }

  byte[] propose(long timeMillis, List<Command> commands) {
    byte[] entry =
        EntryCodec.encode(new Entry(timeMillis, name, incarnation, ++sequence, commands));
    inFlight.put(sequence, entry);
    return entry;
  }

  /** Returns the entries that this node has proposed but not yet applied, in order. */
  Collection<byte[]> pendingEntries() {
    return inFlight.values();
  }

  void applyNext(List<ReplicaChecker.LoggedEntry> log) {
    ReplicaChecker.LoggedEntry logged = log.get(next++);
    Entry entry = logged.decode();
    ApplyResult result = state.apply(logged.position(), entry);
    try {
      Invariants.checkTransition(state, result);
      checker.checkApplied(logged, entry, result);
    } catch (AssertionError broken) {
      throw new AssertionError(
          "node %s, incarnation %d, at entry %d: %s; the entry is %s"
              .formatted(name, incarnation, logged.position(), broken.getMessage(), entry),
          broken);
    }
    state = result.state();
    if (entry.proposer().equals(name) && entry.incarnation() == incarnation) {
      assertNotEquals(
          Proposer.Verdict.STALE, result.verdict(), "an entry of the current incarnation");
      if (result.verdict() != Proposer.Verdict.OUT_OF_ORDER) {
        inFlight.remove(entry.sequence());
      }
    }
  }

  /** Installs a snapshot, and checks that it holds the replies to this node's skipped entries. */
  void install(ReplicaChecker.Snapshot snapshot) {
    state = snapshot.read();
    next = snapshot.next();
    Proposer self = state.proposers().get(name);
    if (self == null || self.incarnation() != incarnation) {
      return;
    }
    for (Long pendingSequence : List.copyOf(inFlight.headMap(self.sequence(), true).keySet())) {
      List<Reply> replies = self.repliesTo(pendingSequence);
      assertNotNull(
          replies, () -> name + " cannot find the replies to its entry " + pendingSequence);
      assertEquals(
          checker.replies(new ReplicaChecker.EntryId(name, incarnation, pendingSequence)), replies);
      inFlight.remove(pendingSequence);
    }
  }

  /** Restarts from a snapshot. Entries of the previous incarnation may still reach the log. */
  void restart(ReplicaChecker.Snapshot from) {
    incarnation++;
    sequence = 0;
    inFlight.clear();
    state = from.read();
    next = from.next();
  }

  ReplicaChecker.Snapshot snapshot() {
    return checker.snapshot(state, next);
  }

  @Override
  public String toString() {
    return name;
  }
}
