package dev.muster.protocol.rest.config;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Configs;
import dev.muster.config.item.ItemMetadata;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Json;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.delivery.Listenings;
import dev.muster.service.Cursor;
import dev.muster.service.Payload;
import dev.muster.service.RequestLimits;
import dev.muster.service.Workers;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** The configuration items of a namespace, as a listing. */
@Path("/api/v1/namespaces/{namespace}/configs")
@Tag(name = "Configuration")
public class ConfigsResource {
  /** Whether items are shown with their contents. */
  static final String CONTENT = "content";

  public static final String PREFIX = "prefix";
  private static final String LABEL = "label";
  private static final Set<String> LIST_PARAMETERS =
      Set.of(
          Query.CONSISTENCY,
          PREFIX,
          LABEL,
          Query.LIMIT,
          Query.CURSOR,
          CONTENT,
          ItemSearch.SEARCH,
          ItemSearch.SEARCH_CONTENT);
  private static final Set<String> STREAM_PARAMETERS =
      Set.of(Query.CONSISTENCY, PREFIX, CONTENT, Query.FROM);

  private final LongPolls polls;
  private final ItemStreams streams;
  private final ResponseCache encoded;
  private final Listenings listenings;

  ConfigsResource(
      LongPolls polls, ItemStreams streams, ResponseCache encoded, Listenings listenings) {
    this.listenings = listenings;
    this.polls = polls;
    this.streams = streams;
    this.encoded = encoded;
  }

  /**
   * An item; its content, as text or in base64, only where it was asked for.
   *
   * @param secret true for what is kept sealed, whose content is never here
   * @param rollout true for canary content, in a stream
   */
  public record Item(
      String name,
      String contentType,
      int size,
      long revision,
      String created,
      String modified,
      String owner,
      String description,
      Map<String, String> labels,
      @Nullable Boolean secret,
      @Nullable String content,
      @Nullable String contentBase64,
      @Nullable Boolean rollout) {
    /** Describes an item with the content of a node: its own, or a rollout's. */
    static Item of(String name, Node item, Node node, boolean withContent) {
      ItemMetadata metadata = ItemMetadata.of(item.attributes());
      Payload payload =
          withContent && !ItemMetadata.isSecret(node.attributes())
              ? Payload.of(node.data())
              : Payload.NONE;
      return new Item(
          name,
          Configs.contentType(node),
          node.data().length(),
          node.stat().modifiedRevision(),
          Instant.ofEpochMilli(item.stat().createdMillis()).toString(),
          Instant.ofEpochMilli(node.stat().modifiedMillis()).toString(),
          metadata.owner(),
          metadata.description(),
          metadata.labels(),
          Contents.mark(metadata.isSecret()),
          payload.content(),
          payload.contentBase64(),
          node == item ? null : true);
    }
  }

  /** A page of items. */
  public record ItemPage(
      String namespace, List<Item> items, @Nullable String next, long revision) {}

  /** An item that is gone, in a stream. */
  public record ItemDeleted(String name, long revision) {}

  @GET
  @Produces(MediaType.APPLICATION_JSON)
  @Operation(
      operationId = "listConfigs",
      summary = "List, search or watch items",
      description =
          "A page ends early at 4 MiB of content, and a search after scanning 10,000 items or 8 MiB of content. Follow `next` even if a page is empty. With `Accept: text/event-stream`, streams `put` and `delete` events after the revision in `from` or `Last-Event-ID`.")
  @Parameter(name = PREFIX, in = ParameterIn.QUERY)
  @Parameter(
      name = LABEL,
      in = ParameterIn.QUERY,
      description =
          "Filters by labels, such as `zone=eu,team` (`team` with any value). A page may then be short or empty and still have `next`",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = CONTENT,
      in = ParameterIn.QUERY,
      description = "Includes `content`, or `contentBase64` if the content is not UTF-8",
      schema = @Schema(type = SchemaType.BOOLEAN))
  @Parameter(
      name = ItemSearch.SEARCH,
      in = ParameterIn.QUERY,
      description = "Filters by a substring of the name, ignoring case",
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Parameter(
      name = ItemSearch.SEARCH_CONTENT,
      in = ParameterIn.QUERY,
      description = "Filters by an exact substring of the content",
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @Parameter(name = Query.FROM, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of items, sorted by folder and name",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_JSON,
              schema = @Schema(implementation = ItemPage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    return Headers.wantsEvents(context) ? stream(context, namespace) : page(context, namespace);
  }

  private Uni<HttpResult> page(RoutingContext context, String namespace) {
    Query query = Query.of(context, LIST_PARAMETERS);
    String prefix = query.text(PREFIX, "");
    boolean content = query.flag(CONTENT);
    ItemSearch search = ItemSearch.of(query);
    Predicate<Node> labeled = Labels.filter(query, LABEL);
    String labels = query.text(LABEL, "");
    Cursor cursor = PageParams.cursor(context, query, prefix);
    ConfigPages.Selection selection =
        new ConfigPages.Selection(
            namespace,
            prefix,
            cursor.after(),
            query.limit(),
            content ? RequestLimits.CONTENTS_BYTES_MAX : Long.MAX_VALUE,
            item -> labeled.test(item.node()) && search.test(item),
            search.work());
    dev.muster.core.Path folder = ConfigPages.folder(namespace, prefix);
    return polls.answerSeated(
        context,
        query,
        new Look.At(Scope.SUBTREE, folder),
        state -> {
          ConfigProblems.demand(state, namespace);
          Node node = state.tree().find(folder);
          return new Look.Seen(
              state.tree().subtreeRevision(folder),
              node != null && isLong(node, content, search.isAny() || !labels.isEmpty(), search),
              () ->
                  HttpResult.of(200)
                      .withJson(json(state, node, selection, cursor, content, search)));
        },
        listenings.poll(context, query, Listenings.prefix(namespace, prefix)));
  }

  /** Whether making the page takes long: one that picks may have to look at many for a few. */
  private static boolean isLong(Node folder, boolean content, boolean picks, ItemSearch search) {
    return (content && folder.subtreeBytes() > Workers.INLINE_BYTES_MAX)
        || (picks && folder.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX)
        || (search.inContent() != null && folder.subtreeBytes() > Workers.INLINE_BYTES_MAX);
  }

  private byte[] json(
      State state,
      @Nullable Node folder,
      ConfigPages.Selection selection,
      Cursor cursor,
      boolean content,
      ItemSearch search) {
    if (folder == null || search.isAny()) {
      return Json.encode(page(state, selection, cursor, content));
    }
    String key = selection.limit() + "\n" + cursor;
    return encoded.json(key, folder, () -> page(state, selection, cursor, content));
  }

  private static ItemPage page(
      State state, ConfigPages.Selection selection, Cursor cursor, boolean content) {
    ConfigPages.Page page = ConfigPages.page(state, selection);
    return new ItemPage(
        selection.namespace(),
        page.items().stream()
            .map(item -> Item.of(item.name(), item.node(), item.node(), content))
            .toList(),
        page.more() ? cursor.next(page.last()) : null,
        state
            .tree()
            .subtreeRevision(ConfigPages.folder(selection.namespace(), selection.prefix())));
  }

  private Uni<HttpResult> stream(RoutingContext context, String namespace) {
    Query query = Query.of(context, STREAM_PARAMETERS);
    String prefix = query.text(PREFIX, "");
    return streams.open(
        context,
        query,
        new Look.At(Scope.SUBTREE, ConfigPages.folder(namespace, prefix)),
        name -> name.startsWith(prefix),
        Listenings.prefix(namespace, prefix));
  }
}
