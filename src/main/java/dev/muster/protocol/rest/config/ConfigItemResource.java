package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;
import static dev.muster.protocol.rest.binding.CurrentRequest.context;

import dev.muster.config.item.MetadataChange;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.protocol.http.Bodies;
import dev.muster.protocol.http.ClientHeaders;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.DirectWriteParams;
import dev.muster.protocol.rest.binding.Performs;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.ReadParams;
import dev.muster.protocol.rest.binding.RequestBinder;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.protocol.rest.openapi.RawBody;
import dev.muster.protocol.rest.openapi.Statuses;
import dev.muster.service.Action;
import dev.muster.service.Call;
import dev.muster.service.Deleted;
import dev.muster.service.Versioned;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.ConfigStreamService;
import dev.muster.service.config.ConfigView;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemWritten;
import dev.muster.service.config.JoinedLines;
import dev.muster.service.config.PublishService;
import dev.muster.service.config.history.HistoryService;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.core.Limits;
import io.smallrye.mutiny.Uni;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import java.time.Duration;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.parameters.RequestBody;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Reads, watches, publishes and deletes a configuration item. */
@Path("/api/v1/namespaces/{namespace}/configs/{item:.+}")
@Tag(name = "Configuration")
public class ConfigItemResource {
  static final String MERGE_PATCH = "application/merge-patch+json";

  private final ConfigService configs;
  private final ConfigStreamService streams;
  private final PublishService publisher;
  private final JoinedLines joinedLines;

  ConfigItemResource(
      ConfigService configs,
      ConfigStreamService streams,
      PublishService publisher,
      JoinedLines joinedLines) {
    this.configs = configs;
    this.streams = streams;
    this.publisher = publisher;
    this.joinedLines = joinedLines;
  }

  public record MetadataParams(
      @Parameter(description = "The owner of the item; empty clears it. Unchanged if omitted")
          @RestQuery
          @Nullable String owner,
      @Parameter(description = "A description of the item. Unchanged if omitted") @RestQuery
          @Nullable String description,
      @Parameter(
              description = "Replaces all labels, such as `team=pay,zone=eu`. Unchanged if omitted")
          @RestQuery
          @Nullable String labels,
      @Parameter(
              description =
                  "Encrypts the item and requires the reveal permission to read it. Unchanged if omitted")
          @RestQuery
          @Nullable Boolean secret) {
    MetadataChange change() {
      return new MetadataChange(
          owner,
          description,
          labels == null ? null : ClientHeaders.labelsParameter(labels),
          secret);
    }
  }

  @GET
  @Operation(
      operationId = "getConfig",
      summary = "Read or watch an item",
      description =
          "Supports HEAD and long polling. With `Accept: text/event-stream`, streams `put` and `delete` events.")
  @Accepts({ApiHeader.CLIENT_NAME, ApiHeader.CLIENT_LABELS})
  @Events("`put` (an `Item`), `delete` (`name`, `revision`)")
  @APIResponse(
      responseCode = "200",
      description = "The content, with the type that it was published with",
      content = {
        @Content(
            mediaType = MediaTypes.DEFAULT,
            schema = @Schema(type = SchemaType.STRING, format = "binary")),
        @Content(mediaType = "*/*", schema = @Schema(type = SchemaType.STRING, format = "binary"))
      })
  public Uni<HttpResult> get(
      @BeanParam ItemPath path,
      @Parameter(description = "Includes `content` or `contentBase64` in stream events") @RestQuery
          @Nullable Boolean content,
      @Parameter(description = "Returns the content of this release")
          @RestQuery
          @Max(Integer.MAX_VALUE)
          @Min(HistoryService.RELEASE_MIN)
          @Nullable Long release,
      @Parameter(description = "Returns the content at this time, such as `2026-01-31T14:05:00Z`")
          @RestQuery
          @Schema(format = "date-time")
          @Nullable String at,
      @BeanParam PollParams poll,
      @BeanParam StreamParams stream) {
    if (stream.isRequested("content")) {
      return streams
          .watch(
              call(),
              path.key(),
              ConfigHttp.streamOptions(poll, stream, content != null && content))
          .map(HttpResult::events);
    }
    if (content != null) {
      throw new MusterException(
              ErrorCode.UNKNOWN_PARAMETER,
              "The parameter 'content' requires `Accept: text/event-stream`.")
          .with("parameter", "content");
    }
    if (release == null && at == null) {
      return configs
          .get(call(), path.key(), poll.options(), ConfigHttp.tracking(poll))
          .map(result -> HttpResult.from(result, ConfigItemResource::withContent));
    }
    if (release != null && at != null) {
      throw MusterException.invalidParameter("at", "cannot be combined with 'release'");
    }
    // A release never changes, so the client's ETag neither delays the read nor starts a long poll.
    ReadOptions read = new ReadParams(poll.consistency()).options();
    ReadOptions options =
        new ReadOptions(
            read.linearizable(),
            read.minRevision(),
            EntityTag.cachedRevisions(context()),
            Duration.ZERO);
    return (release != null
            ? configs.release(call(), path.key(), release, options)
            : configs.releaseAt(
                call(), path.key(), RequestBinder.query(context()).epochMillis("at"), options))
        .map(ConfigItemResource::releaseResponse);
  }

  private static HttpResult withContent(HttpResult head, ConfigView view) {
    return ConfigHttp.markCanary(
        head.withContent(view.content().type(), view.content().data()), view.canary());
  }

  private static HttpResult releaseResponse(Versioned<ConfigService.ReleaseContent> result) {
    var content = result.get().content();
    HttpResult head =
        HttpResult.of(content == null ? 304 : 200)
            .withRevision(result.revision())
            .withEtag(result.version())
            .withHeader("Muster-Release", Long.toString(result.get().number()));
    return content == null ? head : head.withContent(content.type(), content.data());
  }

  // The body types omit JSON, because generated clients would then send it for every item.
  @PUT
  @Operation(
      operationId = "putConfig",
      summary = "Publish an item",
      description =
          "Any media type is accepted. With `application/octet-stream`, the extension of the name decides it. `If-Match: \"17\"` requires revision 17, and `If-None-Match: *` only creates. Publishing the same content and type again changes nothing and notifies no watchers.")
  @Performs(Action.CONFIG_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.IF_ABSENT, ApiHeader.FENCE})
  @RawBody({MediaTypes.DEFAULT, "application/yaml", "text/x-java-properties", "text/plain"})
  @Statuses({201, 422})
  public Uni<Versioned<ItemWritten>> put(
      @BeanParam ItemPath path,
      @BeanParam CharsetParam charset,
      @BeanParam MetadataParams metadata,
      @BeanParam DirectWriteParams publication) {
    Call call = publication.call();
    DirectWrite write = publication.of(path.key());
    MetadataChange change = metadata.change();
    return ItemChanges.wholeFile(call, write.key(), charset, joinedLines)
        .flatMap(body -> publisher.publish(call, write, body.type(), body.data(), change));
  }

  @PATCH
  @Operation(
      operationId = "patchConfig",
      summary = "Patch a JSON or YAML item",
      description =
          "Applies a JSON merge patch (RFC 7396). Concurrent patches are applied in sequence."
              + " `inPlace` reports whether comments and formatting were preserved.")
  @Performs(Action.CONFIG_PUT)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  @RequestBody(
      required = true,
      content = @Content(mediaType = MERGE_PATCH, schema = @Schema(type = SchemaType.OBJECT)))
  @Statuses(422)
  public Uni<Versioned<ItemWritten>> patch(
      @BeanParam ItemPath path,
      @BeanParam DocumentParam document,
      @BeanParam DirectWriteParams publication) {
    Call call = publication.call();
    DirectWrite write = publication.of(path.key());
    DocumentChoice choice = document.forWrite(write.precondition());
    MediaTypes.require(ConfigHttp.contentType(), "Accept-Patch", MERGE_PATCH);
    return Bodies.bytes(context(), Limits.NODE_DATA_BYTES_MAX)
        .flatMap(body -> publisher.patch(call, write, body, choice));
  }

  @DELETE
  @Operation(operationId = "deleteConfig", summary = "Delete an item")
  @Performs(Action.CONFIG_DELETE)
  @Accepts({ApiHeader.IF_MATCH, ApiHeader.FENCE})
  public Uni<Versioned<Deleted>> delete(
      @BeanParam ItemPath path, @BeanParam DirectWriteParams publication) {
    return publisher.delete(publication.call(), publication.of(path.key()));
  }
}
