package dev.muster.protocol.rest.namespace;

import dev.muster.config.ConfigLimits;
import dev.muster.config.Namespaces;
import dev.muster.core.Node;
import dev.muster.core.Path;
import dev.muster.core.State;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.ResponseCache;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists what all namespaces have of a kind, from a branch that has a node for each namespace and a
 * child of that for each entry; in the order of these names.
 */
@Singleton
public class NamespaceLists {
  public static final Set<String> PARAMETERS = Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR);
  public static final String PAGES =
      "Each page scans at most 10,000 entries. Follow `next` even if a page is empty.";

  private final LongPolls polls;
  private final ResponseCache encoded;

  NamespaceLists(LongPolls polls, ResponseCache encoded) {
    this.polls = polls;
    this.encoded = encoded;
  }

  /** What is told of an entry; absent if it is not wanted. */
  public interface Line<T> {
    @Nullable T of(String namespace, String name, Node node);
  }

  /** An answer's body; without {@code next} if it is the last. */
  public interface Page<T> {
    Object of(List<T> lines, @Nullable String next);
  }

  /**
   * Answers with a page, at once or when something changes.
   *
   * @param line goes by the query and the entry alone: answers are kept
   */
  public <T> Uni<HttpResult> answer(
      RoutingContext context, Query query, Path branch, Line<T> line, Page<T> page) {
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    Place after = Place.of(cursor);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, branch),
        state -> {
          Node all = state.tree().find(branch);
          if (all == null) {
            return new Look.Seen(
                EntityTag.ABSENT, () -> HttpResult.of(200).withJson(page.of(List.of(), null)));
          }
          // What is left of a deleted namespace is hidden from then on, not from when it goes.
          long revision = Math.max(all.stat().subtreeRevision(), Namespaces.listRevision(state));
          String key = revision + "&" + limit + "&" + cursor;
          return new Look.Seen(
              revision,
              all.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX && !encoded.knows(key, all),
              () ->
                  HttpResult.of(200)
                      .withJson(
                          encoded.json(
                              key, all, () -> page(state, all, after, cursor, limit, line, page))));
        });
  }

  /** What a page begins after. */
  public record Place(String namespace, String name) {
    public static Place of(Cursor cursor) {
      String after = cursor.after();
      int slash = after.indexOf('/');
      if (slash < 0 && !after.isEmpty()) {
        throw Cursor.foreign();
      }
      return slash < 0
          ? new Place("", "")
          : new Place(after.substring(0, slash), after.substring(slash + 1));
    }
  }

  private static <T> Object page(
      State state, Node all, Place after, Cursor cursor, int limit, Line<T> line, Page<T> page) {
    List<T> lines = new ArrayList<>();
    int looks = 0;
    String last = "";
    for (Map.Entry<String, Node> of : all.children().tailMap(after.namespace, true).entrySet()) {
      String namespace = of.getKey();
      if (!Namespaces.exists(state, namespace)) {
        continue;
      }
      String from = namespace.equals(after.namespace) ? after.name : "";
      for (Map.Entry<String, Node> each :
          of.getValue().children().tailMap(from, false).entrySet()) {
        T told = line.of(namespace, each.getKey(), each.getValue());
        if (looks++ == ConfigLimits.PAGE_LOOKED_AT_MAX || (told != null && lines.size() == limit)) {
          return page.of(lines, cursor.next(last));
        }
        if (told != null) {
          lines.add(told);
        }
        last = namespace + "/" + each.getKey();
      }
    }
    return page.of(lines, null);
  }
}
