package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.config.ConfigLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.FormatException;
import dev.muster.format.TextEncoding;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.DirectWriteParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.PublishService;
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
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Reads, sets and removes one property of an item, by its dotted key. */
@Path("/api/v1/namespaces/{namespace}/properties/{item:.+}")
@Tag(name = "Configuration")
public class PropertiesResource {
  private final ConfigService configs;
  private final PublishService publisher;

  PropertiesResource(ConfigService configs, PublishService publisher) {
    this.configs = configs;
    this.publisher = publisher;
  }

  public record KeyParam(
      @Parameter(
              required = true,
              description = "The property key, for example `db.url` or `hosts[0]`")
          @RestQuery
          @Nullable String key) {
    String name() {
      if (key == null || key.isEmpty() || key.length() > ConfigLimits.PROPERTY_KEY_CHARS_MAX) {
        throw MusterException.invalidParameter(
            "key",
            "must be a dotted property key of 1 to "
                + ConfigLimits.PROPERTY_KEY_CHARS_MAX
                + " characters");
      }
      return key;
    }
  }

  @GET
  @Operation(
      operationId = "getProperty",
      summary = "Get a property of an item",
      description = "Supports YAML, JSON, TOML, HOCON, XML and properties.")
  @Statuses(422)
  public Uni<Versioned<ConfigService.ItemProperty>> get(
      @BeanParam ItemPath path,
      @BeanParam KeyParam property,
      @BeanParam DocumentParam document,
      @Parameter(description = "`true` masks a secret's value, and is audited as `secret.inspect`")
          @RestQuery
          boolean masked,
      @BeanParam ReadParams read) {
    return configs.property(
        call(), path.key(), property.name(), document.forRead(), masked, read.options());
  }

  @PUT
  @Operation(
      operationId = "putProperty",
      summary = "Set a property, preserving the rest of the file",
      description =
          "Supports properties, YAML and JSON. A missing key is added."
              + " Concurrent edits are applied in sequence.")
  @Performs(Action.PROPERTY_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  @RequestBody(
      required = true,
      content = @Content(mediaType = "text/plain", schema = @Schema(type = SchemaType.STRING)))
  @Statuses(422)
  public Uni<Versioned<ItemWritten>> put(
      @BeanParam ItemPath path,
      @BeanParam KeyParam property,
      @BeanParam DocumentParam document,
      @BeanParam DirectWriteParams publication) {
    Call call = publication.call();
    DirectWrite write = publication.of(path.key());
    String name = property.name();
    DocumentChoice choice = document.forWrite(write.precondition());
    String type = MediaTypes.ofContent(ConfigHttp.contentType());
    MediaTypes.requireUnlessDefault(MediaTypes.withoutParameters(type), "text/plain");
    return Bodies.bytes(context(), ConfigLimits.PROPERTY_VALUE_BYTES_MAX)
        .flatMap(body -> publisher.setProperty(call, write, name, text(type, body), choice));
  }

  @DELETE
  @Operation(
      operationId = "deleteProperty",
      summary = "Remove a property, preserving the rest of the file",
      description = "Supports properties, YAML and JSON. List elements cannot be removed.")
  @Performs(Action.PROPERTY_DELETE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  @Statuses(422)
  public Uni<Versioned<ItemWritten>> delete(
      @BeanParam ItemPath path,
      @BeanParam KeyParam property,
      @BeanParam DocumentParam document,
      @BeanParam DirectWriteParams publication) {
    DirectWrite write = publication.of(path.key());
    return publisher.removeProperty(
        publication.call(), write, property.name(), document.forWrite(write.precondition()));
  }

  private static String text(String type, byte[] body) {
    try {
      return TextEncoding.decode(body, TextEncoding.charset(type, body));
    } catch (FormatException e) {
      throw new MusterException(ErrorCode.INVALID_CONTENT, "Invalid value. " + e.getMessage());
    }
  }
}
