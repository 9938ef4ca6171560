package dev.muster.protocol.rest.config.rollout;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.CachingPageEncoder;
import dev.muster.service.config.rollout.RolloutService;
import dev.muster.service.config.rollout.RolloutService.AllRolloutsPage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/rollouts")
@Tag(name = "Configuration")
public class AllRolloutsResource {
  private final RolloutService rollouts;
  private final CachingPageEncoder pages;

  AllRolloutsResource(RolloutService rollouts, CachingPageEncoder pages) {
    this.rollouts = rollouts;
    this.pages = pages;
  }

  @GET
  @Operation(
      operationId = "listAllRollouts",
      summary = "List or long-poll the rollouts of all namespaces",
      description = CachingPageEncoder.DESCRIPTION)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(AllRolloutsPage.class)
  public Uni<HttpResult> list(
      @Parameter(description = "Filters by state")
          @RestQuery
          @Schema(enumeration = {"running", "paused", "halted"})
          @Nullable String state,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return rollouts
        .listAll(call(), RolloutParams.parseStatus(state), page.cursor(), poll.options())
        .flatMap(pages::encode);
  }
}
