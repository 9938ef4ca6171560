package dev.muster.config.transfer;

import dev.muster.config.Outcome;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemWriter;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Precondition;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
public class Transfers {
  /** The number of concurrent writes, which Raft batches into shared log entries. */
  private static final int UNDER_WAY_MAX = 32;

  private final ItemWriter configs;

  Transfers(ItemWriter configs) {
    this.configs = configs;
  }

  /** A step and the result of its write. */
  public record Done(Plan.Step step, Outcome outcome) {}

  /**
   * Compares a bundle with the namespace and validates every change. May block.
   *
   * @param prefix limits the items that {@link Plan.Mode#MIRROR} deletes
   * @throws TransferException listing every entry that cannot be imported
   */
  public Plan plan(State state, String namespace, String prefix, Bundle bundle, Plan.Mode mode) {
    List<TransferException.Problem> problems = new ArrayList<>(bundle.problems());
    List<Bundle.Item> items = new ArrayList<>();
    for (Bundle.Item item : bundle.items().values()) {
      try {
        Configs.path(namespace, item.name());
        items.add(item);
      } catch (IllegalArgumentException invalid) {
        problems.add(
            new TransferException.Problem(
                item.name(), invalid.getMessage() + InvalidFiles.SKIP_HINT));
      }
    }
    Plan plan = Plan.of(state, namespace, prefix, items, mode);
    String encryptionError =
        plan.steps().stream().anyMatch(Plan.Step::isSecret)
            ? configs.encryptionError(state, namespace)
            : null;
    for (Plan.Step step : plan.steps()) {
      String error =
          step.isSecret() && encryptionError != null
              ? "This item must be stored as a secret: " + encryptionError
              : validate(state, namespace, step);
      if (error != null) {
        problems.add(new TransferException.Problem(step.name(), error));
      }
    }
    if (!problems.isEmpty()) {
      throw new TransferException(problems);
    }
    return plan;
  }

  private @Nullable String validate(State state, String namespace, Plan.Step step) {
    if (step.action() == Plan.Action.UNCHANGED) {
      return null;
    }
    String rollout = Rollouts.why(state, namespace, step.name());
    Bundle.Item item = step.after();
    if (rollout != null || item == null) {
      return rollout;
    }
    try {
      Outcome.Refused refused =
          configs.validateImported(state, namespace, item.name(), item.content(), item.metadata());
      if (refused == null) {
        return null;
      }
      boolean isMalformed = refused.code() == ErrorCode.INVALID_CONTENT;
      return refused.detail()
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
  public CompletableFuture<List<Done>> run(String namespace, Plan plan, Publication publication) {
    List<Plan.Step> steps =
        plan.steps().stream().filter(step -> step.action() != Plan.Action.UNCHANGED).toList();
    return new Run(namespace, steps, publication).next();
  }

  /** Applies the steps of one plan in batches. */
  private final class Run {
    private final String namespace;
    private final List<Plan.Step> steps;
    private final Publication publication;
    private final List<Done> done = new ArrayList<>();

    Run(String namespace, List<Plan.Step> steps, Publication publication) {
      this.namespace = namespace;
      this.steps = steps;
      this.publication = publication;
    }

    CompletableFuture<List<Done>> next() {
      if (done.size() == steps.size()) {
        return CompletableFuture.completedFuture(List.copyOf(done));
      }
      List<Plan.Step> some =
          steps.subList(done.size(), Math.min(steps.size(), done.size() + UNDER_WAY_MAX));
      List<CompletableFuture<Outcome>> outcomes = some.stream().map(this::take).toList();
      return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
          .thenComposeAsync(
              all -> {
                for (int i = 0; i < some.size(); i++) {
                  done.add(new Done(some.get(i), outcomes.get(i).join()));
                }
                return next();
              },
              Infrastructure.getDefaultWorkerPool());
    }

    private CompletableFuture<Outcome> take(Plan.Step step) {
      Precondition precondition =
          step.before() == null
              ? new Precondition.Absent()
              : new Precondition.Modified(step.before().stat().modifiedRevision());
      Bundle.Item after = step.after();
      return after == null
          ? configs.delete(namespace, step.name(), publication, precondition)
          : configs.putImported(
              namespace, step.name(), after.content(), after.metadata(), publication, precondition);
    }
  }
}
