package dev.muster.protocol.rest.backup;

import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.config.transfer.TransferLimits;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.config.transfer.ChangeParams;
import dev.muster.protocol.rest.config.transfer.TransferResource.TransferParams;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.backup.NamespaceRestoreService;
import dev.muster.service.config.transfer.Transfer;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/restore")
@Tag(name = "Configuration")
public class NamespaceRestoreResource {
  private final NamespaceRestoreService restores;

  NamespaceRestoreResource(NamespaceRestoreService restores) {
    this.restores = restores;
  }

  @POST
  @Operation(
      operationId = "restoreNamespace",
      summary = "Restore a namespace from a backup",
      description =
          "Works like an import, and includes secrets. `warnings` lists the changes to schemas and settings.")
  @Performs(Action.NAMESPACE_RESTORE)
  @RawBody
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> restore(
      @RestPath String namespace,
      @Parameter(
              description = "Restores only the items with this prefix, and no schemas or settings")
          @RestQuery
          @Nullable String prefix,
      @BeanParam TransferParams transfer,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    return restores.restore(
        attribution.call(),
        namespace,
        Objects.requireNonNullElse(prefix, ""),
        Bodies.bytes(context(), TransferLimits.ARCHIVE_BYTES_MAX),
        transfer.options(change));
  }
}
