package dev.muster.bridge.follow;

import java.util.List;

/**
 * What a bridge remembers of the region that it follows. All revisions are that region's.
 *
 * @param submittedRevision the latest change that the bridge has published or proposed
 * @param completeRevision the latest change up to which nothing was left out
 * @param request the change request with the submitted changes, or 0 once its fate is recorded
 * @param stopped the changes that are not retried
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
}
