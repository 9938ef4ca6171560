package dev.muster.protocol.rest.config.transfer;

import dev.muster.config.Namespaces;
import dev.muster.config.item.Configs;
import dev.muster.config.transfer.Bundle;
import dev.muster.config.transfer.BundleFormat;
import dev.muster.config.transfer.ImportOptions;
import dev.muster.config.transfer.MusterArchive;
import dev.muster.config.transfer.TransferLimits;
import dev.muster.core.State;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.ConfigsResource;
import dev.muster.service.ServiceException;
import io.smallrye.mutiny.Uni;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.nio.charset.Charset;
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Many items at once: out of a namespace, into it, and from one to another. */
@Path("/api/v1/namespaces/{namespace}")
@Tag(name = "Configuration")
public class TransferResource {
  public static final String IMPORT = "/import";

  private static final String ZIP = "application/zip";
  private static final String UNDER = "under";
  private static final String FORMAT = "format";
  private static final String ENVIRONMENT = "environment";
  private static final String ROOT = "root";
  private static final String CHARSET = "charset";
  public static final String SOURCE = "from";
  private static final String AUTO = "auto";
  private static final Set<String> EXPORT_PARAMETERS =
      Set.of(Query.CONSISTENCY, ConfigsResource.PREFIX);
  private static final Set<String> COPY_PARAMETERS =
      Set.of(
          SOURCE,
          ConfigsResource.PREFIX,
          TransferRequests.MODE,
          TransferRequests.DRY_RUN,
          TransferRequests.DIFF,
          ConfigProblems.AUTHOR,
          ConfigProblems.MESSAGE);
  private static final Set<String> IMPORT_PARAMETERS =
      Set.of(
          FORMAT,
          ENVIRONMENT,
          ROOT,
          CHARSET,
          UNDER,
          TransferRequests.MODE,
          TransferRequests.DRY_RUN,
          TransferRequests.DIFF,
          ConfigProblems.AUTHOR,
          ConfigProblems.MESSAGE);

  private final TransferRequests requests;
  private final Reads reads;

  TransferResource(TransferRequests requests, Reads reads) {
    this.requests = requests;
    this.reads = reads;
  }

  // ---- out

  @GET
  @Path("/export")
  @Produces(ZIP)
  @Operation(
      operationId = "exportConfigs",
      summary = "Export items as a zip archive with a muster.json manifest",
      description = "Exports of an unchanged namespace are identical. Secrets are omitted.")
  @Parameter(name = ConfigsResource.PREFIX, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "The archive",
      content =
          @Content(mediaType = ZIP, schema = @Schema(type = SchemaType.STRING, format = "binary")))
  public Uni<HttpResult> export(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, EXPORT_PARAMETERS);
    String prefix = query.text(ConfigsResource.PREFIX, "");
    return requests.inTurn(
        () ->
            reads
                .state(context, query)
                .flatMap(
                    state -> {
                      ConfigProblems.demand(state, namespace);
                      return TransferRequests.onWorker(() -> export(state, namespace, prefix));
                    }));
  }

  private static HttpResult export(State state, String namespace, String prefix) {
    byte[] zip =
        TransferRequests.reading(
            () ->
                MusterArchive.write(
                    Bundle.of(state, namespace, prefix),
                    namespace,
                    state.tree().subtreeRevision(Namespaces.configs(namespace))));
    return HttpResult.of(200, state)
        .withHeader("Content-Disposition", "attachment; filename=\"" + namespace + ".zip\"")
        .withBody(ZIP, Buffer.buffer(zip));
  }

  // ---- in

  @POST
  @Path(IMPORT)
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      operationId = "importConfigs",
      summary = "Import items from an archive",
      description =
          "Validates all entries, then publishes each item unless it was changed concurrently."
              + " Send a dry run's `ETag` as `If-Match` to require an unchanged namespace.")
  @Parameter(
      name = FORMAT,
      in = ParameterIn.QUERY,
      description = "The archive format; detected by default",
      schema =
          @Schema(
              type = SchemaType.STRING,
              enumeration = {"auto", "muster", "directory", "nacos", "consul", "apollo"},
              defaultValue = "auto"))
  @Parameter(
      name = ENVIRONMENT,
      in = ParameterIn.QUERY,
      description = "The environment to import from an Apollo export",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = UNDER,
      in = ParameterIn.QUERY,
      description = "The destination folder",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = ROOT,
      in = ParameterIn.QUERY,
      description = "Import only this folder of the archive, with names relative to it",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = CHARSET,
      in = ParameterIn.QUERY,
      description = "The charset of text files that are not valid UTF-8",
      schema = @Schema(type = SchemaType.STRING))
  @RequestBody(
      required = true,
      content =
          @Content(
              mediaType = MediaType.WILDCARD,
              schema = @Schema(type = SchemaType.STRING, format = "binary")))
  @APIResponse(
      responseCode = "200",
      description = "The applied changes, or the planned changes of a dry run",
      content = @Content(schema = @Schema(implementation = TransferRequests.Transfer.class)))
  public Uni<HttpResult> take(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, IMPORT_PARAMETERS);
    TransferRequests.Wish wish = TransferRequests.Wish.of(context, query, namespace);
    String under = query.text(UNDER, "");
    if (!under.isEmpty()) {
      Configs.path(namespace, under); // what is no path is refused before the body is read
    }
    MediaTypes.rejectMultipart(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    ImportOptions options =
        new ImportOptions(query.text(ENVIRONMENT, ""), query.text(ROOT, ""), charset(query));
    BundleFormat format = format(query.text(FORMAT, AUTO));
    return requests.inTurn(
        () ->
            Bodies.bytes(context, TransferLimits.ARCHIVE_BYTES_MAX)
                .flatMap(body -> TransferRequests.onWorker(() -> read(body, format, options)))
                .flatMap(
                    bundle ->
                        requests.transfer(
                            wish,
                            under.isEmpty() ? "" : under + '/',
                            state -> bundle.under(under),
                            state -> TransferRequests.revision(state, namespace))));
  }

  private static Bundle read(byte[] body, @Nullable BundleFormat format, ImportOptions options) {
    return TransferRequests.reading(
        () -> format == null ? BundleFormat.readAny(body, options) : format.read(body, options));
  }

  private static Charset charset(Query query) {
    try {
      return Charset.forName(query.text(CHARSET, "UTF-8"));
    } catch (IllegalArgumentException unknown) {
      throw ServiceException.invalidParameter(
          CHARSET, "must be a charset name, such as ISO-8859-1 or GBK");
    }
  }

  private static @Nullable BundleFormat format(String text) {
    return text.equals(AUTO)
        ? null
        : BundleFormat.of(text)
            .orElseThrow(
                () ->
                    ServiceException.invalidParameter(
                        FORMAT, "must be auto, muster, directory, nacos, consul or apollo"));
  }

  // ---- from one to another

  @POST
  @Path("/copy")
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      operationId = "copyConfigs",
      summary = "Copy items from another namespace",
      description = "Works like an import. The `ETag` of a dry run covers both namespaces.")
  @Parameter(
      name = SOURCE,
      in = ParameterIn.QUERY,
      required = true,
      description = "The namespace to copy from",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(name = ConfigsResource.PREFIX, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "The applied changes, or the planned changes of a dry run",
      content = @Content(schema = @Schema(implementation = TransferRequests.Transfer.class)))
  public Uni<HttpResult> copy(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, COPY_PARAMETERS);
    TransferRequests.Wish wish = TransferRequests.Wish.of(context, query, namespace);
    String source = query.text(SOURCE, "");
    if (!Namespaces.isName(source)) {
      throw ServiceException.invalidParameter(SOURCE, "must be the name of the source namespace");
    }
    if (source.equals(namespace)) {
      throw ServiceException.invalidParameter(SOURCE, "must differ from the destination namespace");
    }
    String prefix = query.text(ConfigsResource.PREFIX, "");
    return requests.inTurn(
        () ->
            requests.transfer(
                wish,
                prefix,
                state -> {
                  ConfigProblems.demand(state, source);
                  return Bundle.of(state, source, prefix);
                },
                state ->
                    Math.max(
                        TransferRequests.revision(state, namespace),
                        TransferRequests.revision(state, source))));
  }
}
