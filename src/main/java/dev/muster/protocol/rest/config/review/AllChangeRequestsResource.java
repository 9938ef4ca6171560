package dev.muster.protocol.rest.config.review;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.config.CachingPageEncoder;
import dev.muster.service.config.review.ChangeRequestQueries;
import dev.muster.service.config.review.ChangeRequestQueries.AllRequestsPage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;

@Path("/api/v1/change-requests")
@Tag(name = "Change requests")
public class AllChangeRequestsResource {
  private final ChangeRequestQueries queries;
  private final CachingPageEncoder pages;

  AllChangeRequestsResource(ChangeRequestQueries queries, CachingPageEncoder pages) {
    this.queries = queries;
    this.pages = pages;
  }

  @GET
  @Operation(
      operationId = "listAllChangeRequests",
      summary = "List or long-poll the change requests of all namespaces, oldest first in each",
      description = CachingPageEncoder.DESCRIPTION)
  @Produces(HttpResult.JSON)
  @APIResponseSchema(AllRequestsPage.class)
  public Uni<HttpResult> list(
      @Parameter(description = "Only open and scheduled requests") @RestQuery boolean open,
      @Parameter(description = "Only requests whose scheduled publication failed") @RestQuery
          boolean missed,
      @BeanParam PageParams page,
      @BeanParam PollParams poll) {
    return queries
        .listAll(call(), open, missed, page.cursor(), poll.options())
        .flatMap(pages::encode);
  }
}
