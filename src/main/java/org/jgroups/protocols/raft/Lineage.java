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
 * other. Every message already carries a term, and the term is durable, so no separate cluster id
 * is needed.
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

  /** Returns whether a message is from this member's lineage, after joining it if possible. */
  boolean accept(Address from, String member, RaftHeader header) {
    long ahead = header.currTerm() - raft.currentTerm();
    if (Math.abs(ahead) < TERMS_PER_SECOND / 2) {
      return true;
    }
    if (ahead > 0 && hasNoEntries()) {
      raft.adoptTerm(header.currTerm());
      raft.recovery.restartAbstention();
      raft.generations.reset();
      if (raft.configurations.latest().version() > 0) {
        raft.configurations.reset();
      }
      return true;
    }
    // An abstaining member that is behind may be about to join this lineage.
    boolean shouldReport =
        header instanceof RaftSignal signal
            && signal.type == RaftSignal.SignalType.PING
            && (ahead > 0 || !signal.flag);
    if (shouldReport && !from.equals(reported.put(member, from))) {
      raft.getLog()
          .error(
              "%s: ignoring %s, because the data of %s predates a restore from backup. Stop the members"
                  + " whose data you do not want, move their raft directories aside and start them again.",
              raft.raftId(), member, ahead > 0 ? raft.raftId() : member);
    }
    return false;
  }

  /** Returns whether a message is from a cluster that this member's lineage replaced. */
  boolean isOlder(RaftHeader header) {
    return raft.currentTerm() - header.currTerm() >= TERMS_PER_SECOND / 2;
  }

  /** Returns whether this member's cluster was restored from a backup. */
  boolean isRestored() {
    return raft.currentTerm() >= firstTerm(TERMS_PER_SECOND);
  }

  private boolean hasNoEntries() {
    return raft.durableLog().termAt(raft.last_appended) == firstTerm(raft.last_appended)
        && raft.recovery.isAbstaining();
  }
}
