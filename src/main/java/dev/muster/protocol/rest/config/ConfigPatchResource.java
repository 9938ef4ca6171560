package dev.muster.protocol.rest.config;

import dev.muster.config.Precondition;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.core.Limits;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.config.ConfigItemResource.ItemWritten;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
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

/** Changes of a part of an item's content. */
@Path("/api/v1/namespaces/{namespace}/configs/{item:.+}")
@Tag(name = "Configuration")
public class ConfigPatchResource {
  static final String MERGE_PATCH = "application/merge-patch+json";
  private static final Set<String> PARAMETERS =
      Set.of(PropertiesResource.LINE, ConfigProblems.AUTHOR, ConfigProblems.MESSAGE);

  private final Configs configs;
  private final Fencing fencing;
  private final Contents contents;
  private final PublishWarnings warnings;

  ConfigPatchResource(
      Configs configs, Fencing fencing, Contents contents, PublishWarnings warnings) {
    this.warnings = warnings;
    this.contents = contents;
    this.fencing = fencing;
    this.configs = configs;
  }

  @PATCH
  @Operation(
      operationId = "patchConfig",
      summary = "Patch a JSON or YAML item",
      description =
          "Applies a JSON merge patch (RFC 7396). Concurrent patches are applied in sequence."
              + " `inPlace` reports whether comments and formatting were preserved.")
  @RequestBody(
      required = true,
      content = @Content(mediaType = MERGE_PATCH, schema = @Schema(type = SchemaType.OBJECT)))
  @Parameter(
      name = PropertiesResource.LINE,
      in = ParameterIn.QUERY,
      description = PropertiesResource.LINE_DESCRIPTION,
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "The item was patched or is unchanged",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> patch(@Context RoutingContext context) {
    Query query = Query.of(context, PARAMETERS);
    int line = PropertiesResource.line(query);
    Publication publication = ConfigProblems.publication(context, query);
    Named name = Named.of(context);
    Configs.path(name.namespace(), name.item());
    Precondition precondition = ConfigProblems.precondition(context);
    Configs fenced =
        contents.over(
            context, name, fencing.over(context, name.namespace(), configs, configs::over));
    MediaTypes.demand(
        Headers.single(context, HttpHeaders.CONTENT_TYPE), "Accept-Patch", MERGE_PATCH);
    return Bodies.bytes(context, Limits.NODE_DATA_BYTES_MAX)
        .flatMap(
            patch ->
                Uni.createFrom()
                    .completionStage(
                        () ->
                            fenced.patch(
                                name.namespace(),
                                name.item(),
                                patch,
                                line,
                                publication,
                                precondition)))
        .flatMap(outcome -> warnings.respond(context, outcome, name, true));
  }
}
