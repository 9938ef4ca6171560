package dev.muster.protocol.rest.config.delivery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import dev.muster.config.delivery.UnreadKey;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.MaxBytes;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.RevisionDeserializer;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.delivery.ReportService;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jspecify.annotations.Nullable;

/** Records a client's reports on several items in one request. */
@Path("/api/v1/namespaces/{namespace}/reports")
@Tag(name = "Configuration")
public class ReportBatchResource {
  private final ReportService reports;

  ReportBatchResource(ReportService reports) {
    this.reports = reports;
  }

  public record ReportsBody(
      @Schema(maxItems = RequestLimits.REPORTS_MAX) List<@Nullable ItemReport> reports) {}

  public record ItemReport(
      String name,
      @JsonDeserialize(using = RevisionDeserializer.class) Long revision,
      @Nullable String failed,
      @Nullable Boolean failedStart,
      @Nullable Boolean restart,
      @Nullable Boolean overridden,
      @Nullable List<@Nullable String> restartKeys,
      @Nullable List<@Nullable String> overriddenKeys,
      @Nullable Boolean buildOnly,
      @Nullable List<@Nullable String> buildKeys,
      @Nullable List<@Nullable UnreadKey> unreadKeys) {}

  @POST
  @Operation(
      operationId = "postReports",
      summary = "Reports whether a client applied several items",
      description =
          "Each report is recorded or rejected on its own, as by a PUT of the item's report.")
  @Performs(Action.DELIVERY_REPORT_PUT)
  @Accepts(ApiHeader.CLIENT_NAME)
  public Uni<Versioned<ReportService.ReportsRecorded>> post(
      @RestPath String namespace, @MaxBytes(RequestLimits.BODY_BYTES_MAX) ReportsBody body) {
    Limits.requireAtMost("reports", body.reports.size(), RequestLimits.REPORTS_MAX, "reports");
    if (body.reports.isEmpty()) {
      throw MusterException.invalidField("reports", "must list at least one report");
    }
    List<ReportService.Report> valid = new ArrayList<>();
    for (ItemReport report : body.reports) {
      valid.add(validate(namespace, report, "reports[" + valid.size() + "]"));
    }
    return reports.reportAll(call(), namespace, ReportsResource.client(), valid);
  }

  private static ReportService.Report validate(
      String namespace, @Nullable ItemReport report, String field) {
    if (report == null || report.revision < 1) {
      throw MusterException.invalidField(field, "must have a name and a positive revision");
    }
    boolean restart = Objects.requireNonNullElse(report.restart, false);
    if (restart && report.failed != null) {
      throw MusterException.invalidField(field + ".restart", "cannot be combined with 'failed'");
    }
    boolean failedStart = Objects.requireNonNullElse(report.failedStart, false);
    if (failedStart && report.failed == null) {
      throw MusterException.invalidField(field + ".failedStart", "needs a reason in 'failed'");
    }
    boolean overridden = Objects.requireNonNullElse(report.overridden, false);
    UnusedKeys keys =
        UnusedKeys.of(report.restartKeys, report.overriddenKeys, overridden)
            .withBuild(report.buildKeys, Objects.requireNonNullElse(report.buildOnly, false))
            .withUnread(report.unreadKeys);
    if (keys.needsBuild() && !restart) {
      throw MusterException.invalidField(field + ".restart", "must be true if a key needs a build");
    }
    return new ReportService.Report(
        new ItemKey(namespace, report.name),
        report.revision,
        restart,
        report.failed,
        failedStart,
        keys);
  }
}
