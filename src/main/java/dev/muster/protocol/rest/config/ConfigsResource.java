package dev.muster.protocol.rest.config;

import static dev.muster.protocol.rest.binding.CurrentRequest.call;

import dev.muster.config.item.ItemMetadata;
import dev.muster.error.MusterException;
import dev.muster.format.json.Json;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Accepts;
import dev.muster.protocol.rest.binding.ApiHeader;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.binding.PollParams;
import dev.muster.protocol.rest.binding.StreamParams;
import dev.muster.protocol.rest.openapi.Events;
import dev.muster.service.RequestLimits;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.ConfigStreamService;
import dev.muster.service.config.ItemFilter;
import io.smallrye.mutiny.Uni;
import jakarta.ws.rs.BeanParam;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import java.util.Map;
import java.util.TreeMap;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponseSchema;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jboss.resteasy.reactive.RestPath;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** Lists, searches and watches the items of a namespace. */
@Path("/api/v1/namespaces/{namespace}/configs")
@Tag(name = "Configuration")
public class ConfigsResource {
  private final ConfigService configs;
  private final ConfigStreamService streams;

  ConfigsResource(ConfigService configs, ConfigStreamService streams) {
    this.configs = configs;
    this.streams = streams;
  }

  @GET
  @Operation(
      operationId = "listConfigs",
      summary = "List, search or watch items",
      description =
          "A page ends early at 4 MiB of content, and a search after scanning 10,000 items or 8 MiB of content. Follow `next` even if a page is empty. With `Accept: text/event-stream`, streams `put` and `delete` events after the revision in `from` or `Last-Event-ID`.")
  @Accepts({ApiHeader.CLIENT_NAME, ApiHeader.CLIENT_LABELS})
  @Events("`put` (an `Item`), `delete` (`name`, `revision`)")
  @Produces(HttpResult.JSON)
  @APIResponseSchema(ConfigService.ItemPage.class)
  public Uni<HttpResult> list(
      @RestPath String namespace,
      @Parameter(description = "Includes only items whose names start with this prefix") @RestQuery
          @Nullable String prefix,
      @Parameter(
              description =
                  "Filters by labels, such as `zone=eu,team` (`team` with any value). A page may then be short or empty and still have `next`")
          @RestQuery
          @Nullable String label,
      @Parameter(description = "Includes `content`, or `contentBase64` if the content is not UTF-8")
          @RestQuery
          boolean content,
      @Parameter(description = "Filters by a substring of the name, ignoring case")
          @RestQuery
          @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
          @Nullable String search,
      @Parameter(description = "Filters by an exact substring of the content")
          @RestQuery
          @Schema(minLength = 1, maxLength = RequestLimits.SEARCH_CHARS_MAX)
          @Nullable String searchContent,
      @BeanParam PageParams page,
      @BeanParam PollParams poll,
      @BeanParam StreamParams stream) {
    String namePrefix = prefix == null ? "" : prefix;
    if (stream.isRequested("prefix", "content")) {
      return streams
          .watchPrefix(
              call(), namespace, namePrefix, ConfigHttp.streamOptions(poll, stream, content))
          .map(HttpResult::events);
    }
    ItemFilter filter =
        new ItemFilter(
            namePrefix,
            parseLabelFilter(label),
            ConfigHttp.checkSearchLength("search", search),
            ConfigHttp.checkSearchLength("searchContent", searchContent));
    return configs
        .list(
            call(),
            namespace,
            filter,
            content,
            page.cursor(namePrefix),
            poll.options(),
            poll.normalizedQuery(),
            Json::encode)
        .map(result -> HttpResult.from(result, HttpResult::withJson));
  }

  private static Map<String, @Nullable String> parseLabelFilter(@Nullable String text) {
    Map<String, @Nullable String> labels = new TreeMap<>();
    for (String label : text == null ? new String[0] : text.split(",", -1)) {
      String[] parts = label.split("=", 2);
      try {
        labels.put(ItemMetadata.checkLabelName(parts[0]), parts.length == 1 ? null : parts[1]);
      } catch (MusterException e) {
        throw MusterException.invalidParameter(
            "label", "must be a list of labels, for example zone=eu,team: " + e.getMessage());
      }
    }
    return labels;
  }
}
