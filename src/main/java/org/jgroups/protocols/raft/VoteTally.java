package org.jgroups.protocols.raft;

import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Counts the votes of an election.
 *
 * <p>Raft requires a leader to have a majority of <em>its own</em> latest configuration, from
 * voters whose logs are no newer than its own. The coordinator can verify that only for a candidate
 * with the same voters as itself. Any other candidate has to wait for its turn as coordinator.
 */
@NullMarked
final class VoteTally {
  /** Takes the place of the hash of the voters in the vote of a member that must not be elected. */
  static final long NO_CANDIDATE = -1;

  /** Orders by how up to date the log is (Raft paper, section 5.4.1). */
  private static final Comparator<RaftSignal> BY_LOG =
      Comparator.<RaftSignal>comparingLong(vote -> vote.logTerm)
          .thenComparingLong(vote -> vote.index);

  private static final Comparator<RaftSignal> BY_LOG_THEN_FREE_SPACE =
      BY_LOG.thenComparingLong(vote -> vote.size);

  private VoteTally() {}

  /**
   * Returns the elected member, or null if there are too few votes.
   *
   * @param votes from the coordinator's voters only; the first of equal candidates wins
   */
  static @Nullable Address winner(Map<Address, RaftSignal> votes, GuardedRaft coordinator) {
    Address unanimous = best(votes, coordinator.members().size(), coordinator.configurations);
    if (unanimous != null) {
      return unanimous;
    }
    Map<Address, RaftSignal> withoutAbstentions = new LinkedHashMap<>(votes);
    withoutAbstentions.values().removeIf(vote -> vote.flag);
    return best(withoutAbstentions, coordinator.majority(), coordinator.configurations);
  }

  private static @Nullable Address best(
      Map<Address, RaftSignal> votes, int required, Configurations configurations) {
    return votes.entrySet().stream()
        .filter(vote -> isEligible(vote.getValue(), configurations))
        .reduce(BinaryOperator.maxBy(Map.Entry.comparingByValue(BY_LOG_THEN_FREE_SPACE)))
        .filter(best -> supporters(best.getValue(), votes.values()) >= required)
        .map(Map.Entry::getKey)
        .orElse(null);
  }

  private static long supporters(RaftSignal candidate, Collection<RaftSignal> votes) {
    return votes.stream().filter(vote -> BY_LOG.compare(vote, candidate) <= 0).count();
  }

  /**
   * Returns whether the candidate has our voters. After a membership change it also needs a log,
   * because an empty one then means lost data and not a new cluster.
   */
  private static boolean isEligible(RaftSignal candidate, Configurations configurations) {
    boolean sameVoters = candidate.offset == configurations.votersHash();
    return sameVoters && (configurations.latest().version() == 0 || candidate.index > 0);
  }
}
