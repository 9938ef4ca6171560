package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.config.history.BakeService;
import dev.muster.service.config.history.TimelineService;
import dev.muster.service.config.history.TimelineService.TimelinePage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/changes")
@Tag(name = "Configuration")
public class TimelineResource {
  private final TimelineService timeline;
  private final BakeService bakes;

  TimelineResource(TimelineService timeline, BakeService bakes) {
    this.bakes = bakes;
    this.timeline = timeline;
  }

  @GET
  @Operation(
      operationId = "listTimeline",
      summary = "List or long-poll the changes of a namespace or an application, newest first",
      description =
          "Has the changes that have reached clients, also as a canary. To go back to one, pass its `revision` to `rollback` as `to`.")
  public Uni<Versioned<TimelinePage>> list(
      @RestPath String namespace,
      @BeanParam TimelineParams part,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return timeline.list(
        call(), namespace, part.filter(), part.diff(), page.cursor(), poll.options());
  }

  @DELETE
  @Path("/{number}/bake")
  @Operation(
      operationId = "endBake",
      summary = "End a change's bake time, so that it is not rolled back automatically")
  @Performs(Action.BAKE_END)
  public Uni<Versioned<Deleted>> endBake(
      @RestPath String namespace,
      @Parameter(description = "The revision that published the change") @RestPath long number,
      @BeanParam Attribution attribution) {
    return bakes.end(attribution.call(), namespace, number);
  }
}
