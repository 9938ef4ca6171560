package dev.muster.protocol.rest.config.effective;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.service.Versioned;
import dev.muster.service.config.effective.EffectiveService;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

/** Lists the applications that have configuration in a namespace. */
@Path("/api/v1/namespaces/{namespace}/applications")
@Tag(name = "Configuration")
public class ApplicationsResource {
  private final EffectiveService configs;

  ApplicationsResource(EffectiveService configs) {
    this.configs = configs;
  }

  @GET
  @Operation(
      operationId = "listApplications",
      summary = "List applications with their profiles and items",
      description = "Applications are inferred from item names. Supports long polling.")
  public Uni<Versioned<EffectiveService.ApplicationList>> list(
      @RestPath String namespace, @BeanParam PollParams poll) {
    return configs.applications(call(), namespace, poll.options());
  }
}
