package dev.muster.store.replicated;

import org.jspecify.annotations.Nullable;

/**
 * Changes the members of a running cluster. Any node forwards these calls to the leader.
 *
 * <p>A change blocks until it is committed. It fails with {@link MembershipException} if it is
 * rejected, or with {@link UnavailableException} if there is no leader or the leader is lost. Every
 * change is safe to retry.
 *
 * <p>A new node starts with an empty data directory, {@code muster.cluster.join=true} and a {@code
 * muster.cluster.members} that lists itself and the current members (one is enough, but joining is
 * slower). It never forms a cluster of its own, and may start before or after {@link #add}. A
 * single node has no cluster port: to grow, restart it once on its data with the same two settings.
 * After the first change, the stored membership overrides the configured list, which then only
 * supplies this node's address and further addresses to contact.
 */
public interface ClusterMembership {

  /** How a member takes part. Every role serves reads and forwards writes to the leader. */
  enum Role {
    /** Counts toward the quorum and can become the leader. */
    VOTER,
    /** Receives the log without voting until it is promoted. */
    LEARNER,
    /** Receives the log without voting and cannot be promoted. */
    REPLICA
  }

  /**
   * Adds a non-voting member. Does nothing if it exists with the same address and role.
   *
   * @param address its cluster port as {@code host:port}
   * @param role {@link Role#LEARNER} or {@link Role#REPLICA}
   */
  void add(String name, String address, Role role);

  /** Makes a learner that has caught up a voter. Does nothing if it is a voter already. */
  void promote(String name);

  /**
   * Removes a member, after transferring leadership if it is the leader. The removed node exits
   * with code 0 and refuses to start again on the same data.
   */
  void remove(String name);

  /**
   * Promotes a learner and then removes the voter it replaces. If the second step fails, both are
   * voters until the call is repeated, and the outcome is {@link
   * UnavailableException.Outcome#UNKNOWN}.
   */
  void replace(String voter, String learner);

  /**
   * Transfers leadership and returns the new leader's name.
   *
   * @param target a voter, or null for any other voter that is up to date
   */
  String transferLeadership(@Nullable String target);
}
