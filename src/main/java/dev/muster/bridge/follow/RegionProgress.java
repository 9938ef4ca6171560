package dev.muster.bridge.follow;

import dev.muster.config.change.source.Backlog;
import dev.muster.config.change.source.PendingChange;
import dev.muster.config.change.source.PendingChange.Stage;
import dev.muster.config.review.ChangeRequest;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;

/**
 * What a bridge remembers of the region that it follows. All revisions are that region's.
 *
 * @param submittedRevision the latest change that the bridge has added to its backlog
 * @param completeRevision the latest change up to which nothing was left out
 * @param request the newest change request that is under way, or 0
 * @param stopped the stopped changes of the {@link Backlog}, for older members
 * @param epoch the {@link ConfigSnapshot#epoch} of the revisions, or empty before the first read
 * @param upstream the {@link ConfigSnapshot#upstream} of the last read
 */
record RegionProgress(
    long submittedRevision,
    long completeRevision,
    long request,
    List<Stopped> stopped,
    String epoch,
    List<String> upstream) {
  static final RegionProgress NEW = new RegionProgress(0, 0, 0, List.of(), "", List.of());

  /**
   * A change request that was rejected, or whose canary has halted or was aborted.
   *
   * @param revision the latest change that the request included
   * @param suspects the items that may have caused the stop. A change to one of them releases all
   *     {@code items}.
   */
  record Stopped(
      long request, long revision, boolean rejected, List<String> items, List<String> suspects) {}

  /** Returns the progress after a read. Another epoch invalidates the revisions. */
  RegionProgress afterReading(ConfigSnapshot snapshot) {
    return epoch.equals(snapshot.epoch())
        ? new RegionProgress(
            submittedRevision, completeRevision, request, stopped, epoch, snapshot.upstream())
        : new RegionProgress(0, 0, request, List.of(), snapshot.epoch(), snapshot.upstream());
  }

  /** Returns the backlog that an older member's progress describes. */
  Backlog toBacklog(State state, String namespace) {
    List<PendingChange> changes = new ArrayList<>();
    for (Stopped change : stopped) {
      changes.add(
          PendingChange.of(change.items, List.of())
              .withStage(
                  change.rejected ? Stage.REJECTED : Stage.HALTED,
                  change.request,
                  change.suspects));
    }
    ChangeRequest current = ChangeRequest.find(state, namespace, request);
    if (current != null && stopped.stream().noneMatch(change -> change.request == request)) {
      changes.add(
          PendingChange.of(current.itemNames().toList(), List.of())
              .withStage(Stage.IN_REVIEW, request, List.of()));
    }
    return Backlog.migrated(changes, List.of(), 0);
  }

  /** Returns the progress once a backlog has the region's changes up to a revision. */
  RegionProgress following(Backlog backlog, long revision, State state) {

    return new RegionProgress(
        revision,
        backlog.changes().isEmpty() ? revision : completeRevision,
        backlog.at(Stage.IN_REVIEW, Stage.ROLLING_OUT, Stage.HALTED).stream()
            .mapToLong(PendingChange::request)
            .max()
            .orElse(0),
        backlog.at(Stage.HALTED, Stage.ABORTED, Stage.REJECTED).stream()
            .filter(change -> !state.settings().has(Feature.CHANGE_RECORDS))
            .map(
                change -> {
                  List<String> items = List.copyOf(change.items());
                  return new Stopped(
                      change.request(),
                      revision,
                      change.stage() == Stage.REJECTED,
                      items,
                      change.suspects().isEmpty() ? items : change.suspects());
                })
            .toList(),
        epoch,
        upstream);
  }
}
