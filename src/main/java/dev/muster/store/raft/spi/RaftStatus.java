package dev.muster.store.raft.spi;

import dev.muster.store.raft.membership.Configuration;
import java.util.Map;
import org.jgroups.Address;
import org.jspecify.annotations.Nullable;

/**
 * A consistent view of the Raft state after the last loop iteration or term change.
 *
 * @param abstaining whether this member withholds its vote (see {@code Abstention})
 * @param commitIndex also the last applied index
 * @param leaderCommitIndex the highest commit index received in this term
 * @param configuration the members in effect, including an uncommitted change
 * @param reachable the reachable members, including this one once it has joined
 * @param matchIndexes each reachable follower's match index; empty unless this member leads
 */
public record RaftStatus(
    String raftId,
    boolean leader,
    long term,
    @Nullable String leaderId,
    boolean abstaining,
    long commitIndex,
    long appendedIndex,
    long leaderCommitIndex,
    Configuration configuration,
    Map<String, Address> reachable,
    Map<String, Long> matchIndexes,
    long logBytes,
    long snapshotBytes) {}
