package dev.muster.store.raft;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.tls.MemberTlsFiles;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's cluster settings.
 *
 * @param cluster the cluster name; messages from other clusters are ignored
 * @param raftId this member's name; one of {@code members}
 * @param members the founding members, or with {@code join} the members to contact
 * @param port the cluster port; 0 for any free one
 * @param initialHosts the members' addresses as {@code host:port}, in the same order; empty for a
 *     single node without a cluster port
 * @param snapshotLogBytes the log growth that triggers a snapshot
 * @param tls the mutual TLS files; null for unauthenticated plaintext
 * @param join whether a node without data waits to be added instead of founding a cluster
 */
public record RaftConfig(
    String cluster,
    String raftId,
    List<String> members,
    String bindAddress,
    int port,
    List<String> initialHosts,
    Path directory,
    long snapshotLogBytes,
    @Nullable MemberTlsFiles tls,
    boolean join) {

  public static final String CLUSTER = "muster";

  private static final String NAME = Configuration.NAME_PATTERN;

  public static final long SNAPSHOT_LOG_BYTES = 64L << 20;

  public RaftConfig {
    if (initialHosts.size() == members.size()) {
      initialHosts =
          members.stream().sorted().map(members::indexOf).map(initialHosts::get).toList();
    }
    int membersMax = join ? Configuration.MEMBERS_MAX : Configuration.VOTERS_MAX;
    members = members.stream().sorted().toList();
    initialHosts = List.copyOf(initialHosts);
    check(
        cluster.matches(NAME),
        "muster.cluster.name must be 1 to 64 characters from A-Z a-z 0-9 . _ - but is '"
            + cluster
            + "'");
    check(
        !members.isEmpty() && members.size() <= membersMax,
        "A cluster must have 1 to " + membersMax + " members, but has " + members.size());
    check(
        members.stream().distinct().count() == members.size(),
        "Member names must be distinct, but are " + members);
    check(
        members.contains(raftId),
        "This node's id, '" + raftId + "', must be one of the members " + members);
    check(
        members.stream().allMatch(id -> id.matches(NAME)),
        "Member names must be 1 to 64 characters from A-Z a-z 0-9 . _ - but are " + members);
    check(port >= 0 && port <= 65_535, "The cluster port must be 0 to 65535, but is " + port);
    check(
        members.size() == 1 || !initialHosts.isEmpty(),
        "A cluster with several members requires initial hosts (the host:port of each member)");
    check(snapshotLogBytes > 0, "snapshotLogBytes must be positive, but is " + snapshotLogBytes);
  }

  /** Creates the settings of a founding member without TLS. */
  public RaftConfig(
      String cluster,
      String raftId,
      List<String> members,
      String bindAddress,
      int port,
      List<String> initialHosts,
      Path directory,
      long snapshotLogBytes) {
    this(
        cluster,
        raftId,
        members,
        bindAddress,
        port,
        initialHosts,
        directory,
        snapshotLogBytes,
        null,
        false);
  }

  public boolean hasClusterPort() {
    return join || !initialHosts.isEmpty();
  }

  /** Returns a member's configured address, with an IPv6 host in brackets, or empty without one. */
  String addressOf(String member) {
    return hasClusterPort() && initialHosts.size() == members.size()
        ? initialHosts.get(members.indexOf(member)).replaceFirst("^(.*:.*):", "[$1]:")
        : "";
  }

  /** Returns the settings of a single-node cluster without a cluster port. */
  public static RaftConfig single(String raftId, Path directory) {
    return new RaftConfig(
        CLUSTER, raftId, List.of(raftId), "127.0.0.1", 0, List.of(), directory, SNAPSHOT_LOG_BYTES);
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}
