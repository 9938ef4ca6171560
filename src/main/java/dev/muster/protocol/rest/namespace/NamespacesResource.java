package dev.muster.protocol.rest.namespace;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.access.Address;
import dev.muster.access.Roles;
import dev.muster.config.ConfigLimits;
import dev.muster.config.Namespaces;
import dev.muster.config.Outcome;
import dev.muster.config.Quota;
import dev.muster.config.history.Retention;
import dev.muster.config.item.Configs;
import dev.muster.config.review.ChangeRule;
import dev.muster.core.Limits;
import dev.muster.core.Node;
import dev.muster.core.Stat;
import dev.muster.core.State;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.ProblemDetails;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.AccessRules;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Namespaces: each holds configuration items and services of its own. */
@Path("/api/v1/namespaces")
@Produces(MediaType.APPLICATION_JSON)
@Tag(name = "Namespaces")
public class NamespacesResource {
  private static final String COUNTS = "counts";
  private static final Set<String> LIST_PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR, COUNTS);
  private static final Look.At ALL = new Look.At(Scope.SUBTREE, Namespaces.ALL);

  private final Namespaces namespaces;
  private final LongPolls polls;
  private final Reads reads;
  private final Authenticator admission;

  NamespacesResource(Namespaces namespaces, LongPolls polls, Reads reads, Authenticator admission) {
    this.admission = admission;
    this.reads = reads;
    this.namespaces = namespaces;
    this.polls = polls;
  }

  /** What a client writes about a namespace. */
  public record NamespaceBody(
      @Nullable String description,
      @Nullable HistoryBody history,
      @Nullable Long instancesMax,
      @Nullable Long itemsMax,
      @Nullable Long bytesMax,
      @Nullable Integer approvals,
      @Nullable List<@Nullable Freeze> freezes,
      @Nullable Boolean appNamedLayers) {
    Namespaces.Wish wish() {
      return new Namespaces.Wish(
          description,
          history == null ? Retention.Wish.NONE : history.wish(),
          instancesMax,
          new Quota.Wish(itemsMax, bytesMax),
          new ChangeRule.Wish(
              approvals, freezes == null ? null : freezes.stream().map(Freeze::read).toList()),
          appNamedLayers);
    }
  }

  /** A window in which no item changes. */
  public record Freeze(@Nullable String from, @Nullable String until, @Nullable String reason) {
    static Freeze of(ChangeRule.Freeze freeze) {
      return new Freeze(
          Instant.ofEpochMilli(freeze.fromMillis()).toString(),
          Instant.ofEpochMilli(freeze.untilMillis()).toString(),
          freeze.reason());
    }

    private static ChangeRule.Freeze read(@Nullable Freeze freeze) {
      if (freeze == null || freeze.reason == null) {
        throw new ServiceException(
                ErrorCode.MISSING_FIELD, "A freeze requires 'from', 'until' and 'reason'.")
            .with("field", "freezes");
      }
      return new ChangeRule.Freeze(millis(freeze.from), millis(freeze.until), freeze.reason);
    }

    private static long millis(@Nullable String time) {
      try {
        return OffsetDateTime.parse(time == null ? "" : time).toInstant().toEpochMilli();
      } catch (DateTimeException | ArithmeticException malformed) {
        throw new ServiceException(
                ErrorCode.INVALID_FIELD,
                "A freeze's 'from' and 'until' must be timestamps, such as 2027-01-31T06:00:00Z.")
            .with("field", "freezes");
      }
    }
  }

  /** How much history it shall keep; what is absent stays as it is. */
  public record HistoryBody(
      @Nullable Integer releasesMax, @Nullable JsonNode days, @Nullable Integer deletedDays) {

    Retention.Wish wish() {
      return new Retention.Wish(releasesMax, wishedDays(), deletedDays);
    }

    private @Nullable Integer wishedDays() {
      if (days == null) {
        return null;
      }
      if (days.isNull()) {
        return 0;
      }
      if (!days.isIntegralNumber()) {
        throw new ServiceException(
                ErrorCode.INVALID_FIELD, "The field 'history.days' must be an integer or null.")
            .with("field", "history.days");
      }
      long number = days.canConvertToLong() ? days.longValue() : Long.MAX_VALUE;
      Limits.between("history.days", number, 1, ConfigLimits.HISTORY_DAYS_MAX, "days");
      return (int) number;
    }
  }

  /**
   * How much history it keeps.
   *
   * @param days null for ever
   */
  public record History(
      int releasesMax,
      @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable Integer days,
      int deletedDays) {
    static History of(Retention retention) {
      return new History(
          retention.releasesMax(),
          retention.days() == 0 ? null : retention.days(),
          retention.deletedDays());
    }
  }

  /**
   * A namespace as clients see it.
   *
   * @param approvals that what changes its items needs; 0 if it is published without any
   * @param items how many it has, only where that was asked for; so are services
   * @param bytes what counts against {@code bytesMax}, only where that was asked for
   */
  public record Namespace(
      String name,
      String description,
      long revision,
      String created,
      String modified,
      History history,
      long instancesMax,
      long itemsMax,
      long bytesMax,
      int approvals,
      List<Freeze> freezes,
      boolean appNamedLayers,
      @Nullable Integer items,
      @Nullable Integer services,
      @Nullable Long bytes) {
    static Namespace of(String name, Node node) {
      Quota quota = Quota.of(node);
      ChangeRule rule = ChangeRule.of(node);
      return new Namespace(
          name,
          Namespaces.description(node),
          node.stat().modifiedRevision(),
          Instant.ofEpochMilli(node.stat().createdMillis()).toString(),
          Instant.ofEpochMilli(node.stat().modifiedMillis()).toString(),
          History.of(Retention.of(node)),
          Namespaces.instancesMax(node),
          quota.itemsMax(),
          quota.bytesMax(),
          rule.approvals(),
          rule.freezes().stream().map(Freeze::of).toList(),
          Namespaces.hasAppNamedLayers(node),
          null,
          null,
          null);
    }

    Namespace with(int itemsCounted, int servicesCounted, long bytesCounted) {
      return new Namespace(
          name,
          description,
          revision,
          created,
          modified,
          history,
          instancesMax,
          itemsMax,
          bytesMax,
          approvals,
          freezes,
          appNamedLayers,
          itemsCounted,
          servicesCounted,
          bytesCounted);
    }
  }

  /** A page of namespaces. */
  public record NamespacePage(List<Namespace> namespaces, @Nullable String next, long revision) {}

  /** What became of a write. */
  public record NamespaceWritten(String name, long revision, String result) {}

  @GET
  @Operation(operationId = "listNamespaces", summary = "List namespaces")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(
      name = COUNTS,
      in = ParameterIn.QUERY,
      description =
          "Includes item and service counts. The response has no ETag and cannot be long-polled",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "A page of namespaces, sorted by name",
      content = @Content(schema = @Schema(implementation = NamespacePage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, LIST_PARAMETERS);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    if (query.flag(COUNTS)) {
      return reads
          .state(context, query)
          .flatMap(
              state ->
                  Workers.run(
                      true,
                      () ->
                          HttpResult.of(200, state)
                              .withJson(counted(context, state, cursor, limit))));
    }
    return polls.answer(
        context,
        query,
        ALL,
        state ->
            new Look.Seen(
                Math.max(state.tree().subtreeRevision(Namespaces.ALL), rolesRevision(state)),
                () -> HttpResult.of(200).withJson(page(context, state, cursor, limit))));
  }

  /** What somebody sees depends on their roles. */
  private static long rolesRevision(State state) {
    Node roles = state.tree().find(Roles.PATH);
    return roles == null ? 0 : roles.stat().subtreeRevision();
  }

  private NamespacePage counted(RoutingContext context, State state, Cursor cursor, int limit) {
    NamespacePage page = page(context, state, cursor, limit);
    List<Namespace> counted =
        page.namespaces().stream().map(namespace -> counted(state, namespace)).toList();
    return new NamespacePage(counted, page.next(), page.revision());
  }

  private Namespace counted(State state, Namespace namespace) {
    Node configs = state.tree().find(Namespaces.configs(namespace.name()));
    Node services = state.tree().find(Namespaces.services(namespace.name()));
    return namespace.with(
        configs == null ? 0 : Configs.count(configs),
        services == null ? 0 : services.children().size(),
        Quota.bytes(state, namespace.name()));
  }

  /** Those that the client may do something in. */
  private NamespacePage page(RoutingContext context, State state, Cursor cursor, int limit) {
    Namespaces.Page page =
        Namespaces.page(
            state,
            cursor.after(),
            limit,
            name -> admission.reaches(context, state, Address.of(AccessRules.NAMESPACES, name)));
    List<Namespace> shown =
        page.namespaces().stream()
            .map(entry -> Namespace.of(entry.getKey(), entry.getValue()))
            .toList();
    return new NamespacePage(
        shown,
        page.more() ? cursor.next(shown.get(shown.size() - 1).name()) : null,
        state.tree().subtreeRevision(Namespaces.ALL));
  }

  @GET
  @Path("/{namespace}")
  @Operation(operationId = "getNamespace", summary = "Get a namespace")
  @Parameter(
      name = COUNTS,
      in = ParameterIn.QUERY,
      description = "Includes usage counts. The response has no ETag and cannot be long-polled",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(
      responseCode = "200",
      description = "The namespace",
      content = @Content(schema = @Schema(implementation = Namespace.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, COUNTS));
    String name = ConfigProblems.namespace(RequestPath.of(context));
    if (query.flag(COUNTS)) {
      return reads
          .state(context, query)
          .flatMap(state -> Workers.run(true, () -> counted(state, name)));
    }
    return polls.answer(
        context,
        query,
        new Look.At(Scope.NODE, Namespaces.path(name)),
        state -> {
          Node node = Namespaces.find(state, name);
          return node == null
              ? new Look.Seen(
                  EntityTag.ABSENT,
                  () -> ProblemDetails.result(ConfigProblems.unknownNamespace(name)))
              : new Look.Seen(
                  node.stat().modifiedRevision(),
                  () -> HttpResult.of(200).withJson(Namespace.of(name, node)));
        });
  }

  private HttpResult counted(State state, String name) {
    Node node = Namespaces.find(state, name);
    if (node == null) {
      throw ConfigProblems.unknownNamespace(name).at(state);
    }
    return HttpResult.of(200, state).withJson(counted(state, Namespace.of(name, node)));
  }

  @PUT
  @Path("/{namespace}")
  @Operation(operationId = "putNamespace", summary = "Create a namespace or update its settings")
  @RequestBody(
      required = false,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = NamespaceBody.class)))
  @APIResponse(
      responseCode = "200",
      description = "The namespace was updated or is unchanged",
      content = @Content(schema = @Schema(implementation = NamespaceWritten.class)))
  @APIResponse(
      responseCode = "201",
      description = "The namespace was created",
      content = @Content(schema = @Schema(implementation = NamespaceWritten.class)))
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Query.of(context, Set.of());
    String name = ConfigProblems.namespace(RequestPath.of(context));
    var precondition = ConfigProblems.precondition(context);
    return Bodies.optionalJson(context, NamespaceBody.class)
        .flatMap(
            body -> {
              Namespaces.Wish wish = body == null ? Namespaces.Wish.describedAs("") : body.wish();
              auditSettings(context, name, wish);
              return Uni.createFrom()
                  .completionStage(() -> namespaces.put(name, wish, precondition));
            })
        .map(outcome -> written(outcome, name));
  }

  /** Whoever asks who has turned a review off finds it in the audit trail. */
  private static void auditSettings(RoutingContext context, String name, Namespaces.Wish wish) {
    ChangeRule.Wish rule = wish.rule();
    Map<String, String> facts = new TreeMap<>();
    if (wish.appNamedLayers() != null) {
      facts.put("appNamedLayers", wish.appNamedLayers().toString());
    }
    if (rule.approvals() != null) {
      facts.put("approvals", rule.approvals().toString());
    }
    if (rule.freezes() != null) {
      facts.put(
          "freezes",
          rule.freezes().stream()
              .map(Freeze::of)
              .map(freeze -> freeze.from + "/" + freeze.until)
              .collect(Collectors.joining(" ")));
    }
    if (!facts.isEmpty()) {
      var unused = Acts.of(context, "namespace.put", "namespaces/" + name, "", "", facts);
    }
  }

  private static HttpResult written(Outcome outcome, String name) {
    if (outcome instanceof Outcome.Refused refused) {
      throw ConfigProblems.of(refused);
    }
    Outcome.Written written = (Outcome.Written) outcome;
    Stat stat = written.stat();
    return HttpResult.of(ConfigProblems.status(written))
        .withRevision(written.revision())
        .withEtag(stat.modifiedRevision())
        .withJson(
            new NamespaceWritten(name, stat.modifiedRevision(), ConfigProblems.result(written)));
  }

  @DELETE
  @Path("/{namespace}")
  @Operation(operationId = "deleteNamespace", summary = "Delete a namespace")
  @Parameter(
      name = "force",
      in = ParameterIn.QUERY,
      description =
          "Also deletes its contents, in one revision. Otherwise the namespace must be empty",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @APIResponse(responseCode = "200", description = "The namespace was deleted")
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Query query = Query.of(context, Set.of("force"));
    String name = ConfigProblems.namespace(RequestPath.of(context));
    boolean force = query.flag("force");
    var precondition = ConfigProblems.precondition(context);
    return Uni.createFrom()
        .completionStage(() -> namespaces.delete(name, force, precondition))
        .map(outcome -> ConfigProblems.deleted(outcome, name));
  }
}
