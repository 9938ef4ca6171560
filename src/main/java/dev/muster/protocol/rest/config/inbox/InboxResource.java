package dev.muster.protocol.rest.config.inbox;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static java.util.Objects.requireNonNullElse;

import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Versioned;
import dev.muster.service.config.inbox.InboxService;
import dev.muster.service.config.inbox.InboxService.Inbox;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/inbox")
@Tag(name = "Change requests")
public class InboxResource {
  private final InboxService inbox;

  InboxResource(InboxService inbox) {
    this.inbox = inbox;
  }

  @GET
  @Operation(
      operationId = "getInbox",
      summary = "List the open change requests that the caller made or can review or publish",
      description =
          "Covers all namespaces. The caller must be able to read each item of a request.")
  public Uni<Versioned<Inbox>> get(
      @Parameter(description = "The caller's name, on a node without authentication") @RestQuery
          @Nullable String author,
      @BeanParam ReadParams read) {
    return inbox.get(call().attributedTo(requireNonNullElse(author, ""), ""), read.options());
  }
}
