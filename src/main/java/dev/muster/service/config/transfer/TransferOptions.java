package dev.muster.service.config.transfer;

import dev.muster.config.transfer.BundleChanges;
import dev.muster.store.core.State;
import org.jspecify.annotations.Nullable;

/**
 * How an import or copy is applied.
 *
 * @param expectedVersion the version that a dry run returned, to fail if items have changed since
 * @param keepInvalid whether invalid files are kept or skipped, instead of failing the transfer
 */
public record TransferOptions(
    BundleChanges.Mode mode,
    @Nullable Long expectedVersion,
    boolean keepInvalid,
    ChangeOptions change) {

  /** Returns these options with the namespace's default rollout. */
  public TransferOptions withDefaultRollout(State state, String namespace) {
    return new TransferOptions(
        mode, expectedVersion, keepInvalid, change.withDefaultRollout(state, namespace));
  }

  public boolean dryRun() {
    return change.dryRun();
  }
}
