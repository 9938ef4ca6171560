package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.Synchronizer;
import dev.muster.core.Node;
import dev.muster.core.State;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.EventStreams;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.service.Cursor;
import dev.muster.service.ErrorCode;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Locks, elections and semaphores, looked at. */
@Singleton
public class SyncViews {
  private final LongPolls polls;
  private final EventStreams streams;

  SyncViews(LongPolls polls, EventStreams streams) {
    this.polls = polls;
    this.streams = streams;
  }

  /** A page of all of a kind in a namespace, by name. */
  Uni<HttpResult> list(RoutingContext context, Kind kind) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR));
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    var path = dev.muster.coordination.Place.of(namespace, kind.collection());
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          ConfigProblems.demand(state, namespace);
          Node all = state.tree().find(path);
          return new Look.Seen(
              all == null ? EntityTag.ABSENT : all.stat().subtreeRevision(),
              limit > RequestLimits.PAGE_ITEMS_DEFAULT,
              () ->
                  HttpResult.of(200, state)
                      .withJson(page(state, namespace, kind, all, cursor, limit)));
        });
  }

  private static Object page(
      State state, String namespace, Kind kind, @Nullable Node all, Cursor cursor, int limit) {
    List<Object> page = new ArrayList<>();
    String last = "";
    String next = null;
    for (String name :
        all == null ? Set.<String>of() : all.children().tailMap(cursor.after(), false).keySet()) {
      if (page.size() == limit) {
        next = last;
        break;
      }
      page.add(SyncJson.brief(Synchronizer.of(state, new SyncKey(namespace, kind, name))));
      last = name;
    }
    Map<String, Object> body = new LinkedHashMap<>();
    body.put(kind.collection(), page);
    body.put("total", all == null ? 0 : all.children().size());
    if (next != null) {
      body.put("next", cursor.next(next));
    }
    return body;
  }

  /** One of them: long poll, or a stream of what happens to it. */
  Uni<HttpResult> show(RoutingContext context, Kind kind) {
    SyncKey key = SyncRequests.key(context, kind);
    Look.At where = new Look.At(Scope.SUBTREE, key.path());
    if (Headers.wantsEvents(context)) {
      return streams.answer(
          context,
          Query.of(context, EventStreams.PARAMETERS),
          where,
          state -> look(state, key),
          SyncEvents::describe);
    }
    return polls.answer(
        context,
        Query.of(context, Set.of(Query.CONSISTENCY)),
        where,
        state -> {
          Synchronizer sync = look(state, key);
          return new Look.Seen(
              SyncJson.revision(sync),
              () -> HttpResult.of(200, state).withJson(SyncJson.whole(state, sync)));
        });
  }

  private static Synchronizer look(State state, SyncKey key) {
    ConfigProblems.demand(state, key.namespace());
    Synchronizer sync = Synchronizer.of(state, key);
    if (!sync.isDefined()) {
      throw new ServiceException(
          ErrorCode.UNKNOWN_SEMAPHORE,
          "The " + key + " does not exist. Create it by setting its number of permits.");
    }
    return sync;
  }
}
