package dev.muster.access;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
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
 * The cluster-wide settings: each {@link Rate}, and the data budget, which is part of the state.
 * Every update modifies the same node, whose revision is therefore the version of all settings.
 */
public final class ClusterSettings {
  private static final Path PATH = Path.of("/muster/settings");

  private final Steps steps;

  public ClusterSettings(Steps steps) {
    this.steps = steps;
  }

  /** A partial update. Omitted settings keep their values. */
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

  /** Returns the settings node, or null if no setting was ever changed. */
  static @Nullable Node find(State state) {
    return state.tree().find(PATH);
  }

  public static long perSecond(State state, Rate rate) {
    return rate.perSecond(find(state));
  }

  /** Returns the revision of the last update, or 0 if there was none. */
  public static long revision(State state) {
    Node node = find(state);
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  /** Applies an update together with its audit event, and returns the revision. */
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
            // The audit record must fit, so it is written while the larger of the two budgets
            // applies.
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
