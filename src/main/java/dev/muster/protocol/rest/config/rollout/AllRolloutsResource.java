package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan.Pace;
import dev.muster.config.rollout.Rollouts;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.config.rollout.RolloutsResource.RolloutLine;
import dev.muster.protocol.rest.namespace.NamespaceLists;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The rollouts of all namespaces that are under way. */
@Path("/api/v1/rollouts")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class AllRolloutsResource {
  private static final Set<String> PARAMETERS =
      Query.names(NamespaceLists.PARAMETERS, Set.of(RolloutQuery.STATE));

  private final NamespaceLists lists;

  AllRolloutsResource(NamespaceLists lists) {
    this.lists = lists;
  }

  /** A rollout, and the namespace that it is of. */
  public record NamespacedRollout(String namespace, RolloutLine rollout) {}

  /** A page of them. */
  public record AllRolloutsPage(List<NamespacedRollout> rollouts, @Nullable String next) {}

  @GET
  @Operation(
      operationId = "listAllRollouts",
      summary = "Lists the rollouts of all namespaces (supports long polling)",
      description = NamespaceLists.PAGES)
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(
      name = RolloutQuery.STATE,
      in = ParameterIn.QUERY,
      description = "Filters by state: `running`, `paused` or `halted`",
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"running", "paused", "halted"}))
  @APIResponse(
      responseCode = "200",
      description = "A page of rollouts",
      content = @Content(schema = @Schema(implementation = AllRolloutsPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, PARAMETERS);
    String state = query.text(RolloutQuery.STATE);
    Pace pace = state == null ? null : RolloutQuery.pace(state);
    return lists.<NamespacedRollout>answer(
        context,
        query,
        Rollouts.ALL,
        (namespace, name, node) -> {
          Rollout rollout = Rollouts.read(name, node);
          return rollout == null || (pace != null && rollout.plan().pace() != pace)
              ? null
              : new NamespacedRollout(namespace, RolloutLine.of(rollout));
        },
        AllRolloutsPage::new);
  }
}
