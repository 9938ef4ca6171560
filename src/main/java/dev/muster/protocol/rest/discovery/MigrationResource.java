package dev.muster.protocol.rest.discovery;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.bridge.migration.Migration;
import dev.muster.bridge.migration.MigrationService;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.discovery.ServiceSet.ServiceFilter;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/migration")
@Tag(name = "Services")
public class MigrationResource {
  private final MigrationService migration;

  MigrationResource(MigrationService migration) {
    this.migration = migration;
  }

  @GET
  @Operation(
      operationId = "getMigration",
      summary = "Show which instances and consumers of each service have moved to Muster",
      description = "Instances on another registry are known only if a bridge imports them.")
  public Uni<Versioned<Migration>> get(
      @RestPath String namespace,
      @Parameter(description = "Searches service names (case-insensitive)")
          @RestQuery
          @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
          @Nullable String search,
      @BeanParam PageParams page,
      @BeanParam ReadParams read) {
    var filter = new ServiceFilter(false, search);
    return migration.report(call(), namespace, filter, page.cursor(), read.options());
  }
}
