package dev.muster.protocol.rest.config;

import dev.muster.config.ConfigLimits;
import dev.muster.config.ParseExecutor;
import dev.muster.config.Precondition;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Publication;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.format.Encoding;
import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.edit.SingleProperty;
import dev.muster.format.parse.Documents;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Fenced;
import dev.muster.protocol.rest.Fencing;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.config.ConfigItemResource.ItemWritten;
import dev.muster.protocol.rest.config.ConfigItemResource.Named;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.Workers;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import java.util.Locale;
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

/** One property of an item, by its dotted key. */
@Path("/api/v1/namespaces/{namespace}/properties/{item:.+}")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class PropertiesResource {
  public static final String KEY = "key";
  static final String LINE = "line";
  static final String LINE_DESCRIPTION =
      "In an item with several documents, selects the document that contains this line";
  private static final Set<String> GET_PARAMETERS = Set.of(Query.CONSISTENCY, KEY, LINE);
  private static final Set<String> WRITE_PARAMETERS =
      Set.of(KEY, LINE, ConfigProblems.AUTHOR, ConfigProblems.MESSAGE);

  private final Configs configs;
  private final Reads reads;
  private final Fencing fencing;
  private final Contents contents;
  private final PublishWarnings warnings;

  PropertiesResource(
      Configs configs, Reads reads, Fencing fencing, Contents contents, PublishWarnings warnings) {
    this.warnings = warnings;
    this.contents = contents;
    this.fencing = fencing;
    this.configs = configs;
    this.reads = reads;
  }

  /** A property as clients see it. */
  public record PropertyShown(
      String namespace,
      String name,
      String key,
      String value,
      String kind,
      int line,
      long revision) {}

  @GET
  @Operation(
      operationId = "getProperty",
      summary = "Get a property of an item",
      description = "Supports YAML, JSON, TOML, HOCON, XML and properties.")
  @Parameter(
      name = LINE,
      in = ParameterIn.QUERY,
      description = LINE_DESCRIPTION,
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "The property",
      content = @Content(schema = @Schema(implementation = PropertyShown.class)))
  public Uni<HttpResult> get(@Context RoutingContext context) {
    Named name = Named.of(context);
    Configs.path(name.namespace(), name.item());
    Query query = Query.of(context, GET_PARAMETERS);
    String key = key(query);
    int line = line(query);
    return reads
        .state(context, query)
        .flatMap(
            state -> {
              Node node = Configs.find(state, name.namespace(), name.item());
              if (node == null) {
                ConfigProblems.demand(state, name.namespace());
                throw ConfigItemResource.unknown(name).at(state);
              }
              dev.muster.config.item.Content kept = dev.muster.config.item.Content.of(node);
              return Workers.run(
                  kept.isSealed() || ParseExecutor.isLarge(kept.data().length()),
                  () ->
                      show(state, name, node, contents.of(context, state, name, kept), key, line));
            });
  }

  private static HttpResult show(
      State state,
      Named name,
      Node node,
      dev.muster.config.item.Content content,
      String key,
      int line) {
    Format format = content.format(name.item());
    if (!format.isStructured()) {
      throw new ServiceException(
              ErrorCode.UNSUPPORTED_FORMAT,
              "Item '"
                  + name.item()
                  + "' is "
                  + Configs.contentType(node)
                  + ", which has no properties.")
          .with("format", format.contentType())
          .at(state);
    }
    Property property;
    try {
      property =
          content
              .documents(name.item())
              .forKey(key, line)
              .flatMap(document -> SingleProperty.get(document, key))
              .orElse(null);
    } catch (FormatException unclear) {
      throw new ServiceException(ErrorCode.UNSUPPORTED_FORMAT, String.valueOf(unclear.getMessage()))
          .with("problems", unclear.problems())
          .at(state);
    }
    if (property == null) {
      throw new ServiceException(
              ErrorCode.UNKNOWN_PROPERTY,
              "Item '" + name.item() + "' has no property '" + key + "'.")
          .at(state);
    }
    long revision = node.stat().modifiedRevision();
    return HttpResult.of(200, state)
        .withEtag(revision)
        .withJson(
            new PropertyShown(
                name.namespace(),
                name.item(),
                property.key(),
                property.value(),
                property.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                property.line(),
                revision));
  }

  private static String key(Query query) {
    String key = query.text(KEY);
    if (key == null || key.isEmpty() || key.length() > ConfigLimits.PROPERTY_KEY_CHARS_MAX) {
      throw ServiceException.invalidParameter(
          KEY,
          "must be a dotted property key of 1 to "
              + ConfigLimits.PROPERTY_KEY_CHARS_MAX
              + " characters");
    }
    return key;
  }

  static int line(Query query) {
    return (int) query.number(LINE, Documents.NO_LINE, 1, Integer.MAX_VALUE);
  }

  private Configs fenced(RoutingContext context, Named name) {
    return contents.over(
        context, name, fencing.over(context, name.namespace(), configs, configs::over));
  }

  /** What a write names, whatever it does there. */
  private record Write(
      Named name, String key, int line, Publication publication, Precondition precondition) {
    static Write of(RoutingContext context) {
      Query query = Query.of(context, WRITE_PARAMETERS);
      Named name = Named.of(context);
      Configs.path(name.namespace(), name.item());
      return new Write(
          name,
          PropertiesResource.key(query),
          PropertiesResource.line(query),
          ConfigProblems.publication(context, query),
          ConfigProblems.precondition(context));
    }
  }

  @PUT
  @Operation(
      operationId = "putProperty",
      summary = "Set a property, preserving the rest of the file",
      description =
          "Supports properties, YAML and JSON. A missing key is added."
              + " Concurrent edits are applied in sequence.")
  @RequestBody(
      required = true,
      content =
          @Content(mediaType = MediaType.TEXT_PLAIN, schema = @Schema(type = SchemaType.STRING)))
  @Parameter(
      name = LINE,
      in = ParameterIn.QUERY,
      description = LINE_DESCRIPTION,
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "The property was set or already had this value",
      content = @Content(schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> put(@Context RoutingContext context) {
    Write write = Write.of(context);
    String type = MediaTypes.ofContent(Headers.single(context, HttpHeaders.CONTENT_TYPE));
    MediaTypes.demandUnlessDefault(MediaTypes.withoutParameters(type), MediaType.TEXT_PLAIN);
    Configs fenced = fenced(context, write.name);
    return Bodies.bytes(context, ConfigLimits.PROPERTY_VALUE_BYTES_MAX)
        .map(body -> text(type, body))
        .flatMap(
            value ->
                Uni.createFrom()
                    .completionStage(
                        () ->
                            fenced.setProperty(
                                write.name.namespace(),
                                write.name.item(),
                                write.key,
                                value,
                                write.line,
                                write.publication,
                                write.precondition)))
        .flatMap(outcome -> warnings.respond(context, outcome, write.name));
  }

  @DELETE
  @Operation(
      operationId = "deleteProperty",
      summary = "Remove a property, preserving the rest of the file",
      description = "Supports properties, YAML and JSON. List elements cannot be removed.")
  @Parameter(
      name = LINE,
      in = ParameterIn.QUERY,
      description = LINE_DESCRIPTION,
      schema = @Schema(type = SchemaType.INTEGER, minimum = "1"))
  @APIResponse(
      responseCode = "200",
      description = "The property was removed",
      content = @Content(schema = @Schema(implementation = ItemWritten.class)))
  @Fenced
  public Uni<HttpResult> delete(@Context RoutingContext context) {
    Write write = Write.of(context);
    Configs fenced = fenced(context, write.name);
    return Uni.createFrom()
        .completionStage(
            () ->
                fenced.removeProperty(
                    write.name.namespace(),
                    write.name.item(),
                    write.key,
                    write.line,
                    write.publication,
                    write.precondition))
        .flatMap(outcome -> warnings.respond(context, outcome, write.name));
  }

  private static String text(String type, byte[] body) {
    try {
      return Encoding.decode(body, Encoding.charset(type, body));
    } catch (FormatException e) {
      throw new ServiceException(ErrorCode.INVALID_CONTENT, "Invalid value. " + e.getMessage());
    }
  }
}
