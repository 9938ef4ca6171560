package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;
import static dev.muster.protocol.rest.binding.CurrentRequest.precondition;

import dev.muster.config.ConfigLimits;
import dev.muster.config.schema.Schemas;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.schema.SchemaService;
import dev.muster.service.config.schema.SchemaService.SchemaDocument;
import dev.muster.service.config.schema.SchemaService.SchemaPage;
import dev.muster.service.config.schema.SchemaService.SchemaWritten;
import dev.muster.store.core.Bytes;
import dev.muster.store.replicated.write.Precondition;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

@Path("/api/v1/namespaces/{namespace}/schemas")
@Tag(name = "Configuration")
public class SchemaResource {
  private static final String SCHEMA_JSON = "application/schema+json";

  private final SchemaService schemas;

  SchemaResource(SchemaService schemas) {
    this.schemas = schemas;
  }

  public record SchemaPath(@RestPath String namespace, @RestPath String target) {
    ItemKey key() {
      return new ItemKey(namespace, target);
    }
  }

  @GET
  @Operation(operationId = "listSchemas", summary = "List or long-poll schemas")
  public Uni<Versioned<SchemaPage>> list(
      @RestPath String namespace, @BeanParam PageParams page, @BeanParam PollParams poll) {
    return schemas.list(call(), namespace, page.cursor(), poll.options());
  }

  @GET
  @Path("/{target:.+}")
  @Operation(operationId = "getSchema", summary = "Get or long-poll a schema")
  @APIResponse(
      responseCode = "200",
      description = "The stored schema, with its scope in `Muster-Schema-Scope`",
      content = @Content(mediaType = SCHEMA_JSON, schema = @Schema(type = SchemaType.OBJECT)))
  public Uni<HttpResult> get(@BeanParam SchemaPath path, @BeanParam PollParams poll) {
    return schemas
        .get(call(), path.key(), poll.options())
        .map(result -> HttpResult.from(result, SchemaResource::encode));
  }

  @PUT
  @Path("/{target:.+}")
  @Operation(
      operationId = "putSchema",
      summary = "Set the schema of an item or folder",
      description =
          "Fails with 409 `items-violate-schema` if existing items violate it, unless"
              + " `existing=allow`: then they must satisfy it when they are published next.")
  @RequestBody(
      required = true,
      content = @Content(mediaType = SCHEMA_JSON, schema = @Schema(type = SchemaType.OBJECT)))
  @Performs(Action.SCHEMA_PUT)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT})
  @Statuses({201, 422})
  public Uni<Versioned<SchemaWritten>> put(
      @BeanParam SchemaPath path,
      @Parameter(
              description = "`item` (default): the named item; `prefix`: all items in the folder")
          @RestQuery
          @Schema(enumeration = {"item", "prefix"})
          @Nullable String scope,
      @Parameter(
              description = "`check` (default) or `allow`: whether existing items may violate it")
          @RestQuery
          @Schema(enumeration = {"check", "allow"})
          @Nullable String existing) {
    Call call = call();
    ItemKey key = path.key();
    Precondition precondition = precondition();
    var schemaScope = "prefix".equals(scope) ? Schemas.Scope.PREFIX : Schemas.Scope.ITEM;
    MediaTypes.requireUnlessDefault(
        Headers.single(context(), "Content-Type"), SCHEMA_JSON, HttpResult.JSON);
    return Bodies.bytes(context(), ConfigLimits.SCHEMA_BYTES_MAX)
        .map(json -> new SchemaDocument(schemaScope, Bytes.wrap(json)))
        .flatMap(schema -> schemas.put(call, key, schema, "allow".equals(existing), precondition));
  }

  @DELETE
  @Path("/{target:.+}")
  @Operation(operationId = "deleteSchema", summary = "Delete a schema")
  @Performs(Action.SCHEMA_DELETE)
  @Accepts({ApiHeader.FENCE, ApiHeader.IF_MATCH})
  public Uni<Versioned<Deleted>> delete(@BeanParam SchemaPath path) {
    return schemas.delete(call(), path.key(), precondition());
  }

  private static HttpResult encode(HttpResult head, SchemaDocument schema) {
    return head.withHeader("Muster-Schema-Scope", schema.scope().text())
        .withContent(SCHEMA_JSON, schema.json());
  }
}
