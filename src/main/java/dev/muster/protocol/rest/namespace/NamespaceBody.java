package dev.muster.protocol.rest.namespace;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.config.ConfigLimits;
import dev.muster.config.change.NamespaceQuota;
import dev.muster.config.history.Retention;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.review.ChangeRule;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import dev.muster.service.namespace.Namespace.Freeze;
import dev.muster.store.core.Limits;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The settings to change in a namespace. */
public record NamespaceBody(
    @Schema(maxLength = ConfigLimits.DESCRIPTION_BYTES_MAX) @Nullable String description,
    @Nullable HistoryBody history,
    @Schema(minimum = "0", maximum = "" + Namespaces.INSTANCE_QUOTA_MAX)
        @Nullable Long instancesMax,
    @Schema(minimum = "0", maximum = "" + ConfigLimits.ITEMS_MAX) @Nullable Long itemsMax,
    @Schema(minimum = "0", maximum = "" + Limits.DATA_BUDGET_BYTES_MAX) @Nullable Long bytesMax,
    @Schema(minimum = "0", maximum = "" + ConfigLimits.APPROVALS_MAX) @Nullable Integer approvals,
    @Schema(maxItems = ConfigLimits.FREEZES_MAX) @Nullable List<@Nullable Freeze> freezes,
    @Nullable Boolean appNamedLayers,
    @Nullable PlannedRollout rollout,
    @Nullable Boolean requireCanary) {

  /** Retention settings. {@code days} is a JSON node to distinguish null from omitted. */
  public record HistoryBody(
      @Schema(minimum = "1", maximum = "" + ConfigLimits.RETAINED_RELEASES_MAX)
          @Nullable Integer releasesMax,
      @Schema(
              implementation = Integer.class,
              nullable = true,
              minimum = "1",
              maximum = "" + ConfigLimits.HISTORY_DAYS_MAX,
              description = "Null means unlimited")
          @Nullable JsonNode days,
      @Schema(minimum = "1", maximum = "" + ConfigLimits.HISTORY_DAYS_MAX)
          @Nullable Integer deletedDays) {}

  Namespaces.NamespaceUpdate toSettings() {
    return new Namespaces.NamespaceUpdate(
        description,
        history == null
            ? Retention.Update.NONE
            : new Retention.Update(history.releasesMax, days(history.days), history.deletedDays),
        instancesMax,
        new NamespaceQuota.Update(itemsMax, bytesMax),
        new ChangeRule.Update(
            approvals,
            freezes == null ? null : freezes.stream().map(NamespaceBody::freeze).toList(),
            requireCanary),
        appNamedLayers,
        rollout == null ? null : rollout.toDefault("rollout"));
  }

  private static @Nullable Integer days(@Nullable JsonNode days) {
    if (days == null) {
      return null;
    }
    if (days.isNull()) {
      return 0;
    }
    if (!days.isIntegralNumber()) {
      throw MusterException.invalidField("history.days", "must be an integer or null");
    }
    long number = days.canConvertToLong() ? days.longValue() : Long.MAX_VALUE;
    Limits.requireBetween("history.days", number, 1, ConfigLimits.HISTORY_DAYS_MAX, "days");
    return (int) number;
  }

  private static ChangeRule.Freeze freeze(@Nullable Freeze freeze) {
    if (freeze == null || freeze.reason() == null) {
      throw new MusterException(
              ErrorCode.MISSING_FIELD, "A freeze requires 'from', 'until' and 'reason'.")
          .with("field", "freezes");
    }
    return new ChangeRule.Freeze(millis(freeze.from()), millis(freeze.until()), freeze.reason());
  }

  private static long millis(@Nullable String time) {
    try {
      return OffsetDateTime.parse(time == null ? "" : time).toInstant().toEpochMilli();
    } catch (DateTimeException | ArithmeticException malformed) {
      throw MusterException.invalidField(
          "freezes", "needs timestamps in 'from' and 'until', such as 2027-01-31T06:00:00Z");
    }
  }
}
