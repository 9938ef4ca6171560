package dev.muster.service.config.rollout;

import dev.muster.config.item.Configs;
import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutCondition;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.format.selector.AddressRange;
import dev.muster.service.Call;
import dev.muster.service.config.VisibleApplications;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.State;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One item's part of a rollout, without its content. */
public record RolloutSummary(
    String name,
    @Nullable Long request,
    @Nullable Boolean delete,
    long revision,
    long version,
    String state,
    @Nullable String why,
    @Nullable List<String> whyParts,
    @Nullable Boolean mayBeIntended,
    @Nullable Boolean waiting,
    @Nullable Boolean needsAction,
    int percent,
    String where,
    List<String> clients,
    List<String> addresses,
    @Nullable String steps,
    @Nullable Integer next,
    @Nullable String nextAt,
    int failures,
    @Nullable String service,
    @Nullable String untried,
    PlannedRollout.@Nullable PlannedMetric metric,
    @Nullable String bake,
    @Nullable Boolean retest,
    @Nullable String requests,
    String author,
    String message,
    String contentType,
    int size,
    String begun,
    String modified) {

  public static RolloutSummary of(Call call, State state, String namespace, Rollout rollout) {
    RolloutPlan plan = rollout.plan();
    Audience audience = plan.audience();
    Integer next = plan.nextPercent();
    boolean isWaiting = plan.isWaiting() || plan.has(RolloutCondition.OVERDUE);
    long dueMillis = state.timeMillis() + rollout.remainingMillis(state::ageMillis);
    List<String> why =
        plan.why().isEmpty()
            ? null
            : parts(plan.explanation(), new VisibleApplications(call, state, namespace));
    return new RolloutSummary(
        rollout.item(),
        rollout.isWholeChange() ? rollout.request() : null,
        rollout.isDeletion() ? true : null,
        rollout.revision(),
        rollout.node().stat().modifiedRevision(),
        plan.status().text(),
        why == null ? null : String.join(" ", why),
        why,
        plan.has(RolloutCondition.MAY_BE_INTENDED) ? true : null,
        isWaiting ? true : null,
        plan.needsAction() ? true : null,
        audience.percent(),
        audience.where().toString(),
        List.copyOf(audience.clients()),
        audience.addresses().stream().map(AddressRange::toString).toList(),
        plan.steps().steps().isEmpty() ? null : plan.steps().toString(),
        next,
        next == null || isWaiting ? null : Instant.ofEpochMilli(dueMillis).toString(),
        plan.failuresMax(),
        plan.service().isEmpty() ? null : plan.service(),
        plan.checks().untried(),
        PlannedRollout.PlannedMetric.of(plan.checks().metric()),
        plan.checks().bake(),
        plan.checks().retest(),
        plan.checks().requests(),
        rollout.publication().author(),
        rollout.publication().message(),
        Configs.contentType(rollout.content()),
        rollout.content().data().length(),
        Instant.ofEpochMilli(rollout.content().stat().modifiedMillis()).toString(),
        Instant.ofEpochMilli(rollout.node().stat().modifiedMillis()).toString());
  }

  /** Words each statement by itself. A reason that is hidden stays in one piece. */
  private static List<String> parts(Reason reason, VisibleApplications visible) {
    String whole = visible.describe(reason);
    List<String> parts =
        reason.statements().stream()
            .map(statement -> visible.describe(new Reason(List.of(statement))))
            .filter(text -> !text.isEmpty())
            .toList();
    return String.join(" ", parts).equals(whole) ? parts : List.of(whole);
  }
}
