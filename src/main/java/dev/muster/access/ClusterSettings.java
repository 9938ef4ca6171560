package dev.muster.access;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.error.MusterException;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.Precondition;
import dev.muster.store.replicated.Step;
import dev.muster.store.replicated.Steps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * What is set for the whole cluster: the data budget, which the state itself keeps, and each {@link
 * Rate}. Whatever is set modifies one node, so that its revision stands for all of them.
 */
public final class ClusterSettings {
  private static final Path PATH = Path.of("/muster/settings");

  private final Steps steps;

  public ClusterSettings(Steps steps) {
    this.steps = steps;
  }

  /** What shall be set; what is absent stays. */
  public record Wish(@Nullable Long dataBudgetBytes, Map<Rate, Long> perSecond) {
    public Wish {
      perSecond = Map.copyOf(perSecond);
      perSecond.forEach(
          (rate, wanted) ->
              Limits.between(
                  "requests." + rate.text(),
                  wanted,
                  1,
                  AccessLimits.REQUESTS_PER_SECOND_MAX,
                  "per second"));
    }
  }

  /** The node that every change of the settings modifies; absent if none was ever made. */
  static @Nullable Node find(State state) {
    return state.tree().find(PATH);
  }

  /** What holds for a rate. */
  public static long perSecond(State state, Rate rate) {
    return rate.perSecond(find(state));
  }

  /** The newest revision that set anything; 0 if none did. */
  public static long revision(State state) {
    Node node = find(state);
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  /**
   * Sets some of them; ends as {@link dev.muster.store.replicated.Ledger}'s futures do, or with
   * {@link MusterException}.
   *
   * @param act who does so, recorded with it
   */
  public CompletableFuture<Long> put(Wish wish, Precondition precondition, Act act) {
    return steps.run(
        PATH,
        state -> {
          Node present = find(state);
          PSortedMap<String, String> attributes =
              present == null ? TreePMap.empty() : present.attributes();
          for (Map.Entry<Rate, Long> rate : wish.perSecond.entrySet()) {
            attributes = attributes.plus(rate.getKey().text(), rate.getValue().toString());
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Ensure(PATH.parent(), Life.persistent()));
          changes.add(new Change.Put(PATH, Bytes.EMPTY, attributes));
          changes.addAll(AuditTrail.record(state, act));
          Long budget = wish.dataBudgetBytes;
          if (budget != null) {
            // What tells of it has to fit: into the larger one of the two budgets.
            boolean raised = budget > state.settings().dataBudgetBytes();
            changes.add(raised ? 0 : changes.size(), new Change.SetDataBudget(budget));
          }
          return new Step.Submit<>(
              new Command.Transact(
                  List.of(
                      AccessWrites.guard(precondition, "the cluster configuration", PATH, present)),
                  changes),
              done -> done.revision());
        });
  }
}
