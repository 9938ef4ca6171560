package dev.muster.protocol.rest.config.source;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.gitsource.service.SourceListing;
import dev.muster.gitsource.service.SourceListing.SourcePage;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Versioned;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;

@Path("/api/v1/sources")
@Tag(name = "Configuration")
public class AllSourcesResource {
  private final SourceListing sources;

  AllSourcesResource(SourceListing sources) {
    this.sources = sources;
  }

  @GET
  @Operation(operationId = "listAllSources", summary = "List the Git sources of all namespaces")
  public Uni<Versioned<SourcePage>> list(
      @Parameter(description = "Only sources whose last sync failed") @RestQuery boolean failed,
      @BeanParam PageParams page,
      @BeanParam ReadParams read) {
    return sources.list(call(), failed, page.cursor(), read.options());
  }
}
