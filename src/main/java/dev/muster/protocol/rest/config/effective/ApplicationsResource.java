package dev.muster.protocol.rest.config.effective;

import dev.muster.config.Namespaces;
import dev.muster.config.effective.Applications;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.watch.Scope;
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
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

/** Lists the applications that have configuration in a namespace. */
@Path("/api/v1/namespaces/{namespace}/applications")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class ApplicationsResource {
  private final EffectiveConfigs configs;
  private final LongPolls polls;

  ApplicationsResource(EffectiveConfigs configs, LongPolls polls) {
    this.configs = configs;
    this.polls = polls;
  }

  /** The applications, sorted by name. */
  public record ApplicationList(
      List<Applications.Application> applications, boolean truncated, long revision) {}

  @GET
  @Operation(
      operationId = "listApplications",
      summary = "List applications with their profiles and items",
      description = "Applications are inferred from item names. Supports long polling.")
  @APIResponse(
      responseCode = "200",
      description = "The applications",
      content = @Content(schema = @Schema(implementation = ApplicationList.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Look.At items = new Look.At(Scope.SUBTREE, Namespaces.configs(namespace));
    return polls.answer(
        context,
        Query.of(context, Set.of(Query.CONSISTENCY)),
        items,
        state -> {
          ConfigProblems.demand(state, namespace);
          long revision = state.tree().subtreeRevision(items.path());
          return new Look.Seen(
              revision,
              true,
              () -> {
                Applications found = configs.applications(state, namespace);
                return HttpResult.of(200)
                    .withJson(new ApplicationList(found.all(), found.truncated(), revision));
              });
        });
  }
}
