package dev.muster.protocol.rest.coordination;

import dev.muster.audit.Act;
import dev.muster.audit.AuditTrail;
import dev.muster.coordination.CoordinationLimits;
import dev.muster.coordination.sync.Claim;
import dev.muster.coordination.sync.Claims;
import dev.muster.coordination.sync.Kind;
import dev.muster.coordination.sync.Released;
import dev.muster.coordination.sync.Standing;
import dev.muster.coordination.sync.SyncKey;
import dev.muster.coordination.sync.SyncSettings;
import dev.muster.core.Change;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.UnavailableException;
import dev.muster.protocol.http.Headers;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.rest.Acts;
import dev.muster.protocol.rest.ConfigProblems;
import dev.muster.protocol.rest.Reads;
import dev.muster.protocol.rest.WaitingPoll;
import dev.muster.protocol.rest.session.SessionSecrets;
import dev.muster.service.ErrorCode;
import dev.muster.service.Seconds;
import dev.muster.service.ServiceException;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.session.SessionId;
import dev.muster.session.Sessions;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** What requests about locks, elections and semaphores have in common. */
@Singleton
public class SyncRequests {
  /** Whether a claim keeps its place in the queue when the request's time is up. */
  public static final String STAY = "stay";

  public static final String TOKEN = "token";
  public static final String FORCE = "force";

  private static final int NAME = 5;
  static final int SESSION = 7;

  private final Claims claims;
  private final Sessions sessions;
  private final Ledger ledger;
  private final Reads reads;
  private final WaitingCalls watchers;
  private final Vertx vertx;

  SyncRequests(
      Claims claims,
      Sessions sessions,
      Ledger ledger,
      Reads reads,
      WaitingCalls watchers,
      Vertx vertx) {
    this.claims = claims;
    this.sessions = sessions;
    this.ledger = ledger;
    this.reads = reads;
    this.watchers = watchers;
    this.vertx = vertx;
  }

  // ---- what a path names

  static SyncKey key(RoutingContext context, Kind kind) {
    RequestPath path = RequestPath.of(context);
    return new SyncKey(ConfigProblems.namespace(path), kind, path.segment(NAME));
  }

  /** Several names in one segment, with commas between them. */
  static SortedSet<SyncKey> keys(RoutingContext context, Kind kind) {
    RequestPath path = RequestPath.of(context);
    String namespace = ConfigProblems.namespace(path);
    SortedSet<SyncKey> keys = new TreeSet<>();
    for (String name : path.segment(NAME).split(",", -1)) {
      if (!keys.add(new SyncKey(namespace, kind, name))) {
        throw new ServiceException(
            ErrorCode.INVALID_NAME,
            "The " + kind.text() + " '" + name + "' is listed more than once.");
      }
    }
    return keys;
  }

  private static long session(RoutingContext context) {
    return SessionSecrets.id(RequestPath.of(context).segment(SESSION));
  }

  // ---- claiming

  /**
   * Claims, waits as long as the request says, and answers how the claim stands.
   *
   * @param body what the client wants, once it is read
   */
  Uni<HttpResult> claim(
      RoutingContext context, Query query, Uni<SortedMap<SyncKey, Claim>> body, Shape shape) {
    long session = session(context);
    String secret = SessionSecrets.of(context);
    int waitSeconds = Headers.strictWaitSeconds(context);
    long request =
        query.flag(STAY)
            ? Claim.NO_REQUEST
            : ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    WaitingCalls.Ticket place = waitSeconds == 0 ? null : watchers.enter(HttpCalls.call(context));
    Patience patience = new Patience(place, waitSeconds, request);
    return body.flatMap(
            wanted -> {
              // Also if it is found out only while it is told.
              context.addEndHandler(
                  told -> {
                    if (told.failed()) {
                      abandon(wanted.keySet(), session, patience);
                    }
                  });
              return Uni.createFrom()
                  .completionStage(() -> sessions.keepAlive(session, secret))
                  .flatMap(alive -> granted(wanted, session, patience));
            })
        .map(standing -> shape.answer(standing).withRevision(ledger.local().revision()))
        .onTermination()
        .invoke(
            (answer, failure, cancelled) -> {
              if (place != null) {
                place.release();
              }
            });
  }

  /**
   * How long a request waits.
   *
   * @param place among those who do; absent if it does not
   * @param request its number; {@link Claim#NO_REQUEST} if its session waits on after it
   */
  private record Patience(WaitingCalls.@Nullable Ticket place, int waitSeconds, long request) {
    boolean stays() {
      return request == Claim.NO_REQUEST;
    }
  }

  /** Of a session that the request may speak for. */
  private Uni<Standing> granted(SortedMap<SyncKey, Claim> wanted, long session, Patience patience) {
    Collection<SyncKey> keys = wanted.keySet();
    SortedMap<SyncKey, Claim> asked = new TreeMap<>();
    wanted.forEach((key, claim) -> asked.put(key, claim.by(patience.request)));
    boolean waits = patience.stays() || patience.waitSeconds > 0;
    return Uni.createFrom()
        .completionStage(() -> claims.claim(asked, session, waits))
        .flatMap(
            standing ->
                patience.place == null || standing.isHeld()
                    ? Uni.createFrom().item(standing)
                    : await(patience.place, keys, session, standing, patience));
  }

  /** How a claim that stands so is told. */
  interface Shape {
    HttpResult answer(Standing standing);
  }

  private Uni<Standing> await(
      WaitingCalls.Ticket place,
      Collection<SyncKey> keys,
      long session,
      Standing standing,
      Patience patience) {
    SyncKey first = keys.iterator().next();
    WaitingPoll.Setting setting =
        new WaitingPoll.Setting(
            vertx, vertx.getOrCreateContext(), ledger, place, patience.waitSeconds);
    Uni<HttpResult> waited =
        Uni.createFrom()
            .emitter(
                emitter ->
                    new ClaimPoll(setting, emitter, first.waiter(session), standing.revision())
                        .begin());
    return waited
        .onFailure()
        .invoke(refused -> abandon(keys, session, patience))
        .flatMap(over -> Uni.createFrom().completionStage(() -> conclude(keys, session, patience)));
  }

  /** The client has gone, or may not any more: what it waited for is not granted to it. */
  private void abandon(Collection<SyncKey> keys, long session, Patience patience) {
    if (!patience.stays()) { // if it fails, its session's end does the same
      var unused = claims.abandon(keys, session, patience.request);
    }
  }

  private CompletableFuture<Standing> conclude(
      Collection<SyncKey> keys, long session, Patience patience) {
    try {
      State state = ledger.local();
      Standing standing = Claims.standing(state, keys, session);
      if (standing.isHeld()
          ? Claims.isKept(state, keys, session, patience.request)
          : patience.stays()) {
        return CompletableFuture.completedFuture(standing);
      }
      if (watchers.isDraining()) { // the time is not up: what it has waited shall count elsewhere
        return CompletableFuture.failedFuture(
            new UnavailableException(
                UnavailableException.Outcome.UNKNOWN,
                "This node is shutting down. The session keeps its place in the queue. Retry on"
                    + " another node or release the claim."));
      }
    } catch (RuntimeException gone) {
      // A fresh look tells why.
    }
    return claims.withdraw(keys, session, patience.request);
  }

  /** How a claim stands. */
  Uni<HttpResult> standing(RoutingContext context, Collection<SyncKey> keys, Shape shape) {
    Query query = Query.of(context, Set.of(Query.CONSISTENCY));
    long session = session(context);
    return reads
        .state(context, query)
        .map(
            state -> {
              ConfigProblems.demand(state, keys.iterator().next().namespace());
              return shape
                  .answer(Claims.standing(state, keys, session))
                  .withRevision(state.revision());
            });
  }

  // ---- releasing

  /** Releases, or waits no longer; an operator may do so for another one. */
  Uni<HttpResult> release(RoutingContext context, Collection<SyncKey> keys) {
    Query query =
        Query.of(context, Set.of(TOKEN, FORCE, ConfigProblems.AUTHOR, ConfigProblems.MESSAGE));
    long session = session(context);
    Long token =
        query.text(TOKEN) == null ? null : Long.valueOf(query.number(TOKEN, 0, 0, Long.MAX_VALUE));
    Uni<Released> released;
    if (query.flag(FORCE)) {
      Act act = forced(context, keys, session, query);
      released =
          Uni.createFrom()
              .completionStage(
                  () -> claims.release(keys, session, token, state -> recorded(state, act)));
    } else {
      if (query.text(ConfigProblems.AUTHOR) != null || query.text(ConfigProblems.MESSAGE) != null) {
        throw ServiceException.invalidParameter(
            ConfigProblems.AUTHOR, "and the parameter 'message' require 'force=true'");
      }
      String secret = SessionSecrets.of(context);
      released =
          Uni.createFrom()
              .completionStage(() -> sessions.keepAlive(session, secret))
              .flatMap(
                  alive ->
                      Uni.createFrom().completionStage(() -> claims.release(keys, session, token)));
    }
    return released.map(
        done -> {
          Map<String, Object> body = new LinkedHashMap<>();
          body.put("session", SessionId.format(session));
          body.put("released", done.keys().stream().map(SyncKey::name).toList());
          body.put(
              "notHeld",
              keys.stream().filter(key -> !done.keys().contains(key)).map(SyncKey::name).toList());
          body.put("revision", done.revision());
          return HttpResult.of(200).withRevision(done.revision()).withJson(body);
        });
  }

  private static List<Change> recorded(State state, Act act) {
    return AuditTrail.record(state, act);
  }

  private static Act forced(
      RoutingContext context, Collection<SyncKey> keys, long session, Query query) {
    SyncKey first = keys.iterator().next();
    return Acts.of(
        context,
        first.kind().text() + ".force-release",
        "namespaces/"
            + first.namespace()
            + '/'
            + first.kind().collection()
            + '/'
            + String.join(",", keys.stream().map(SyncKey::name).toList()),
        query.text(ConfigProblems.AUTHOR, ""),
        query.text(ConfigProblems.MESSAGE, ""),
        Map.of("session", SessionId.format(session)));
  }

  // ---- settings

  /** Sets what can be set, and answers with what is. */
  Uni<HttpResult> configure(RoutingContext context, SyncKey key, SyncSettings settings) {
    return Uni.createFrom()
        .completionStage(() -> claims.configure(key, settings))
        .map(
            revision -> {
              Map<String, Object> body = new LinkedHashMap<>();
              body.put("name", key.name());
              if (settings.permits() != null) {
                body.put("permits", settings.permits());
              }
              body.put("lockDelaySeconds", Seconds.ofMillis(settings.lockDelayMillis()));
              body.put("revision", revision);
              return HttpResult.of(200).withRevision(revision).withJson(body);
            });
  }

  /** Forgets one that nobody uses. */
  Uni<HttpResult> delete(RoutingContext context, Kind kind) {
    Query.of(context, Set.of());
    SyncKey key = key(context, kind);
    return Uni.createFrom()
        .completionStage(() -> claims.delete(key))
        .map(
            revision ->
                HttpResult.of(200)
                    .withRevision(revision)
                    .withJson(Map.of("name", key.name(), "revision", revision)));
  }

  /** Has the leader of an election tell something else of itself. */
  Uni<HttpResult> proclaim(RoutingContext context, SyncKey key, Uni<Claim> body) {
    Query query = Query.of(context, Set.of(TOKEN));
    long session = session(context);
    String secret = SessionSecrets.of(context);
    Long token =
        query.text(TOKEN) == null ? null : Long.valueOf(query.number(TOKEN, 0, 0, Long.MAX_VALUE));
    return body.flatMap(
            claim ->
                Uni.createFrom()
                    .completionStage(() -> sessions.keepAlive(session, secret))
                    .flatMap(
                        alive ->
                            Uni.createFrom()
                                .completionStage(
                                    () -> claims.proclaim(key, session, token, claim))))
        .map(
            revision ->
                HttpResult.of(200)
                    .withRevision(revision)
                    .withJson(Map.of("name", key.name(), "revision", revision)));
  }

  // ---- bodies

  static SortedMap<SyncKey, Claim> single(SyncKey key, Claim claim) {
    return new TreeMap<>(Map.of(key, claim));
  }

  static SyncSettings settings(@Nullable Long permits, @Nullable Long lockDelaySeconds) {
    long delayMillis =
        Seconds.toMillis(
            "lock.delay",
            lockDelaySeconds == null ? 0 : lockDelaySeconds,
            0,
            CoordinationLimits.LOCK_DELAY_MILLIS_MAX);
    return new SyncSettings(permits == null ? null : permits(permits), delayMillis);
  }

  /** What no {@code int} holds is no number of permits either. */
  static int permits(long permits) {
    return (int) Math.max(Integer.MIN_VALUE, Math.min(permits, Integer.MAX_VALUE));
  }

  /** How a claim of one stands. */
  static HttpResult answer(String session, SyncKey key, String tokenName, Standing standing) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("session", session);
    body.put(key.kind() == Kind.ELECTION ? "leads" : "held", standing.isHeld());
    if (standing.isHeld()) {
      body.put(tokenName, standing.tokens().get(key));
    } else {
      body.put("position", standing.position());
    }
    body.put("revision", standing.revision());
    return HttpResult.of(standing.isHeld() ? 200 : 202).withJson(body);
  }
}
