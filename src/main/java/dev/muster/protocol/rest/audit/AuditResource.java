package dev.muster.protocol.rest.audit;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Versioned;
import dev.muster.service.audit.AuditService;
import dev.muster.service.audit.AuditService.AuditEventPage;
import dev.muster.service.audit.AuditService.AuditPage;
import dev.muster.service.audit.AuditService.CheckedJournals;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/audit")
@Tag(name = "Cluster")
public class AuditResource {
  private static final String JSON_LINES = "application/x-ndjson";

  private final AuditService audit;

  AuditResource(AuditService audit) {
    this.audit = audit;
  }

  @GET
  @Operation(
      operationId = "listAudit",
      summary = "List audit records, newest first",
      description = "Each node scans up to 32 MiB per page. Follow `next` even if a page is empty.")
  public Uni<Versioned<AuditPage>> list(
      @BeanParam AuditFilterParams filter, @BeanParam PageParams page) {
    return audit.search(call(), filter.toFilter(), page.cursor());
  }

  @GET
  @Path("/acts")
  @Operation(
      operationId = "listActs",
      summary = "List forced operations and access changes, newest first",
      description = "These events are replicated in the same revision as the change they record.")
  public Uni<Versioned<AuditEventPage>> events(
      @BeanParam PageParams page, @BeanParam ReadParams read) {
    return audit.events(call(), page.cursor(), read.options());
  }

  @GET
  @Path("/check")
  @Operation(
      operationId = "checkAudit",
      summary = "Verify that no audit records were modified, removed or reordered",
      description =
          "Each node reads its whole audit log and compares it with the cluster's checkpoint."
              + " This can take several seconds.")
  public Uni<Versioned<CheckedJournals>> check() {
    return audit.verify(call());
  }

  @GET
  @Path("/export")
  @Operation(
      operationId = "exportAudit",
      summary = "Export audit records as JSON Lines, grouped by node, oldest first",
      description =
          "Lines are returned exactly as stored, each with the SHA-256 hash of the previous line."
              + " A node that does not respond is reported in a line with its name and `silent`.")
  @APIResponse(
      responseCode = "200",
      description = "The audit records, one per line",
      content = @Content(mediaType = JSON_LINES, schema = @Schema(type = SchemaType.STRING)))
  public Uni<HttpResult> export(
      @BeanParam AuditFilterParams filter,
      @Parameter(description = "Exports only this node's records") @RestQuery
          @Nullable String node) {
    return audit
        .export(call(), filter.toFilter(), node)
        .map(reader ->
            HttpResult.of(200)
                .withHeader("Content-Disposition", "attachment; filename=\"audit.jsonl\"")
                .withStream(JSON_LINES, context -> new AuditExport(context, reader.get()).begin()));
  }
}
