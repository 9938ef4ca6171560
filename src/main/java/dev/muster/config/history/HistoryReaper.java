package dev.muster.config.history;

import dev.muster.config.ConfigLimits;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link Retention} to idle and deleted items. It scans all histories once a minute, spread
 * over ticks.
 */
public final class HistoryReaper extends Job {
  static final long PASS_INTERVAL_MILLIS = 60_000;

  /** Histories scanned per tick. The next tick resumes from there. */
  static final int SCANNED_MAX = 2_000;

  /** The change records of a namespace that one pass decodes. */
  private static final int RECORDS_READ_MAX = 500;

  /** Releases deleted from one history per transaction. The next pass deletes more. */
  static final int RELEASE_BATCH_MAX = 100;

  private final ClusterClock clock;
  private long nextPassMillis;

  /** With {@link #resumeHistory}, the position at which the scan resumes; empty at the start. */
  private String resumeNamespace = "";

  private String resumeHistory = "";
  private int scanned;

  public HistoryReaper(Leadership leader, ClusterClock clock) {
    super(leader, "the removal of old releases");
    this.clock = clock;
  }

  @Override
  protected boolean isDue(State state) {
    return leader.termMillis() >= nextPassMillis;
  }

  @Override
  protected void run(State state) {
    Node all = state.tree().find(Releases.ALL);
    scanned = 0;
    if (all == null || scan(state, all)) {
      resumeAt("", "");
      nextPassMillis = leader.termMillis() + PASS_INTERVAL_MILLIS;
    }
  }

  private void resumeAt(String nextNamespace, String nextHistory) {
    resumeNamespace = nextNamespace;
    resumeHistory = nextHistory;
  }

  /** Continues the scan, and returns whether it finished. */
  private boolean scan(State state, Node all) {
    for (Map.Entry<String, Node> entry : all.children().tailMap(resumeNamespace, true).entrySet()) {
      String from = entry.getKey().equals(resumeNamespace) ? resumeHistory : "";
      Node namespaceNode = NamespaceNodes.find(state, entry.getKey());
      if (namespaceNode != null
          && !scan(state, entry.getKey(), namespaceNode, entry.getValue(), from)) {
        return false;
      }
    }
    return true;
  }

  private boolean scan(State state, String name, Node namespaceNode, Node histories, String from) {
    Retention retention = Retention.of(namespaceNode);
    Guard retentionUnchanged =
        new Guard.Modified(NamespaceNodes.path(name), namespaceNode.stat().modifiedRevision());
    Path path = Releases.path(name);
    for (Map.Entry<String, Node> entry : histories.children().tailMap(from, true).entrySet()) {
      if (scanned++ >= SCANNED_MAX) {
        resumeAt(name, entry.getKey());
        return false;
      }
      Command command =
          pruningCommand(
              state, path.child(entry.getKey()), entry.getValue(), retention, retentionUnchanged);
      if (command != null) {
        overlap(leader.store().submit(command));
      }
    }
    pruneRecords(state, name);
    return true;
  }

  /**
   * Deletes the {@link ChangeRecord}s whose releases are all gone. Those of aborted canaries have
   * no releases, and are kept as long as closed change requests.
   */
  private void pruneRecords(State state, String namespace) {
    Path path = ChangeRecord.path(namespace);
    Node all = state.tree().find(path);
    List<Change> deletions = new ArrayList<>();
    int aborted = 0;
    // Each pass reads another slice of the published ones.
    int slices = all == null ? 1 : 1 + all.children().size() / RECORDS_READ_MAX;
    long index = nextPassMillis / PASS_INTERVAL_MILLIS;
    for (var entry :
        all == null
            ? Set.<Map.Entry<String, Node>>of()
            : all.children().descendingMap().entrySet()) {
      Node node = entry.getValue();
      long revision = node.stat().createdRevision();
      boolean isRetained =
          ChangeRecord.hasReleases(node)
              ? index++ % slices != 0
                  || ChangeRecord.read(node).items().stream()
                      .anyMatch(
                          item -> Releases.createdBy(state, namespace, item, revision) != null)
              : ++aborted <= ConfigLimits.RETAINED_ABORTS_MAX
                  && clock.ageMillis(node.stat().createdMillis())
                      < TimeUnit.DAYS.toMillis(ConfigLimits.REQUEST_RETENTION_DAYS);
      if (!isRetained && deletions.size() < Limits.BATCH_CHANGES_MAX) {
        deletions.add(new Change.Delete(path.child(entry.getKey())));
      }
    }
    if (!deletions.isEmpty()) {
      submit(List.of(), deletions);
    }
    Command folding = LostHistories.folding(state, namespace, leader.fence());
    if (folding != null) {
      overlap(leader.store().submit(folding));
    }
  }

  private @Nullable Command pruningCommand(
      State state, Path path, Node releases, Retention retention, Guard retentionUnchanged) {
    if (releases.children().isEmpty()) {
      return null;
    }
    List<Guard> guards = new ArrayList<>(List.of(leader.fence(), retentionUnchanged));
    List<String> pruned = selectPrunable(state, path, releases, retention);
    if (pruned.size() == releases.children().size()) {
      // A concurrent restore adds a release, which fails this guard.
      guards.add(new Guard.Unchanged(path, releases.stat().subtreeRevision()));
      return new Command.Transact(guards, LostHistories.removal(path, releases));
    }
    if (pruned.isEmpty()) {
      return null;
    }
    guards.add(new Guard.Created(path, releases.stat().createdRevision()));
    return new Command.Transact(
        guards,
        pruned.stream()
            .limit(RELEASE_BATCH_MAX)
            .<Change>map(name -> new Change.Delete(path.child(name)))
            .toList());
  }

  /** Returns the names of the releases to delete, which are all if the history has expired. */
  private List<String> selectPrunable(State state, Path path, Node releases, Retention retention) {
    if (Releases.lastDeparture(releases) != null) {
      String name = Segments.decode(path.name());
      return retention.selectUnclaimed(state, path.segment(1), name, releases, clock::ageMillis);
    }
    return retention.isExpired(releases, clock::ageMillis)
        ? List.copyOf(releases.children().keySet())
        : retention.selectPrunable(releases, clock::ageMillis, RELEASE_BATCH_MAX);
  }
}
