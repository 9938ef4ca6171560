package dev.muster.protocol.rest.config.effective;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.protocol.rest.binding.Performs;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.ProcessEndService;
import dev.muster.service.config.ProcessEndService.EndDeclared;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;

/** The processes of a namespace, by their clients' names. */
@Path("/api/v1/namespaces/{namespace}/processes")
@Tag(name = "Configuration")
public class ProcessesResource {
  private final ProcessEndService processes;

  ProcessesResource(ProcessEndService processes) {
    this.processes = processes;
  }

  @DELETE
  @Path("/{client}")
  @Operation(
      operationId = "endProcess",
      summary = "Declare that a client's process has ended",
      description =
          "The process counts as running again if it reads its configuration or has an instance.")
  @Performs(Action.PROCESS_END)
  public Uni<Versioned<EndDeclared>> end(@RestPath String namespace, @RestPath String client) {
    return processes.end(call(), namespace, client);
  }
}
