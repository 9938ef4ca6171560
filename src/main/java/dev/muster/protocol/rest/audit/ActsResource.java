package dev.muster.protocol.rest.audit;

import dev.muster.audit.AuditTrail;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** What takes something from others, or gives access, as all nodes remember it. */
@Path("/api/v1/audit/acts")
@Tag(name = "Cluster")
@Produces(MediaType.APPLICATION_JSON)
public class ActsResource {
  private final Reads reads;

  ActsResource(Reads reads) {
    this.reads = reads;
  }

  /** An act. */
  public record ActShown(
      String id,
      long atMillis,
      long revision,
      String action,
      String subject,
      String author,
      String message,
      String from,
      Map<String, String> facts) {
    static ActShown of(AuditTrail.Recorded recorded) {
      var act = recorded.act();
      return new ActShown(
          recorded.id(),
          recorded.atMillis(),
          recorded.revision(),
          act.action(),
          act.subject(),
          act.author(),
          act.message(),
          act.from(),
          act.facts());
    }
  }

  /** A page of them. */
  public record ActPage(List<ActShown> records, @Nullable String next) {}

  @GET
  @Operation(
      operationId = "listActs",
      summary = "Lists forced operations and access changes, newest first",
      description =
          "These audit events are replicated to all nodes, in the same revision as the change"
              + " they record.")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of audit events",
      content = @Content(schema = @Schema(implementation = ActPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    return reads
        .state(context, query)
        .map(
            state -> {
              List<AuditTrail.Recorded> found = AuditTrail.newest(state, cursor.after(), limit + 1);
              List<ActShown> page = found.stream().limit(limit).map(ActShown::of).toList();
              return HttpResult.of(200, state)
                  .withJson(new ActPage(page, cursor.next(found, limit, AuditTrail.Recorded::id)));
            });
  }
}
