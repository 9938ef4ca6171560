package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.AllowParam;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.CachingPageEncoder;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.config.NumberedPageParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.PublishService;
import dev.muster.service.config.history.HistoryService;
import dev.muster.service.config.history.HistoryService.HistoryPage;
import dev.muster.service.config.history.HistoryService.ReleasePage;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/history")
@Tag(name = "Configuration")
public class HistoryResource {
  private final HistoryService history;
  private final PublishService publisher;

  HistoryResource(HistoryService history, PublishService publisher) {
    this.publisher = publisher;
    this.history = history;
  }

  @GET
  @Operation(
      operationId = "listHistories",
      summary = "List or long-poll the latest change to each item",
      description = CachingPageEncoder.DESCRIPTION)
  public Uni<Versioned<HistoryPage>> list(
      @RestPath String namespace,
      @Parameter(description = "Includes only deleted items") @RestQuery boolean deleted,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return history.list(call(), namespace, deleted, page.cursor(), poll.options());
  }

  @GET
  @Path("/{item:.+}")
  @Operation(operationId = "listReleases", summary = "List or long-poll releases, newest first")
  public Uni<Versioned<ReleasePage>> releases(
      @BeanParam ItemPath path, @BeanParam NumberedPageParams page, @BeanParam PollParams poll) {
    return history.releases(call(), path.key(), page.upperBound(), page.limit(), poll.options());
  }

  @POST
  @Path("/{item:.+}")
  @Operation(
      operationId = "rollBackConfig",
      summary = "Roll an item back to an earlier release, even if it was deleted")
  @Performs(Action.CONFIG_RESTORE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses({201, 422})
  public Uni<Versioned<ItemWritten>> rollBack(
      @BeanParam ItemPath path,
      @Parameter(required = true, description = "The release number")
          @RestQuery
          @Min(HistoryService.RELEASE_MIN)
          @Nullable Long rollback,
      @BeanParam AllowParam allow,
      @BeanParam Attribution attribution) {
    if (rollback == null) {
      throw MusterException.invalidParameter(
          "rollback", "is required. Send the release number to roll back to");
    }
    var write = new DirectWrite(path.key(), precondition(), allow.options());
    return publisher.rollBack(attribution.call(), write, rollback);
  }

  @DELETE
  @Path("/{item:.+}")
  @Operation(
      operationId = "purgeHistory",
      summary = "Permanently delete an item's earlier releases, or a deleted item's history")
  @Performs(Action.HISTORY_PURGE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  public Uni<Versioned<Deleted>> purge(
      @BeanParam ItemPath path, @BeanParam Attribution attribution) {
    return history.purge(attribution.call(), path.key(), precondition());
  }
}
