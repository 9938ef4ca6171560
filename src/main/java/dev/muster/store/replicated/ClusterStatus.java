package dev.muster.store.replicated;

import dev.muster.store.core.Feature;
import dev.muster.store.replicated.ClusterMembership.Role;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Raft status of the cluster, as one node sees it.
 *
 * @param node this node's name
 * @param leader the leader's name, or null while none is known
 * @param commitPosition the last log position known to be committed
 * @param appliedPosition the last log position that this node has applied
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
    List<Member> members) {
  public ClusterStatus {
    members = List.copyOf(members);
  }

  public ClusterStatus notReady() {
    return new ClusterStatus(
        node,
        leader,
        term,
        commitPosition,
        appliedPosition,
        logBytes,
        snapshotBytes,
        false,
        members);
  }

  public List<String> voters() {
    return members.stream().filter(Member::votes).map(Member::name).toList();
  }

  /** Returns the members that are not known to support the feature. */
  public List<String> membersWithout(Feature feature) {
    return members.stream()
        .filter(member -> !member.features.contains(feature))
        .map(Member::name)
        .toList();
  }

  public boolean isLeader() {
    return node.equals(leader);
  }

  public int quorum() {
    return voters().size() / 2 + 1;
  }

  /** Returns whether this node has no leader, and reaches too few voters to elect one. */
  public boolean lacksQuorum() {
    return leader == null && reachableVoters() < quorum();
  }

  /** Returns how many more voters can become unreachable before the quorum is lost. */
  public int failuresTolerated() {
    return Math.max(0, reachableVoters() - quorum());
  }

  public int reachableVoters() {
    return (int) members.stream().filter(member -> member.reachable && member.votes()).count();
  }

  /**
   * A cluster member.
   *
   * @param address the cluster port as {@code host:port}; null for a single node that has none
   * @param lag how many of the leader's log entries the member lacks; null except on the leader
   * @param features the features that the member is known to support
   */
  public record Member(
      String name,
      @Nullable String address,
      Role role,
      boolean reachable,
      @Nullable Long lag,
      Set<Feature> features) {
    public Member(
        String name, @Nullable String address, Role role, boolean reachable, @Nullable Long lag) {
      this(name, address, role, reachable, lag, EnumSet.allOf(Feature.class));
    }

    public Member(String name, boolean reachable, @Nullable Long lag) {
      this(name, null, Role.VOTER, reachable, lag);
    }

    boolean votes() {
      return role == Role.VOTER;
    }
  }
}
