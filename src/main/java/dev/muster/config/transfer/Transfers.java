package dev.muster.config.transfer;

import dev.muster.config.Outcome;
import dev.muster.config.item.Configs;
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
 * Takes bundles over into namespaces. All of a bundle is checked before anything is written. Then
 * each item is published in a transaction of its own, which happens only if the item is as it was
 * when the plan was made; the transactions of a large bundle could not be one. So somebody who
 * writes to the same items meanwhile is never overwritten: that step is refused, and the same
 * request again does what is left.
 */
@Singleton
public class Transfers {
  /** So many items are on their way at once: they share entries of the log. */
  private static final int UNDER_WAY_MAX = 32;

  private final Configs configs;

  Transfers(Configs configs) {
    this.configs = configs;
  }

  /** A step, and what became of it. */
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
      boolean isMalformed = refused.reason() == Outcome.Reason.INVALID_CONTENT;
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
   * Does what a plan says, which has been checked.
   *
   * @return every step but those that change nothing, with what became of it. Fails as soon as this
   *     node cannot know what became of one
   */
  public CompletableFuture<List<Done>> run(String namespace, Plan plan, Publication publication) {
    List<Plan.Step> steps =
        plan.steps().stream().filter(step -> step.action() != Plan.Action.UNCHANGED).toList();
    return new Run(namespace, steps, publication).next();
  }

  /** The steps of one plan, some at a time. */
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
