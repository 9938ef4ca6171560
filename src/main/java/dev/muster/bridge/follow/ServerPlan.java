package dev.muster.bridge.follow;

import dev.muster.config.ConfigLimits;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.Plan.Step;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.transfer.archive.NacosItems;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;

/** The plan for another product's keys, which are published in batches. */
final class ServerPlan extends FollowPlan {
  private static final Source SOURCE =
      new Source(Origin.Kind.BRIDGE, "the old server", "on Muster");
  private static final int BATCH_BYTES_MAX = ConfigLimits.REQUEST_BYTES_MAX / 2;

  /** Blocks, because it asks the server to confirm each deletion, and fails if that fails. */
  ServerPlan(
      ChangePipeline pipeline,
      State state,
      Target target,
      ServerKeys keys,
      RemoteKeys.Listing listing,
      long forcedRevision) {
    super(pipeline, SOURCE, LocalEdits.ofServer(state, target), listing, forcedRevision);
    listing.rejected().forEach(problem -> reject(problem.item(), problem.reason()));
    planChanges(keys::selects, keys::isDeleted);
  }

  @Override
  boolean isSecret(String item) {
    return NacosItems.isEncrypted(item);
  }

  @Override
  Submission prepare(List<ItemChange> changes, long request) {
    return super.prepare(changes, request).enforcingCanary();
  }

  /** Checks only the first batch for blockers. */
  @Override
  public FollowStatus preview() {
    return steps().isEmpty() ? publishedStatus() : previewOf(batches().getFirst());
  }

  /** Splits the steps into batches that each fit into one change request. */
  List<List<Step>> batches() {
    List<List<Step>> batches = new ArrayList<>();
    List<Step> batch = new ArrayList<>();
    long bytes = 0;
    for (Step step : steps()) {
      if (batch.size() == ConfigLimits.REQUEST_ITEMS_MAX || bytes > BATCH_BYTES_MAX) {
        batch = new ArrayList<>();
        bytes = 0;
      }
      if (batch.isEmpty()) {
        batches.add(batch);
      }
      batch.add(step);
      ItemVersion after = step.after();
      bytes += after == null ? 0 : after.content().data().length();
    }
    return batches;
  }
}
