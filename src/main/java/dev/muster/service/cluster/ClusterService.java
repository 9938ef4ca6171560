package dev.muster.service.cluster;

import static dev.muster.concurrent.Blocking.await;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.access.permission.Address;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.watch.BlockingQueries;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.peer.ClusterNodes;
import dev.muster.store.replicated.peer.MasterKeyUse;
import dev.muster.store.replicated.peer.NodeReport;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** Reports the status of the cluster and its nodes. */
@Singleton
public class ClusterService {
  public static final Address CLUSTER = Address.of("cluster");

  private final ReplicatedStore store;
  private final BlockingQueries queries;
  private final Digests digests;
  private final ClusterNodes nodes;

  private final String version;

  ClusterService(
      ReplicatedStore store,
      BlockingQueries queries,
      Digests digests,
      ClusterNodes nodes,
      @ConfigProperty(name = "quarkus.application.version") String version) {
    this.store = store;
    this.queries = queries;
    this.digests = digests;
    this.nodes = nodes;

    this.version = version;
  }

  public record Pong(boolean pong) {}

  /** The cluster as this node sees it. */
  public record ClusterStatus(
      String node,
      String version,
      long startedMillis,
      boolean ready,
      @Schema(required = true, nullable = true) @JsonInclude @Nullable String leader,
      long term,
      long revision,
      long commitPosition,
      long appliedPosition,
      long logBytes,
      long snapshotBytes,
      long nodes,
      long sessions,
      long dataBytes,
      long dataBudgetBytes,
      @Schema(description = "The data budget, limited by the smallest member's heap")
          long dataCapacityBytes,
      @Nullable Long diskBytes,
      @Nullable Long diskFreeBytes,
      @Schema(description = "The number of members required for a quorum") long quorum,
      @Schema(description = "The number of reachable members that can fail without losing quorum")
          long failuresTolerated,
      List<ClusterMember> members,
      @Schema(
              description =
                  "The members that are down or too old to enable a pending feature; absent if none is pending")
          @Nullable List<String> upgradeWaitsFor) {}

  public record ClusterMember(
      String name,
      @Schema(description = "The cluster port; absent on a single node") @Nullable String address,
      @Schema(enumeration = {"voter", "learner", "replica"}) String role,
      boolean leader,
      boolean reachable,
      @Nullable Long lag) {}

  public record ClusterMemberList(List<ClusterMember> members) {}

  public record ClusterDigest(
      String node, long applied, long revision, String chain, String sha256) {}

  public record NodeDigest(long applied, String sha256) {}

  public record ClusterNode(
      String name,
      String version,
      long startedMillis,
      boolean ready,
      long appliedPosition,
      @Nullable Long lag,
      @Nullable Long clockSkewMillis,
      long logBytes,
      long snapshotBytes,
      @Nullable Long diskBytes,
      @Nullable Long diskFreeBytes,
      @Nullable NodeDigest digest,
      @Nullable List<String> missingMasterKeys,
      @Nullable List<NodeMasterKey> masterKeys,
      @Nullable List<String> productionGaps) {}

  public record NodeMasterKey(
      String id, @Nullable String fingerprint, boolean wraps, int dataKeys, boolean usable) {
    static NodeMasterKey of(MasterKeyUse key, NodeReport node) {
      String fingerprint = key.isMissing() ? null : key.fingerprint();
      return new NodeMasterKey(
          key.id(), fingerprint, key.wraps(), key.dataKeys(), node.canUse(key));
    }
  }

  public record ClusterNodeList(List<ClusterNode> nodes, Set<String> silentNodes) {}

  /** Succeeds for a caller with any permission, even without a quorum. */
  public Uni<Versioned<Pong>> ping(Call call) {
    return call.perform(Action.BROWSE, Address.ALL)
        .run(() -> Uni.createFrom().item(Versioned.of(new Pong(true))));
  }

  public Uni<Versioned<ClusterStatus>> status(Call call, ReadOptions options) {
    return call.perform(Action.READ, CLUSTER)
        .run(() -> queries.read(call, options, this::statusAt));
  }

  public Uni<Versioned<ClusterMemberList>> members(Call call) {
    return status(call, ReadOptions.LOCAL)
        .map(result -> result.map(status -> new ClusterMemberList(status.members())));
  }

  public Uni<Versioned<ClusterDigest>> digest(Call call, ReadOptions options) {
    return call.perform(Action.READ, CLUSTER)
        .runBlocking(() -> {
          await(queries.state(call, options));
          return describe(digests.newest());
        });
  }

  public Uni<Versioned<ClusterNodeList>> nodes(Call call, boolean withDigest) {
    return call.perform(Action.READ, CLUSTER)
        .submit(
            () -> nodes.collect(withDigest),
            report -> {
              List<ClusterNode> all = new ArrayList<>();
              report
                  .byNode()
                  .forEach((name, node) -> all.add(describe(name, node, report.lag(node))));
              return Versioned.at(
                  store.local().revision(), new ClusterNodeList(all, report.unresponsive()));
            });
  }

  private ClusterStatus statusAt(State state) {
    var raft = store.status();
    DiskUsage disk = store.disk();
    List<ClusterMember> members = new ArrayList<>();
    for (var member : raft.members()) {
      String role = member.role().name().toLowerCase(Locale.ROOT);
      boolean leader = member.name().equals(raft.leader());
      members.add(
          new ClusterMember(
              member.name(), member.address(), role, leader, member.reachable(), member.lag()));
    }
    List<String> outdated =
        state.settings().has(Feature.NEWEST) ? List.of() : raft.membersWithout(Feature.NEWEST);
    return new ClusterStatus(
        raft.node(),
        version,
        ManagementFactory.getRuntimeMXBean().getStartTime(),
        raft.ready(),
        raft.leader(),
        raft.term(),
        state.revision(),
        raft.commitPosition(),
        raft.appliedPosition(),
        raft.logBytes(),
        raft.snapshotBytes(),
        state.tree().root().subtreeNodes(),
        state.sessions().size(),
        state.tree().root().subtreeBytes(),
        state.settings().dataBudgetBytes(),
        store.capacityBytes(),
        disk == null ? null : disk.bytes(),
        disk == null ? null : disk.freeBytes(),
        raft.quorum(),
        raft.failuresTolerated(),
        members,
        outdated.isEmpty() ? null : outdated);
  }

  private Versioned<ClusterDigest> describe(Digests.Digest digest) {
    State state = digest.state();
    String chain = "%016x".formatted(state.chain());
    return Versioned.at(
        state.revision(),
        new ClusterDigest(
            store.status().node(), state.applied(), state.revision(), chain, digest.sha256()));
  }

  private ClusterNode describe(String name, NodeReport node, @Nullable Long lag) {
    DiskUsage disk = node.disk();
    NodeReport.Digest digest = node.digest();
    List<MasterKeyUse> keys = node.masterKeys();
    return new ClusterNode(
        name,
        node.version(),
        node.startedMillis(),
        node.ready(),
        node.appliedPosition(),
        lag,
        store.clock().skewMillis(name),
        node.logBytes(),
        node.snapshotBytes(),
        disk == null ? null : disk.bytes(),
        disk == null ? null : disk.freeBytes(),
        digest == null ? null : new NodeDigest(digest.applied(), digest.sha256()),
        node.missingMasterKeys().isEmpty() ? null : node.missingMasterKeys(),
        keys == null ? null : keys.stream().map(key -> NodeMasterKey.of(key, node)).toList(),
        node.productionGaps());
  }
}
