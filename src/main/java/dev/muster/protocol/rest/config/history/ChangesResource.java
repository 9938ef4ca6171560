package dev.muster.protocol.rest.config.history;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static java.util.Objects.requireNonNullElse;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.CachingPageEncoder;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.history.RecentChangeService;
import dev.muster.service.config.history.RecentChangeService.ChangeFilter;
import dev.muster.service.config.history.RecentChangeService.RecentChangePage;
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

@Path("/api/v1/changes")
@Tag(name = "Configuration")
public class ChangesResource {
  private final RecentChangeService changes;
  private final CachingPageEncoder pages;

  ChangesResource(RecentChangeService changes, CachingPageEncoder pages) {
    this.changes = changes;
    this.pages = pages;
  }

  @GET
  @Operation(
      operationId = "listChanges",
      summary = "List or long-poll changes to all items, newest first",
      description = CachingPageEncoder.DESCRIPTION)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(RecentChangePage.class)
  public Uni<HttpResult> list(
      @Parameter(description = "Filters by namespace") @RestQuery @Nullable String namespace,
      @Parameter(description = "Filters by item name prefix") @RestQuery @Nullable String prefix,
      @Parameter(description = "Filters by author (exact match)") @RestQuery
          @Nullable String author,
      @Parameter(description = "Searches item names and messages (case-insensitive)")
          @RestQuery
          @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
          @Nullable String search,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    var filter = new ChangeFilter(namespace, requireNonNullElse(prefix, ""), author, search);
    return changes.list(call(), filter, page.cursor(), poll.options()).flatMap(pages::encode);
  }
}
