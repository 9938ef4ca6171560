package dev.muster.config.transfer;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ItemWriter;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Imports bundles into namespaces. The whole bundle is validated before anything is written. Each
 * item is then published in its own transaction, because a large bundle does not fit in one.
 *
 * <p>Each transaction requires that the item has not changed since the plan, so a concurrent write
 * is never overwritten. That step is rejected instead, and repeating the request imports the
 * remaining items.
 */
@Singleton
public class BundleImporter {
  /** The number of concurrent writes, which Raft batches into shared log entries. */
  private static final int IN_FLIGHT_MAX = 32;

  private final ItemWriter writer;

  BundleImporter(ItemWriter writer) {
    this.writer = writer;
  }

  /** A step and the result of its write. */
  public record StepResult(TransferPlan.Step step, WriteResult outcome) {}

  /**
   * Compares a bundle with the namespace and validates every change. May block.
   *
   * @param prefix limits the items that {@link TransferPlan.Mode#MIRROR} deletes
   * @throws TransferException listing every entry that cannot be imported
   */
  public TransferPlan plan(
      State state, String namespace, String prefix, Bundle bundle, TransferPlan.Mode mode) {
    List<TransferException.FileError> problems = new ArrayList<>(bundle.problems());
    List<Bundle.Item> items = new ArrayList<>();
    for (Bundle.Item item : bundle.items().values()) {
      try {
        Configs.path(namespace, item.name());
        items.add(item);
      } catch (IllegalArgumentException invalid) {
        problems.add(
            new TransferException.FileError(
                item.name(), invalid.getMessage() + InvalidFiles.SKIP_HINT));
      }
    }
    TransferPlan plan = TransferPlan.of(state, namespace, prefix, items, mode);
    String encryptionError =
        plan.steps().stream().anyMatch(TransferPlan.Step::isSecret)
            ? writer.encryptionError(state, namespace)
            : null;
    for (TransferPlan.Step step : plan.steps()) {
      String error =
          step.isSecret() && encryptionError != null
              ? "This item must be stored as a secret: " + encryptionError
              : validate(state, namespace, step);
      if (error != null) {
        problems.add(new TransferException.FileError(step.name(), error));
      }
    }
    if (!problems.isEmpty()) {
      throw new TransferException(problems);
    }
    return plan;
  }

  private @Nullable String validate(State state, String namespace, TransferPlan.Step step) {
    if (step.action() == TransferPlan.Action.UNCHANGED) {
      return null;
    }
    WriteResult.Rejected rollout = Rollouts.findBlocker(state, namespace, step.name());
    Bundle.Item item = step.after();
    if (rollout != null || item == null) {
      return rollout == null ? null : rollout.detail();
    }
    try {
      WriteResult.Rejected rejected =
          writer.validateImported(state, namespace, item.name(), item.content(), item.metadata());
      if (rejected == null) {
        return null;
      }
      boolean isMalformed = rejected.code() == ErrorCode.INVALID_CONTENT;
      return rejected.detail()
          + (isMalformed && InvalidFiles.mayReplace(step.before()) ? InvalidFiles.KEEP_HINT : "");
    } catch (MusterException invalid) {
      if (invalid.code() != ErrorCode.INVALID_FIELD) {
        throw invalid;
      }
      return invalid.member("field") + ": " + invalid.getMessage();
    } catch (IllegalArgumentException invalid) {
      boolean maySkip = step.before() == null && InvalidFiles.isOversized(item);
      return invalid.getMessage() + (maySkip ? InvalidFiles.SKIP_HINT : "");
    }
  }

  /**
   * Applies a validated plan.
   *
   * @return the result of every step that changes an item. The future fails if the result of any
   *     write is unknown.
   */
  public CompletableFuture<List<StepResult>> run(
      String namespace, TransferPlan plan, Publication publication) {
    List<TransferPlan.Step> steps =
        plan.steps().stream()
            .filter(step -> step.action() != TransferPlan.Action.UNCHANGED)
            .toList();
    return runBatches(steps, step -> write(namespace, step, publication), new ArrayList<>());
  }

  /** Writes the steps that have no result yet, one batch at a time. */
  private static CompletableFuture<List<StepResult>> runBatches(
      List<TransferPlan.Step> steps,
      Function<TransferPlan.Step, CompletableFuture<WriteResult>> write,
      List<StepResult> results) {
    if (results.size() == steps.size()) {
      return CompletableFuture.completedFuture(List.copyOf(results));
    }
    var batch =
        steps.subList(results.size(), Math.min(steps.size(), results.size() + IN_FLIGHT_MAX));
    List<CompletableFuture<WriteResult>> writes = batch.stream().map(write).toList();
    return CompletableFuture.allOf(writes.toArray(CompletableFuture[]::new))
        .thenComposeAsync(
            all -> {
              for (int i = 0; i < batch.size(); i++) {
                results.add(new StepResult(batch.get(i), writes.get(i).join()));
              }
              return runBatches(steps, write, results);
            },
            Infrastructure.getDefaultWorkerPool());
  }

  private CompletableFuture<WriteResult> write(
      String namespace, TransferPlan.Step step, Publication publication) {
    Precondition precondition =
        step.before() == null
            ? new Precondition.Absent()
            : new Precondition.Modified(step.before().stat().modifiedRevision());
    Bundle.Item after = step.after();
    return after == null
        ? writer.delete(namespace, step.name(), publication, precondition)
        : writer.putImported(
            namespace, step.name(), after.content(), after.metadata(), publication, precondition);
  }
}
