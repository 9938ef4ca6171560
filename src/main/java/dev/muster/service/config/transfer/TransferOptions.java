package dev.muster.service.config.transfer;

import dev.muster.config.transfer.TransferPlan;
import org.jspecify.annotations.Nullable;

/**
 * How an import or copy is applied.
 *
 * @param expectedVersion the version that a dry run returned, to fail if items have changed since
 * @param keepInvalid whether invalid files are kept or skipped, instead of failing the transfer
 */
public record TransferOptions(
    TransferPlan.Mode mode,
    boolean dryRun,
    boolean diff,
    @Nullable Long expectedVersion,
    boolean keepInvalid) {}
