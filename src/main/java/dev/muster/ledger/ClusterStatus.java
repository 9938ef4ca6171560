package dev.muster.ledger;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How the cluster does, as one node sees it.
 *
 * @param node this node's name
 * @param leader the leader's name; absent while none is known
 * @param term Raft's term
 * @param commitPosition the newest position of the log known to be committed
 * @param appliedPosition the newest position this node has applied
 * @param members all members of the cluster; what is unknown of one here is absent
 * @param voters the names of the members that count toward the quorum
 */
public record ClusterStatus(
    String node,
    @Nullable String leader,
    long term,
    long commitPosition,
    long appliedPosition,
    long logBytes,
    long snapshotBytes,
    boolean ready,
    List<Member> members,
    Set<String> voters) {
  public ClusterStatus {
    members = List.copyOf(members);
    voters = Set.copyOf(voters);
  }

  /** Creates the status of a cluster in which every member votes. */
  public ClusterStatus(
      String node,
      @Nullable String leader,
      long term,
      long commitPosition,
      long appliedPosition,
      long logBytes,
      long snapshotBytes,
      boolean ready,
      List<Member> members) {
    this(
        node,
        leader,
        term,
        commitPosition,
        appliedPosition,
        logBytes,
        snapshotBytes,
        ready,
        members,
        members.stream().map(Member::name).collect(Collectors.toSet()));
  }

  public boolean isLeader() {
    return node.equals(leader);
  }

  /** How many members must agree. */
  public int quorum() {
    return voters.size() / 2 + 1;
  }

  /** How many more of those in touch may fail until too few are left to agree. */
  public int failuresTolerated() {
    return Math.max(0, reachableVoters() - quorum());
  }

  public int reachableVoters() {
    return (int)
        members.stream().filter(member -> member.reachable && voters.contains(member.name)).count();
  }

  /**
   * One member.
   *
   * @param reachable whether this node is in touch with it now
   * @param lag how many positions of the leader's log it lacks; known to the leader only
   */
  public record Member(String name, boolean reachable, @Nullable Long lag) {}
}
