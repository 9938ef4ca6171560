package dev.muster.access.ratelimit;

import dev.muster.access.AccessLimits;
import dev.muster.access.AccessWrites;
import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.OptimisticWriter;
import dev.muster.store.replicated.write.Precondition;
import dev.muster.store.replicated.write.WriteDecision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The cluster-wide settings: each {@link RequestRate}, and the data budget, which is part of the
 * state. Every update modifies the same node, whose revision is therefore the version of all
 * settings.
 */
public final class ClusterSettings {
  private static final Path PATH = Path.of("/muster/settings");

  private final OptimisticWriter writer;

  public ClusterSettings(OptimisticWriter writer) {
    this.writer = writer;
  }

  /** A partial update. Omitted settings keep their values. */
  public record Update(@Nullable Long dataBudgetBytes, Map<RequestRate, Long> perSecond) {
    public Update {
      perSecond = Map.copyOf(perSecond);
      perSecond.forEach((rate, limit) ->
          Limits.requireBetween(
              "requests." + rate.text(),
              limit,
              1,
              AccessLimits.REQUESTS_PER_SECOND_MAX,
              "per second"));
    }
  }

  /** Returns the settings node, or null if no setting was ever changed. */
  static @Nullable Node find(State state) {
    return state.tree().find(PATH);
  }

  public static long perSecond(State state, RequestRate rate) {
    return rate.perSecond(find(state));
  }

  /** Returns the revision of the last update, or 0 if there was none. */
  public static long revision(State state) {
    Node node = find(state);
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  /** Applies an update together with its audit event, and returns the revision. */
  public CompletableFuture<Long> put(
      Update update, Precondition precondition, AuditedOperation event) {
    return writer.run(
        PATH,
        state -> {
          Node existing = find(state);
          PSortedMap<String, String> attributes =
              existing == null ? TreePMap.empty() : existing.attributes();
          for (Map.Entry<RequestRate, Long> rate : update.perSecond.entrySet()) {
            attributes = attributes.plus(rate.getKey().text(), rate.getValue().toString());
          }
          List<Change> changes = new ArrayList<>();
          changes.add(new Change.Ensure(PATH.parent(), NodeLifetime.persistent()));
          changes.add(new Change.Put(PATH, Bytes.EMPTY, attributes));
          changes.addAll(AuditEvents.record(state, event));
          Long budget = update.dataBudgetBytes;
          if (budget != null) {
            // The audit record must fit, so it is written while the larger of the two budgets
            // applies.
            boolean raised = budget > state.settings().dataBudgetBytes();
            changes.add(raised ? 0 : changes.size(), new Change.SetDataBudget(budget));
          }
          return new WriteDecision.Submit<>(
              new Command.Transact(
                  List.of(
                      AccessWrites.guard(
                          precondition, "the cluster configuration", PATH, existing)),
                  changes),
              done -> done.revision());
        });
  }
}
