package dev.muster.store.raft.spi;

import dev.muster.store.raft.membership.Configuration;

/**
 * A member's Raft state, read on the Raft thread. Unlike {@link RaftStatus}, it is never older than
 * the request for it.
 *
 * @param abstaining whether it withholds its vote because it may have lost a later term with its
 *     data
 * @param upToDateLeader whether it leads, has committed an entry in its term, and has applied all
 *     that it committed
 */
public record RaftMemberState(
    long term, Configuration configuration, boolean abstaining, boolean upToDateLeader) {}
