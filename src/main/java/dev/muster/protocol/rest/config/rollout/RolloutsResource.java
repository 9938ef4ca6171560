package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.core.State;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.selector.AddressRange;
import dev.muster.service.Cursor;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The rollouts of a namespace that are under way. */
@Path("/api/v1/namespaces/{namespace}/rollouts")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class RolloutsResource {
  private static final Set<String> PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR);

  private final LongPolls polls;

  RolloutsResource(LongPolls polls) {
    this.polls = polls;
  }

  /**
   * Who is given what, without the content.
   *
   * @param revision of the new content, as its `ETag` tells those who are given it
   * @param state `running`, `paused` or `halted`
   * @param why it does not run
   * @param steps by which it grows; absent for none
   * @param next the share that follows; absent if nothing does by itself
   * @param nextAt when that is due
   * @param failures how many clients may fail
   */
  public record RolloutLine(
      String name,
      long revision,
      String state,
      @Nullable String why,
      int percent,
      String where,
      List<String> clients,
      List<String> addresses,
      @Nullable String steps,
      @Nullable Integer next,
      @Nullable String nextAt,
      int failures,
      String author,
      String message,
      String contentType,
      int size,
      String begun,
      String modified) {
    static RolloutLine of(Rollout rollout) {
      RolloutPlan plan = rollout.plan();
      Audience audience = plan.audience();
      Integer next = rollout.next();
      return new RolloutLine(
          rollout.item(),
          rollout.revision(),
          plan.pace().text(),
          plan.why().isEmpty() ? null : plan.why(),
          audience.percent(),
          audience.where().toString(),
          List.copyOf(audience.clients()),
          audience.addresses().stream().map(AddressRange::toString).toList(),
          plan.steps().steps().isEmpty() ? null : plan.steps().toString(),
          next,
          next == null ? null : Instant.ofEpochMilli(rollout.dueMillis()).toString(),
          plan.failuresMax(),
          rollout.publication().author(),
          rollout.publication().message(),
          Configs.contentType(rollout.content()),
          rollout.content().data().length(),
          Instant.ofEpochMilli(rollout.node().stat().createdMillis()).toString(),
          Instant.ofEpochMilli(rollout.node().stat().modifiedMillis()).toString());
    }
  }

  /** A page of rollouts. */
  public record RolloutPage(
      String namespace, List<RolloutLine> rollouts, @Nullable String next, long revision) {}

  @GET
  @Operation(operationId = "listRollouts", summary = "Lists rollouts (supports long polling)")
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of rollouts",
      content = @Content(schema = @Schema(implementation = RolloutPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, PARAMETERS);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    dev.muster.core.Path path = Rollouts.of(namespace);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          ConfigProblems.demand(state, namespace);
          long revision =
              state.tree().find(path) == null
                  ? EntityTag.ABSENT
                  : state.tree().subtreeRevision(path);
          return new Look.Seen(
              revision,
              () -> HttpResult.of(200).withJson(page(state, namespace, cursor, limit, revision)));
        });
  }

  private static RolloutPage page(
      State state, String namespace, Cursor cursor, int limit, long revision) {
    Rollouts.Page page = Rollouts.page(state, namespace, cursor.after(), limit);
    List<RolloutLine> shown = page.rollouts().stream().map(RolloutLine::of).toList();
    return new RolloutPage(
        namespace,
        shown,
        page.more() ? cursor.next(shown.get(shown.size() - 1).name()) : null,
        revision);
  }
}
