package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.history.TimelineService;
import dev.muster.service.config.history.TimelineService.TimelineEventPage;
import dev.muster.service.timeline.UndoService;
import dev.muster.service.timeline.UndoService.EntryUndone;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

@Path("/api/v1/namespaces/{namespace}/timeline")
@Tag(name = "Configuration")
public class TimelineEntriesResource {
  private final TimelineService timeline;
  private final UndoService undos;

  TimelineEntriesResource(TimelineService timeline, UndoService undos) {
    this.timeline = timeline;
    this.undos = undos;
  }

  @GET
  @Operation(
      operationId = "listTimelineEntries",
      summary = "List the changes, deployments, outages and operators' actions, newest first",
      description =
          "An application's timeline also has the entries of the services that its processes watch, apart from their deployments.")
  public Uni<Versioned<TimelineEventPage>> list(
      @RestPath String namespace,
      @BeanParam TimelineParams part,
      @BeanParam PageParams page,
      @BeanParam ReadParams read) {
    return timeline.listAll(
        call(), namespace, part.filter(), part.diff(), page.cursor(), read.options());
  }

  @POST
  @Path("/{number}/undo")
  @Operation(
      operationId = "undoTimelineEntry",
      summary = "Undo a change of weights, settings or rules for reviews, a drain or a maintenance",
      description =
          "Requires the permission of the same write without an undo. Fails unless things are still as the entry has left them."
              + " To undo a change of items, pass its revision to `rollback`.")
  @Performs(Action.TIMELINE_UNDO)
  @Statuses(412)
  public Uni<Versioned<EntryUndone>> undo(
      @RestPath String namespace,
      @Parameter(description = "The entry's revision") @RestPath long number,
      @BeanParam Attribution attribution) {
    return undos.undo(attribution.call(), namespace, number);
  }
}
