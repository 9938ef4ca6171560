package dev.muster.protocol.rest.backup;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.backup.Backup;
import dev.muster.backup.BackupFormat;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.service.Action;
import dev.muster.service.backup.BackupService;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;

@Path("/api/v1/cluster/backup")
@Tag(name = "Cluster")
public class BackupResource {
  /** Further downloads wait, so that slow clients cannot occupy the shared workers. */
  private static final int CONCURRENT_DOWNLOADS_MAX = 2;

  private final BackupService backups;
  private final WorkerExecutor workers;

  BackupResource(BackupService backups, Vertx vertx) {
    this.backups = backups;
    this.workers =
        vertx.createSharedWorkerExecutor(
            "muster-backup-download", CONCURRENT_DOWNLOADS_MAX, 1, TimeUnit.HOURS);
  }

  @GET
  @Accepts(ApiHeader.MIN_REVISION)
  @Operation(operationId = "getBackup", summary = "Download a backup of the whole cluster")
  @Performs(Action.BACKUP_SAVE)
  @APIResponse(
      responseCode = "200",
      description = "The backup file",
      content =
          @Content(
              mediaType = BackupFormat.MEDIA_TYPE,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  public Uni<HttpResult> download(
      @Parameter(description = "`local` works without a quorum, but may miss acknowledged writes")
          @RestQuery
          @DefaultValue("linearizable")
          @Schema(enumeration = {"local", "linearizable"})
          String consistency) {
    return backups
        .take(call(), new ReadParams(consistency).options())
        .map(result -> HttpResult.from(result, this::withAttachment));
  }

  private HttpResult withAttachment(HttpResult head, Backup backup) {
    return head.withHeader("Cache-Control", "no-store")
        .withHeader(
            "Content-Disposition", "attachment; filename=\"muster-" + head.revision() + ".backup\"")
        .withStream(
            BackupFormat.MEDIA_TYPE, context -> BackupDownload.start(context, backup, workers));
  }
}
