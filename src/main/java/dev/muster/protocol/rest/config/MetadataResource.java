package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.config.ConfigLimits;
import dev.muster.config.item.MetadataChange;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.DirectWriteParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.service.Action;
import dev.muster.service.Versioned;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.PublishService;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** Reads and updates an item's owner, description and labels. */
@Path("/api/v1/namespaces/{namespace}/metadata/{item:.+}")
@Tag(name = "Configuration")
public class MetadataResource {
  private final ConfigService configs;
  private final PublishService publisher;

  MetadataResource(ConfigService configs, PublishService publisher) {
    this.configs = configs;
    this.publisher = publisher;
  }

  /** The metadata to change. An omitted field keeps its value, and an empty one is cleared. */
  public record MetadataBody(
      @Schema(maxLength = ConfigLimits.OWNER_BYTES_MAX) @Nullable String owner,
      @Schema(maxLength = ConfigLimits.DESCRIPTION_BYTES_MAX) @Nullable String description,
      @Schema(maxProperties = ConfigLimits.LABELS_MAX)
          @Nullable Map<String, @Nullable String> labels) {

    MetadataChange metadata() {
      TreeMap<String, String> all = new TreeMap<>();
      if (labels != null) {
        labels.forEach((name, value) -> {
          if (value == null) {
            throw new MusterException(
                    ErrorCode.INVALID_FIELD, "The field 'labels." + name + "' must be a string.")
                .with("field", "labels." + name);
          }
          all.put(name, value);
        });
      }
      return new MetadataChange(owner, description, labels == null ? null : all, null);
    }
  }

  @GET
  @Operation(
      operationId = "getMetadata",
      summary = "Returns an item's metadata (supports long polling)")
  public Uni<Versioned<ConfigService.Metadata>> get(
      @BeanParam ItemPath path, @BeanParam PollParams poll) {
    return configs.metadata(call(), path.key(), poll.options());
  }

  @PUT
  @Operation(
      operationId = "putMetadata",
      summary = "Updates an item's owner, description and labels; omitted fields keep their values",
      description = "Creates a `described` release with unchanged content.")
  @Performs(Action.METADATA_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  public Uni<Versioned<ItemWritten>> put(
      @BeanParam ItemPath path, @BeanParam DirectWriteParams publication, MetadataBody body) {
    return publisher.setMetadata(publication.call(), publication.of(path.key()), body.metadata());
  }
}
