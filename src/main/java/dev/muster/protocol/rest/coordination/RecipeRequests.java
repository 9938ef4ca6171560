package dev.muster.protocol.rest.coordination;

import dev.muster.coordination.Place;
import dev.muster.core.Node;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.protocol.http.EntityTag;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.LongPolls;
import dev.muster.protocol.rest.Look;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.protocol.rest.binding.PageParams;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.Cursor;
import dev.muster.service.RequestLimits;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.session.Sessions;
import dev.muster.watch.Scope;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the resources of counters, queues, groups and barriers do alike. */
@Singleton
public class RecipeRequests {
  private static final int NAME = 5;
  private static final int MEMBER = 7;
  private static final Set<String> LIST_PARAMETERS =
      Set.of(Query.CONSISTENCY, Query.LIMIT, Query.CURSOR);

  private final LongPolls polls;
  private final Sessions sessions;
  private final Ledger ledger;
  private final WaitingCalls watchers;
  private final Vertx vertx;

  RecipeRequests(
      LongPolls polls, Sessions sessions, Ledger ledger, WaitingCalls watchers, Vertx vertx) {
    this.polls = polls;
    this.sessions = sessions;
    this.ledger = ledger;
    this.watchers = watchers;
    this.vertx = vertx;
  }

  // ---- what a path names

  /** {@code Counters::place} and the like. */
  interface Places {
    Place of(String namespace, String name);
  }

  static Place place(RoutingContext context, Places places) {
    RequestPath path = RequestPath.of(context);
    return places.of(ConfigProblems.namespace(path), path.segment(NAME));
  }

  /** The last segment of {@code .../{name}/members/{id}} and the like. */
  static String member(RoutingContext context) {
    return RequestPath.of(context).segment(MEMBER);
  }

  /** The session that the last segment names, once it has proven itself; that keeps it alive. */
  Uni<Long> session(RoutingContext context) {
    return session(SessionSecrets.id(member(context)), SessionSecrets.of(context));
  }

  Uni<Long> session(long id, String secret) {
    return Uni.createFrom().completionStage(() -> sessions.keepAlive(id, secret)).map(Session::id);
  }

  // ---- lists

  /** A line of a list; absent for what nobody uses any more, and is still there for a while. */
  interface Line<T> {
    @Nullable T of(String name, Node node);
  }

  /** A page of lines. */
  interface Page<T> {
    Object of(List<T> lines, @Nullable String next);
  }

  /** All of a kind in a namespace, by name; long poll. */
  <T> Uni<HttpResult> list(RoutingContext context, String collection, Line<T> line, Page<T> page) {
    String namespace = ConfigProblems.namespace(RequestPath.of(context));
    Query query = Query.of(context, LIST_PARAMETERS);
    int limit = query.limit();
    Cursor cursor = PageParams.cursor(context, query, "");
    Headers.strictWaitSeconds(context);
    dev.muster.core.Path path = Place.of(namespace, collection);
    return polls.answer(
        context,
        query,
        new Look.At(Scope.SUBTREE, path),
        state -> {
          ConfigProblems.demand(state, namespace);
          Node all = state.tree().find(path);
          return new Look.Seen(
              all == null ? EntityTag.ABSENT : all.stat().subtreeRevision(),
              all != null && all.subtreeNodes() > RequestLimits.PAGE_ITEMS_MAX,
              () -> HttpResult.of(200, state).withJson(page(all, cursor, limit, line, page)));
        });
  }

  private static <T> Object page(
      @Nullable Node all, Cursor cursor, int limit, Line<T> line, Page<T> page) {
    List<T> lines = new ArrayList<>();
    if (all == null) {
      return page.of(lines, null);
    }
    String last = "";
    for (Map.Entry<String, Node> child : all.children().tailMap(cursor.after(), false).entrySet()) {
      T told = line.of(child.getKey(), child.getValue());
      if (told != null && lines.size() == limit) {
        return page.of(lines, cursor.next(last));
      }
      if (told != null) {
        lines.add(told);
        last = child.getKey();
      }
    }
    return page.of(lines, null);
  }

  // ---- waiting

  /**
   * Waits until a state is as wished, at most so long. Whoever asked looks at the state then, which
   * tells whether it was in vain.
   *
   * @param seen what was looked at last, and is not as wished
   */
  Uni<HttpResult> until(
      RoutingContext context, int waitSeconds, State seen, ConditionPoll.Wish wish) {
    WaitingPoll.Setting setting = setting(context, waitSeconds);
    return Uni.createFrom()
        .emitter(emitter -> new ConditionPoll(setting, emitter, ledger, seen, wish).begin());
  }

  WaitingPoll.Setting setting(RoutingContext context, int waitSeconds) {
    return new WaitingPoll.Setting(
        vertx,
        vertx.getOrCreateContext(),
        ledger,
        watchers.enter(HttpCalls.call(context)),
        waitSeconds);
  }

  static HttpResult waited(HttpResult answer, int waitSeconds) {
    return waitSeconds == 0
        ? answer
        : answer.withHeader("Preference-Applied", "wait=" + waitSeconds);
  }

  // ---- looking

  /** One of them, where only the tag tells whether it changed; long poll. */
  Uni<HttpResult> show(RoutingContext context, Look.At where, Place place, Look look) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    return show(context, query, where, place, look);
  }

  Uni<HttpResult> show(RoutingContext context, Query query, Look.At where, Place place, Look look) {
    Headers.strictWaitSeconds(context);
    return polls.answer(
        context,
        query,
        where,
        state -> {
          ConfigProblems.demand(state, place.namespace());
          return look.at(state);
        });
  }
}
