package dev.muster.protocol.rest.search;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static java.util.Objects.requireNonNullElse;

import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Versioned;
import dev.muster.service.search.SearchService;
import dev.muster.service.search.SearchService.SearchPage;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/search")
@Tag(name = "Namespaces")
public class SearchResource {
  private final SearchService searches;

  SearchResource(SearchService searches) {
    this.searches = searches;
  }

  @GET
  @Operation(
      operationId = "search",
      summary = "Search item names, keys, values and instance addresses in all namespaces",
      description =
          "Covers the items and services that the caller may read, except the content of secrets."
              + " A page that reaches a scan limit is short or empty, and has a `next` cursor.")
  public Uni<Versioned<SearchPage>> search(
      @Parameter(required = true, description = "The literal text to find, ignoring case")
          @RestQuery
          @Nullable String q,
      @Parameter(description = "Searches only this namespace") @RestQuery
          @Nullable String namespace,
      @BeanParam PageParams page,
      @BeanParam ReadParams read) {
    return searches.search(
        call(), requireNonNullElse(q, ""), namespace, page.cursor(), read.options());
  }
}
