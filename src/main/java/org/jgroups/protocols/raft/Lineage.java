package org.jgroups.protocols.raft;

import java.util.HashMap;
import java.util.Map;
import org.jgroups.Address;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a restored cluster apart from the cluster that it replaces, although both have the same
 * member names and addresses. Confined to the Raft thread.
 *
 * <p>A restore at Unix second {@code s} starts the log at index {@code s} and term {@code s}
 * million. Terms that are far apart thus belong to different lineages, whose members ignore each
 * other. The {@link IdentityCheck} cannot do this, because a restored cluster has no identity
 * before its first leader.
 *
 * <p>A member that has never received an entry joins the newest lineage it hears from. If several
 * members were restored, the last restore has the best log and replaces the others.
 */
@NullMarked
public final class Lineage {
  private static final long TERMS_PER_SECOND = 1_000_000;

  private final GuardedRaft raft;

  /** The last address of each member that was logged as belonging to another lineage. */
  private final Map<String, Address> reported = new HashMap<>();

  Lineage(GuardedRaft raft) {
    this.raft = raft;
  }

  /** Returns the term of a restored snapshot at this index. */
  public static long firstTerm(long index) {
    return index * TERMS_PER_SECOND;
  }

  /** Joins the sender's lineage if it is newer. The message must not be foreign. */
  void follow(RaftHeader header) {
    if (isNewer(header)) {
      raft.adoptTerm(header.currTerm());
      raft.recovery.restartAbstention();
      raft.generations.reset();
      if (raft.configurations.latest().version() > 0) {
        raft.configurations.reset();
      }
    }
  }

  /** Logs once for each process of another lineage why it is ignored. */
  void reportForeign(Address from, String member, RaftHeader header) {
    // An abstaining member that is behind may be about to join this lineage.
    boolean shouldReport =
        header instanceof RaftSignal signal
            && signal.type == RaftSignal.SignalType.PING
            && (isNewer(header) || !signal.flag);
    if (shouldReport && !from.equals(reported.put(member, from))) {
      raft.getLog()
          .error(
              "%s: ignoring %s, because the data of %s predates a restore from backup. Stop the members"
                  + " whose data you do not want, move their raft directories aside and start them again.",
              raft.raftId(), member, isNewer(header) ? raft.raftId() : member);
    }
  }

  /** Returns whether a message is from a lineage that this member is not in and cannot join. */
  boolean isForeign(RaftHeader header) {
    return isOlder(header) || (isNewer(header) && !hasNoEntries());
  }

  private boolean isNewer(RaftHeader header) {
    return header.currTerm() - raft.currentTerm() >= TERMS_PER_SECOND / 2;
  }

  /** Returns whether a message is from a cluster that this member's lineage replaced. */
  private boolean isOlder(RaftHeader header) {
    return raft.currentTerm() - header.currTerm() >= TERMS_PER_SECOND / 2;
  }

  private boolean hasNoEntries() {
    return raft.durableLog().termAt(raft.last_appended) == firstTerm(raft.last_appended)
        && raft.recovery.isAbstaining();
  }
}
