package dev.muster.service.problem;

import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ClusterStatus;
import dev.muster.store.replicated.DiskUsage;
import dev.muster.store.replicated.peer.ClusterNodes.ClusterReport;
import dev.muster.store.replicated.peer.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the problems in the members' reports. Single-use. */
final class MemberProblems {
  private static final int VOTERS_MIN = 3;
  private static final long LAG_ENTRIES_MAX = 10_000;
  private static final long CLOCK_SKEW_MILLIS_MAX = 30_000;
  private static final long DISK_FREE_BYTES_MIN = 1L << 30;

  private final List<Finding> found = new ArrayList<>();

  /** Finds a lost quorum. Every caller learns of it, because all other findings may be stale. */
  static List<Finding> findForEveryone(ClusterStatus status) {
    var problems = new MemberProblems();
    problems.addIf(status.leader() == null, ProblemKind.QUORUM_LOST, "", "");
    return problems.found;
  }

  List<Finding> find(ClusterStatus status, ClusterReport report, ClusterClock clock) {
    boolean isFragile = status.failuresTolerated() == 0;
    boolean hasLeader = status.leader() != null;
    found.addAll(findForEveryone(status));
    addIf(isFragile, ProblemKind.NO_REDUNDANCY, "", "");
    addIf(status.voters().size() < VOTERS_MIN, ProblemKind.FEW_VOTERS, "", "");
    String risk = isFragile && hasLeader ? "One more failure stops all writes." : "";
    report.unresponsive().forEach(at -> found.add(ProblemKind.MEMBER_UNREACHABLE.at("", at, risk)));

    for (var member : report.byNode().entrySet()) {
      String name = member.getKey();
      NodeReport node = member.getValue();
      String ownVersion = report.byNode().getOrDefault(status.node(), node).version();
      long lag = Objects.requireNonNullElse(report.lag(node), 0L);
      long skew = Objects.requireNonNullElse(clock.skewMillis(name), 0L);
      addIf(hasLeader && !node.ready(), ProblemKind.MEMBER_NOT_READY, name, "");
      addIf(!node.version().equals(ownVersion), ProblemKind.VERSIONS_DIFFER, name, node.version());
      addIf(lag > LAG_ENTRIES_MAX, ProblemKind.MEMBER_LAGGING, name, lag);
      addIf(Math.abs(skew) > CLOCK_SKEW_MILLIS_MAX, ProblemKind.CLOCK_SKEW, name, skew / 1_000);
      addOwn(name, node);
    }
    found.addAll(RotationSteps.next(report));
    // Any node's backup has all data.
    List<List<String>> gaps =
        report.byNode().values().stream().map(NodeReport::productionGaps).toList();
    if (gaps.stream().allMatch(each -> each == null || each.contains("backups"))) {
      boolean isScheduled =
          report.byNode().values().stream()
              .anyMatch(at -> at.findings().containsKey(ProblemKind.BACKUP_STALE.name()));
      found.add((isScheduled ? ProblemKind.BACKUP_STALE : ProblemKind.NO_BACKUPS).at("", "", ""));
    }
    return found;
  }

  /** Adds what only the node itself can see. */
  private void addOwn(String name, NodeReport node) {
    DiskUsage disk = node.disk();
    if (disk != null) {
      boolean isFull = disk.freeBytes() < DISK_FREE_BYTES_MIN + node.snapshotBytes();
      addIf(isFull, ProblemKind.DISK_FULL, name, "");
      addIf(!isFull && disk.freeBytes() < disk.bytes() / 10, ProblemKind.DISK_LOW, name, "");
    }
    String keys = String.join(", ", node.unusableMasterKeys());
    addIf(!keys.isEmpty(), ProblemKind.MASTER_KEY_UNUSABLE, name, keys);
    for (ProblemKind kind : ProblemKind.values()) {
      String detail = node.findings().get(kind.name());
      if (detail != null && kind.scope == ProblemKind.Scope.MEMBER) {
        found.add(kind.at("", name, detail));
      }
    }
  }

  private void addIf(boolean isWrong, ProblemKind kind, String member, Object detail) {
    if (isWrong) {
      found.add(kind.at("", member, detail));
    }
  }
}
