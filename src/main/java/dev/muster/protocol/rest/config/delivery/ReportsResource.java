package dev.muster.protocol.rest.config.delivery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.config.delivery.UnusedKeys;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.delivery.ReportService;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Records and lists the clients' reports on whether they applied an item. */
@Path("/api/v1/namespaces/{namespace}/reports/{item:.+}")
@Tag(name = "Configuration")
public class ReportsResource {
  private final ReportService reports;

  ReportsResource(ReportService reports) {
    this.reports = reports;
  }

  @PUT
  @Operation(
      operationId = "putReport",
      summary = "Reports whether a client applied an item",
      description =
          "The `Muster-Client` header identifies the client. A later report for the same revision replaces"
              + " this one. Reports expire after a day.")
  @Performs(Action.DELIVERY_REPORT_PUT)
  @Accepts(ApiHeader.CLIENT_NAME)
  public Uni<Versioned<ReportService.ReportRecorded>> put(
      @BeanParam ItemPath path,
      @Parameter(
              required = true,
              description =
                  "The item's `ETag`, or its `revision` in the `layers` of an effective configuration")
          @RestQuery
          @Min(1)
          @Nullable Long revision,
      @Parameter(
              description =
                  "The reason the content could not be applied. Omit it to report success")
          @RestQuery
          @Nullable String failed,
      @Parameter(
              description = "The content is valid, but takes effect at the client's next restart")
          @RestQuery
          boolean restart) {
    if (restart && failed != null) {
      throw MusterException.invalidParameter("restart", "cannot be combined with 'failed'");
    }
    if (revision == null) {
      throw MusterException.invalidParameter("revision", "is required. Send the content's ETag");
    }
    return reports.report(
        call(),
        client(),
        new ReportService.Report(path.key(), revision, restart, failed, false, UnusedKeys.NONE));
  }

  /** Returns the name of the reporting client, which is required. */
  static String client() {
    String client = call().caller().clientId();
    if (client == null) {
      String header = ApiHeader.CLIENT_NAME.headerName();
      throw new MusterException(
              ErrorCode.INVALID_HEADER,
              "The " + header + " header is required to identify the client.")
          .with("header", header);
    }
    return client;
  }

  @GET
  @Operation(
      operationId = "listReports",
      summary = "Lists the delivery status of an item per client (supports long polling)",
      description =
          "Lists clients that identified themselves with `Muster-Client` in the last day, sorted by name, including disconnected ones. For the clients"
              + " currently watching the item, list its listeners.")
  public Uni<Versioned<ReportService.ReportPage>> list(
      @BeanParam ItemPath path,
      @Parameter(description = "Includes only clients that received this revision")
          @RestQuery
          @Min(1)
          @Nullable Long revision,
      @Parameter(
              description =
                  "Includes only clients that failed to apply their latest revision, or the given `revision`")
          @RestQuery
          boolean failed,
      @Parameter(description = "Includes only clients whose latest revision is out of date")
          @RestQuery
          boolean behind,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return reports.list(
        call(),
        path.key(),
        new ReportService.ReportFilter(revision, failed, behind),
        page.cursor(),
        poll.options());
  }
}
