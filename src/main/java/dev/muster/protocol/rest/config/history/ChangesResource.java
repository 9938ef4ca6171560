package dev.muster.protocol.rest.config.history;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Namespaces;
import dev.muster.config.history.RecentChanges;
import dev.muster.config.history.Releases.Release;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Numbers;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.config.ConfigsResource;
import dev.muster.protocol.rest.config.ItemSearch;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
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
import java.util.Set;
import org.eclipse.microprofile.openapi.annotations.Operation;
import org.eclipse.microprofile.openapi.annotations.enums.ParameterIn;
import org.eclipse.microprofile.openapi.annotations.enums.SchemaType;
import org.eclipse.microprofile.openapi.annotations.media.Content;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.eclipse.microprofile.openapi.annotations.responses.APIResponse;
import org.eclipse.microprofile.openapi.annotations.tags.Tag;
import org.jspecify.annotations.Nullable;

/** What was changed last in the configuration of all namespaces. */
@Path("/api/v1/changes")
@Tag(name = "Configuration")
@Produces(MediaType.APPLICATION_JSON)
public class ChangesResource {
  private static final String NAMESPACE = "namespace";
  private static final Set<String> PARAMETERS =
      Set.of(
          Query.CONSISTENCY,
          Query.LIMIT,
          Query.CURSOR,
          NAMESPACE,
          ConfigsResource.PREFIX,
          ConfigProblems.AUTHOR,
          ItemSearch.SEARCH);

  private final LongPolls polls;
  private final ResponseCache encoded;

  ChangesResource(LongPolls polls, ResponseCache encoded) {
    this.polls = polls;
    this.encoded = encoded;
  }

  /** A release, and the item that it is of. */
  public record RecentChange(
      String namespace,
      String name,
      long release,
      long revision,
      String at,
      String action,
      @Nullable Long origin,
      String author,
      String message,
      String contentType,
      int size) {
    static RecentChange of(RecentChanges.Change change) {
      Release release = change.release();
      return new RecentChange(
          change.namespace(),
          change.item(),
          release.number(),
          release.revision(),
          Instant.ofEpochMilli(release.millis()).toString(),
          release.action().text(),
          release.origin() == 0 ? null : release.origin(),
          release.publication().author(),
          release.publication().message(),
          release.contentType(),
          release.content().length());
    }
  }

  /** A page of them. */
  public record RecentChangePage(List<RecentChange> changes, @Nullable String next) {}

  @GET
  @Operation(
      operationId = "listChanges",
      summary = "Lists changes to all items, newest first (supports long polling)",
      description =
          "With `author` or `search`, each page scans at most 10,000 changes. Follow `next`"
              + " even if a page is empty.")
  @Parameter(
      name = NAMESPACE,
      in = ParameterIn.QUERY,
      description = "Filters by namespace",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(name = ConfigsResource.PREFIX, in = ParameterIn.QUERY)
  @Parameter(
      name = ConfigProblems.AUTHOR,
      in = ParameterIn.QUERY,
      description = "Filters by author (exact match)",
      schema = @Schema(type = SchemaType.STRING))
  @Parameter(
      name = ItemSearch.SEARCH,
      in = ParameterIn.QUERY,
      description = "Searches item names and messages (case-insensitive)",
      schema = @Schema(type = SchemaType.STRING, minLength = 1, maxLength = 256))
  @Parameter(name = Query.LIMIT, in = ParameterIn.QUERY)
  @Parameter(name = Query.CURSOR, in = ParameterIn.QUERY)
  @APIResponse(
      responseCode = "200",
      description = "A page of changes",
      content = @Content(schema = @Schema(implementation = RecentChangePage.class)))
  public Uni<HttpResult> list(@Context RoutingContext context) {
    Query query = Query.of(context, PARAMETERS);
    String namespace = query.text(NAMESPACE);
    if (namespace != null && !Namespaces.isName(namespace)) {
      throw ServiceException.invalidParameter(NAMESPACE, "must be " + Namespaces.NAME_RULE);
    }
    Cursor cursor = PageParams.cursor(context, query, "");
    RecentChanges.Selection selection =
        new RecentChanges.Selection(
            namespace,
            query.text(ConfigsResource.PREFIX, ""),
            wanted(query),
            place(cursor),
            query.limit(),
            ConfigLimits.PAGE_LOOKED_AT_MAX);
    dev.muster.core.Path path = RecentChanges.path(namespace);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          if (namespace != null) {
            ConfigProblems.demand(state, namespace);
          }
          Node histories = state.tree().find(path);
          if (histories == null) {
            return new Look.Seen(
                EntityTag.ABSENT,
                () -> HttpResult.of(200).withJson(new RecentChangePage(List.of(), null)));
          }
          // What is left of a deleted namespace is hidden from then on, not from when it goes.
          long hidden = namespace == null ? Namespaces.listRevision(state) : 0;
          long revision = Math.max(histories.stat().subtreeRevision(), hidden);
          String key = revision + "&" + selection.limit() + "&" + cursor;
          return new Look.Seen(
              revision,
              histories.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX
                  && !encoded.knows(key, histories),
              () ->
                  HttpResult.of(200)
                      .withJson(
                          encoded.json(key, histories, () -> page(state, selection, cursor))));
        });
  }

  private static RecentChanges.@Nullable Wanted wanted(Query query) {
    String author = query.text(ConfigProblems.AUTHOR);
    String search = ItemSearch.text(query, ItemSearch.SEARCH);
    if (author == null && search == null) {
      return null;
    }
    return (item, publication) ->
        (author == null || author.equals(publication.author()))
            && (search == null
                || ItemSearch.isIn(item, search)
                || ItemSearch.isIn(publication.message(), search));
  }

  private static RecentChangePage page(
      State state, RecentChanges.Selection selection, Cursor cursor) {
    RecentChanges.Page page = RecentChanges.page(state, selection);
    RecentChanges.Place next = page.next();
    return new RecentChangePage(
        page.changes().stream().map(RecentChange::of).toList(),
        next == null ? null : cursor.next(text(next)));
  }

  // ---- places as names of a cursor

  private static String text(RecentChanges.Place place) {
    return place.revision()
        + "/"
        + place.release()
        + "/"
        + place.namespace()
        + "/"
        + place.item(); // the last one, for it may have slashes
  }

  private static RecentChanges.@Nullable Place place(Cursor cursor) {
    if (cursor.after().isEmpty()) {
      return null;
    }
    String[] parts = cursor.after().split("/", 4);
    if (parts.length < 4 || Numbers.whole(parts[0]) < 0 || Numbers.whole(parts[1]) < 0) {
      throw Cursor.foreign();
    }
    return new RecentChanges.Place(
        Numbers.whole(parts[0]), parts[2], parts[3], Numbers.whole(parts[1]));
  }
}
