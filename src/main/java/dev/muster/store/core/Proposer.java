package dev.muster.store.core;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * The deduplication state of a proposing node, which ensures that each entry is applied once.
 *
 * @param sequence the sequence number of the last applied entry
 * @param recentReplies the replies to the last {@link Limits#ENTRIES_IN_FLIGHT_MAX} entries, oldest
 *     first, for a proposer that catches up from a snapshot instead of applying its own entries
 */
public record Proposer(long incarnation, long sequence, PVector<EntryReplies> recentReplies) {

  /** The replies to one entry's commands. */
  public record EntryReplies(long sequence, List<Reply> replies) {
    public EntryReplies {
      replies = List.copyOf(replies);
    }
  }

  /** The result of deduplicating an entry. Only {@code APPLIED} entries have an effect. */
  public enum Verdict {
    APPLIED(1),
    /** The entry was already applied. */
    REPEATED(2),
    /** An earlier entry is missing. The proposer must resend its entries in order. */
    OUT_OF_ORDER(3),
    /** The entry is from an earlier incarnation of the proposer. */
    STALE(4);

    private final int number;

    Verdict(int number) {
      this.number = number;
    }

    public int number() {
      return number;
    }
  }

  static Verdict classify(@Nullable Proposer previous, Entry entry) {
    if (previous == null || entry.incarnation() > previous.incarnation) {
      return entry.sequence() == 1 ? Verdict.APPLIED : Verdict.OUT_OF_ORDER;
    }
    if (entry.incarnation() < previous.incarnation) {
      return Verdict.STALE;
    }
    if (entry.sequence() <= previous.sequence) {
      return Verdict.REPEATED;
    }
    return entry.sequence() == previous.sequence + 1 ? Verdict.APPLIED : Verdict.OUT_OF_ORDER;
  }

  static Proposer afterApplying(@Nullable Proposer previous, Entry entry, List<Reply> replies) {
    PVector<EntryReplies> recentReplies =
        previous == null || previous.incarnation != entry.incarnation()
            ? TreePVector.empty()
            : previous.recentReplies;
    recentReplies = recentReplies.plus(new EntryReplies(entry.sequence(), replies));
    if (recentReplies.size() > Limits.ENTRIES_IN_FLIGHT_MAX) {
      recentReplies = recentReplies.minus(0);
    }
    return new Proposer(entry.incarnation(), entry.sequence(), recentReplies);
  }

  /**
   * Stores a proposer's new state. Above the limit, evicts the other proposer with the lowest
   * incarnation (derived from its start time), so that retired node names do not accumulate.
   *
   * <p>If an evicted proposer is still running, its next entry is {@link Verdict#OUT_OF_ORDER} and
   * it continues under a new incarnation. One of its entries could be applied twice only if it
   * stayed in flight while that many other nodes started.
   */
  static PSortedMap<String, Proposer> putAndEvict(
      PSortedMap<String, Proposer> all, String name, Proposer newest) {
    PSortedMap<String, Proposer> updated = all.plus(name, newest);
    while (updated.size() > Limits.PROPOSERS_MAX) {
      String oldest = "";
      long lowest = Long.MAX_VALUE;
      for (Map.Entry<String, Proposer> other : updated.entrySet()) {
        if (!other.getKey().equals(name) && other.getValue().incarnation() < lowest) {
          oldest = other.getKey();
          lowest = other.getValue().incarnation();
        }
      }
      updated = updated.minus(oldest);
    }
    return updated;
  }

  /** Returns the replies to an entry, or null if they are no longer retained. */
  public @Nullable List<Reply> repliesTo(long wantedSequence) {
    for (EntryReplies retained : recentReplies) {
      if (retained.sequence() == wantedSequence) {
        return retained.replies();
      }
    }
    return null;
  }
}
