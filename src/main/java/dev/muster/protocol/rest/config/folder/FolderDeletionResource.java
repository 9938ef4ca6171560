package dev.muster.protocol.rest.config.folder;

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
import org.eclipse.microprofile.openapi.annotations.tags.Tag;

@Path("/api/v1/namespaces/{namespace}/delete-folder")
@Tag(name = "Configuration")
public class FolderDeletionResource {
  private final FolderService folders;

  FolderDeletionResource(FolderService folders) {
    this.folders = folders;
  }

  @POST
  @Path("/{item:.+}")
  @Operation(
      operationId = "deleteFolder",
      summary = "Delete the items of a folder, or preview that",
      description =
          "Deletes everything below the name in one transaction. To restore the folder, roll that revision back.")
  @Performs(
      value = Action.CONFIG_DELETE,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> delete(
      @BeanParam ItemPath path,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    return folders.delete(
        attribution.call(), path.key(), new TransferParams(null, null).options(change));
  }
}
