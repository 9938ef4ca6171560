package dev.muster.protocol.rest.config.transfer;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;
import static java.util.Objects.requireNonNullElse;

import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleChanges;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.config.transfer.archive.BundleFormat;
import dev.muster.config.transfer.archive.ImportOptions;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.Attribution;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.Performs.Variant;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.service.config.transfer.TransferOptions;
import dev.muster.service.config.transfer.TransferService;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.nio.charset.Charset;
import java.util.function.Function;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}")
@Tag(name = "Configuration")
public class TransferResource {
  public static final String IMPORT = "/import";
  private static final String ZIP = "application/zip";
  private static final String PREFIX_DESCRIPTION =
      "Includes only items whose names start with this prefix";

  private final TransferService transfers;

  TransferResource(TransferService transfers) {
    this.transfers = transfers;
  }

  @Accepts(ApiHeader.IF_MATCH)
  public record TransferParams(
      @Parameter(
              description =
                  "`mirror` deletes items missing from the source; `merge` (default) keeps them")
          @RestQuery
          @Schema(enumeration = {"merge", "mirror"})
          @Nullable String mode,
      @Parameter(
              description =
                  "`keep` stores files that do not parse as opaque items and skips those that"
                      + " cannot be stored; `reject` (default) fails on them")
          @RestQuery
          @Schema(enumeration = {"reject", "keep"})
          @Nullable String invalid) {
    public TransferOptions options(ChangeParams change) {
      Precondition precondition = precondition();
      if (precondition instanceof Precondition.Absent) {
        throw new MusterException(
            ErrorCode.INVALID_HEADER,
            "If-None-Match is not supported here. Send If-Match with the ETag of a dry run.");
      }
      return new TransferOptions(
          "mirror".equals(mode) ? BundleChanges.Mode.MIRROR : BundleChanges.Mode.MERGE,
          precondition instanceof Precondition.Modified expected ? expected.revision() : null,
          "keep".equals(invalid),
          change.options());
    }
  }

  public record ArchiveParams(
      @Parameter(description = "The archive format; detected by default")
          @RestQuery
          @Schema(enumeration = {"auto", "muster", "directory", "nacos", "consul", "apollo"})
          @DefaultValue("auto")
          String format,
      @Parameter(description = "The environment to import from an Apollo export") @RestQuery
          @Nullable String environment,
      @Parameter(description = "Import only this folder of the archive, with names relative to it")
          @RestQuery
          @Nullable String root,
      @Parameter(description = "The charset of text files and file names that are not valid UTF-8")
          @RestQuery
          @DefaultValue("UTF-8")
          String charset) {
    Function<byte[], Bundle> decoder() {
      var options =
          new ImportOptions(
              requireNonNullElse(environment, ""), requireNonNullElse(root, ""), parseCharset());
      return bytes ->
          BundleFormat.of(format)
              .map(known -> known.read(bytes, options))
              .orElseGet(() -> BundleFormat.detectAndRead(bytes, options));
    }

    private Charset parseCharset() {
      try {
        return Charset.forName(charset);
      } catch (IllegalArgumentException unknown) {
        throw MusterException.invalidParameter(
            "charset", "must be a charset name, such as ISO-8859-1 or GBK");
      }
    }
  }

  @GET
  @Path("/export")
  @Produces(ZIP)
  @Operation(
      operationId = "exportConfigs",
      summary = "Export items as a zip archive with a muster.json manifest",
      description = "Exports of an unchanged namespace are identical. Secrets are omitted.")
  @APIResponse(
      responseCode = "200",
      description = "The archive",
      content =
          @Content(mediaType = ZIP, schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @Statuses(422)
  public Uni<HttpResult> export(
      @RestPath String namespace,
      @Parameter(description = PREFIX_DESCRIPTION) @RestQuery @Nullable String prefix,
      @BeanParam ReadParams read) {
    return transfers
        .export(call(), namespace, requireNonNullElse(prefix, ""), read.options())
        .flatMap(result ->
            Workers.run(
                true,
                () ->
                    HttpResult.from(result, (head, zip) -> head.withBody(ZIP, Buffer.buffer(zip)))))
        .map(zip ->
            zip.withHeader(
                "Content-Disposition", "attachment; filename=\"" + namespace + ".zip\""));
  }

  @POST
  @Path(IMPORT)
  @Operation(
      operationId = "importConfigs",
      summary = "Import items from an archive",
      description =
          "Validates all entries, then publishes the changed items or opens a change request."
              + " Send a dry run's `ETag` as `If-Match` to require an unchanged namespace.")
  @Performs(
      value = Action.CONFIG_IMPORT,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @RawBody
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> importArchive(
      @RestPath String namespace,
      @Parameter(description = "The destination folder") @RestQuery @Nullable String under,
      @BeanParam ArchiveParams archive,
      @BeanParam TransferParams transfer,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    MediaTypes.rejectMultipart(Headers.single(context(), "Content-Type"));
    Function<byte[], Bundle> decoder = archive.decoder();
    Uni<Bundle> bundle =
        Bodies.bytes(context(), TransferLimits.ARCHIVE_BYTES_MAX)
            .flatMap(bytes -> Workers.offload(() -> decoder.apply(bytes)));
    return transfers.importBundle(
        attribution.call(),
        namespace,
        requireNonNullElse(under, ""),
        bundle,
        transfer.options(change));
  }

  @POST
  @Path("/copy")
  @Operation(
      operationId = "copyConfigs",
      summary = "Copy items from another namespace",
      description = "Works like an import. The `ETag` of a dry run covers both namespaces.")
  @Performs(
      value = Action.CONFIG_COPY,
      unless = @Variant(query = "dryRun", action = Action.IMPORT_OR_COPY_DRY_RUN))
  @Statuses({202, 422})
  public Uni<Versioned<Transfer>> copy(
      @RestPath String namespace,
      @Parameter(required = true, description = "The namespace to copy from") @RestQuery
          @Nullable String from,
      @Parameter(description = PREFIX_DESCRIPTION) @RestQuery @Nullable String prefix,
      @BeanParam TransferParams transfer,
      @BeanParam ChangeParams change,
      @BeanParam Attribution attribution) {
    return transfers.copy(
        attribution.call(),
        requireNonNullElse(from, ""),
        namespace,
        requireNonNullElse(prefix, ""),
        transfer.options(change));
  }
}
