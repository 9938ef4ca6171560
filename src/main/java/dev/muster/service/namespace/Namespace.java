package dev.muster.service.namespace;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.ConfigLimits;
import dev.muster.config.NamespaceAttributes;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Retention;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.DefaultRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.store.core.Node;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Instant;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/**
 * A namespace's settings and, on request, its usage: {@code items}, {@code services} and {@code
 * bytes}.
 */
public record Namespace(
    String name,
    String description,
    long revision,
    String created,
    String modified,
    HistoryRetention history,
    long instancesMax,
    long itemsMax,
    long bytesMax,
    int approvals,
    List<Freeze> freezes,
    boolean appNamedLayers,
    @Nullable PlannedRollout rollout,
    boolean requireCanary,
    @Nullable Integer items,
    @Nullable Integer services,
    @Nullable Long bytes,
    @Nullable Boolean filtered) {

  public record HistoryRetention(
      int releasesMax,
      @JsonInclude(JsonInclude.Include.ALWAYS)
          @Schema(required = true, nullable = true, description = "Null means unlimited")
          @Nullable Integer days,
      int deletedDays) {}

  /** A period in which items cannot be changed. */
  @Schema(requiredProperties = {"from", "until", "reason"})
  public record Freeze(
      @Nullable String from,
      @Nullable String until,
      @Schema(maxLength = ConfigLimits.FREEZE_REASON_BYTES_MAX) @Nullable String reason) {
    static Freeze of(ChangeRule.Freeze freeze) {
      return new Freeze(
          Instant.ofEpochMilli(freeze.fromMillis()).toString(),
          Instant.ofEpochMilli(freeze.untilMillis()).toString(),
          freeze.reason());
    }
  }

  static Namespace of(Node node, String name, @Nullable NamespaceUsage usage) {
    NamespaceQuota quota = NamespaceQuota.of(node);
    ChangeRule reviewPolicy = ChangeRule.of(node);
    Retention retention = Retention.of(node);
    RolloutPlan rollout = DefaultRollout.setting(node);

    return new Namespace(
        name,
        Namespaces.description(node),
        node.stat().modifiedRevision(),
        Instant.ofEpochMilli(node.stat().createdMillis()).toString(),
        Instant.ofEpochMilli(node.stat().modifiedMillis()).toString(),
        new HistoryRetention(
            retention.releasesMax(),
            retention.days() == 0 ? null : retention.days(),
            retention.deletedDays()),
        NamespaceNodes.instancesMax(node),
        quota.itemsMax(),
        quota.bytesMax(),
        reviewPolicy.approvals(),
        reviewPolicy.freezes().stream().map(Freeze::of).toList(),
        NamespaceAttributes.hasAppNamedLayers(node),
        rollout == null ? null : PlannedRollout.of(rollout),
        reviewPolicy.requiresCanary(),
        usage == null ? null : usage.items(),
        usage == null ? null : usage.services(),
        usage == null ? null : usage.bytes(),
        (usage != null && usage.isFiltered()) ? true : null);
  }
}
