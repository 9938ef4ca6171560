package dev.muster.store.raft.membership;

import java.util.Set;

/**
 * The leader's view of the members while it checks a change.
 *
 * @param reachable the members heard from recently
 * @param healthy those that have stored an entry appended after the request and do not withhold
 *     their vote
 */
public record MemberHealth(String leader, Set<String> reachable, Set<String> healthy) {}
