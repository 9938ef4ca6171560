package dev.muster.bridge.follow;

import dev.muster.config.change.source.Backlog;
import java.util.List;

/**
 * What a bridge remembers of the region that it follows. All revisions are that region's.
 *
 * @param submittedRevision the latest change that the bridge has added to its backlog
 * @param completeRevision the latest change up to which nothing was left out
 * @param epoch the {@link ConfigSnapshot#epoch} of the revisions, or empty before the first read
 * @param upstream the {@link ConfigSnapshot#upstream} of the last read
 */
record RegionProgress(
    long submittedRevision, long completeRevision, String epoch, List<String> upstream) {
  static final RegionProgress NEW = new RegionProgress(0, 0, "", List.of());

  /** Returns the progress after a read. Another epoch invalidates the revisions. */
  RegionProgress afterReading(ConfigSnapshot snapshot) {
    return epoch.equals(snapshot.epoch())
        ? new RegionProgress(submittedRevision, completeRevision, epoch, snapshot.upstream())
        : new RegionProgress(0, 0, snapshot.epoch(), snapshot.upstream());
  }

  /** Returns the progress once a backlog has the region's changes up to a revision. */
  RegionProgress following(Backlog backlog, long revision) {
    return new RegionProgress(
        revision, backlog.changes().isEmpty() ? revision : completeRevision, epoch, upstream);
  }
}
