package dev.muster.protocol.rest.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.audit.AllJournals;
import dev.muster.audit.Filter;
import dev.muster.audit.Place;
import dev.muster.audit.Verdict;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Who did what, from where, and what came of it: what the journals of all nodes tell. */
@Path("/api/v1/audit")
@Tag(name = "Cluster")
public class AuditResource {
  private static final String LINES = "application/x-ndjson";
  private static final String NODE = "node";
  private static final String AS_LISTED = "See `GET /audit`";
  private static final Set<String> LIST_PARAMETERS =
      Query.names(AuditQuery.PARAMETERS, Set.of(Query.LIMIT, Query.CURSOR));
  private static final Set<String> EXPORT_PARAMETERS =
      Query.names(AuditQuery.PARAMETERS, Set.of(NODE));

  private final AllJournals journals;

  AuditResource(AllJournals journals) {
    this.journals = journals;
  }

  @GET
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      operationId = "listAudit",
      summary = "Lists audit records, newest first",
      description =
          "Each node scans up to 32 MiB of records per page. Follow `next` even if a page is"
              + " empty.")
  @Parameter(
      name = "who",
      in = ParameterIn.QUERY,
      description = "The name of a token, user, certificate or single sign-on identity")
  @Parameter(
      name = "kind",
      in = ParameterIn.QUERY,
      description = "The kind of identity. A token and a user can have the same name",
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"token", "user", "certificate", "single-sign-on"}))
  @Parameter(
      name = "author",
      in = ParameterIn.QUERY,
      description = "The author given by the caller")
  @Parameter(name = "from", in = ParameterIn.QUERY, description = "The caller's address")
  @Parameter(
      name = "action",
      in = ParameterIn.QUERY,
      description = "An action such as `config.put`, or a category such as `config`")
  @Parameter(
      name = "subject",
      in = ParameterIn.QUERY,
      description = "A resource such as `namespaces/shop`, including everything under it")
  @Parameter(
      name = "outcome",
      in = ParameterIn.QUERY,
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"done", "refused", "failed", "unknown"}))
  @Parameter(
      name = AuditQuery.SINCE,
      in = ParameterIn.QUERY,
      description = "The start of the time range, for example `2027-01-31T08:00:00Z`")
  @Parameter(
      name = AuditQuery.UNTIL,
      in = ParameterIn.QUERY,
      description = "The end of the time range")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, LIST_PARAMETERS);
    Filter filter = AuditQuery.filter(query);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    Place before = place(cursor);
    return Uni.createFrom()
        .completionStage(() -> journals.newest(filter, before, limit))
        .map(page -> HttpResult.of(200).withJson(json(page, cursor)));
  }

  private static Map<String, Object> json(AllJournals.Page page, Cursor cursor) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put(
        "records",
        page.lines().stream()
            .map(line -> Json.decodeStored(line.getBytes(UTF_8)))
            .filter(Objects::nonNull)
            .toList());
    Place next = page.next();
    if (next != null) {
      body.put("next", cursor.next(next.atMillis() + "/" + next.number() + "/" + next.node()));
    }
    body.put("silentNodes", page.silent());
    return body;
  }

  private static @Nullable Place place(Cursor cursor) {
    if (cursor.after().isEmpty()) {
      return null;
    }
    String[] parts = cursor.after().split("/", 3);
    if (parts.length < 3) {
      throw Cursor.foreign();
    }
    try {
      return new Place(Long.parseLong(parts[0]), parts[2], Long.parseLong(parts[1]));
    } catch (NumberFormatException forged) {
      throw Cursor.foreign();
    }
  }

  /**
   * Whether a node's records are as they were written.
   *
   * @param first the number of the oldest that it has; 0 if it has none
   * @param fault what is wrong; absent if nothing is
   */
  public record CheckedJournal(
      String node, long first, long last, boolean intact, @Nullable String fault) {
    static CheckedJournal of(String node, Verdict verdict) {
      boolean intact = verdict.fault().isEmpty();
      return new CheckedJournal(
          node, verdict.first(), verdict.last(), intact, intact ? null : verdict.fault());
    }
  }

  /** Those of all nodes. */
  public record CheckedJournals(List<CheckedJournal> nodes, Set<String> silentNodes) {}

  @GET
  @Path("/check")
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      operationId = "checkAudit",
      summary = "Verifies that no audit records were modified, removed or reordered",
      description =
          "Each node reads its whole audit log and compares it with the cluster's checkpoint."
              + " This can take several seconds.")
  @APIResponse(
      responseCode = "200",
      description = "The result for each node",
      content = @Content(schema = @Schema(implementation = CheckedJournals.class)))
  public Uni<HttpResult> check(@Context RoutingContext context) {
    Query.of(context, Set.of());
    return Uni.createFrom()
        .completionStage(journals::check)
        .map(
            verdicts ->
                HttpResult.of(200)
                    .withJson(
                        new CheckedJournals(
                            verdicts.byNode().entrySet().stream()
                                .map(one -> CheckedJournal.of(one.getKey(), one.getValue()))
                                .toList(),
                            verdicts.silent())));
  }

  @GET
  @Path("/export")
  @Produces(LINES)
  @Operation(
      operationId = "exportAudit",
      summary = "Exports audit records as JSON Lines, grouped by node, oldest first",
      description =
          "Lines are returned exactly as stored, each with the SHA-256 hash of the previous"
              + " line. A node that does not respond is reported in a line with its name and"
              + " `silent`.")
  @Parameter(name = "who", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "kind", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "author", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "from", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "action", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "subject", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = "outcome", in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = AuditQuery.SINCE, in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = AuditQuery.UNTIL, in = ParameterIn.QUERY, description = AS_LISTED)
  @Parameter(name = NODE, in = ParameterIn.QUERY, description = "Exports only this node's records")
  @APIResponse(
      responseCode = "200",
      description = "The audit records, one per line",
      content = @Content(mediaType = LINES, schema = @Schema(type = SchemaType.STRING)))
  public Uni<HttpResult> export(@Context RoutingContext context) {
    Query query = Query.of(context, EXPORT_PARAMETERS);
    Filter filter = AuditQuery.filter(query);
    SortedSet<String> nodes = journals.nodes();
    String node = query.text(NODE);
    if (node != null && !nodes.contains(node)) {
      throw ServiceException.invalidParameter(NODE, "must be one of " + nodes);
    }
    Collection<String> wanted = node == null ? new TreeSet<>(nodes) : List.of(node);
    return Uni.createFrom()
        .item(
            HttpResult.of(200)
                .withHeader("Content-Disposition", "attachment; filename=\"audit.jsonl\"")
                .withStream(
                    LINES, routing -> new AuditExport(routing, journals, filter, wanted).begin()));
  }
}
