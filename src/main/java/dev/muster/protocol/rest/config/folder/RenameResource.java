package dev.muster.protocol.rest.config.folder;

import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.config.ItemPath;
import dev.muster.protocol.rest.config.transfer.ChangeParams;
import dev.muster.protocol.rest.config.transfer.TransferResource.TransferParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.folder.FolderService;
import dev.muster.service.config.transfer.Transfer;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/rename")
@Tag(name = "Configuration")
public class RenameResource {
  private final FolderService folders;

  RenameResource(FolderService folders) {
    this.folders = folders;
  }

  @POST
  @Path("/{item:.+}")
  @Operation(
      operationId = "renameConfigs",
      summary = "Rename an item or a folder, or preview that",
      description =
          "Moves the item and everything below its name in one transaction, with types, metadata, secrecy, schemas and history."
              + " It rewrites the includes of those items, and overwrites nothing. Each secret also requires `reveal` permission on its old name.")
  @Performs(
      value = Action.CONFIG_RENAME,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> rename(
      @BeanParam ItemPath path,
      @Parameter(required = true, description = "The whole new name") @RestQuery
          @Nullable String to,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    if (to == null || to.isEmpty()) {
      throw MusterException.invalidParameter("to", "is required. Send the whole new name");
    }
    return folders.rename(
        attribution.call(), path.key(), to, new TransferParams(null, null).options(change));
  }
}
