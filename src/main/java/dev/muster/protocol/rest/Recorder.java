package dev.muster.protocol.rest;

import dev.muster.access.Identity;
import dev.muster.audit.Act;
import dev.muster.audit.Attempt;
import dev.muster.audit.Journal;
import dev.muster.audit.Outcome;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.http.HttpCalls;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.service.ErrorCode;
import dev.muster.service.Errors;
import dev.muster.service.ServiceException;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Has the audit trail tell of a request before its sender is answered: nobody learns that something
 * is done that the trail does not know of.
 */
@Singleton
public class Recorder {
  private static final String KEY = Recorder.class.getName();
  private static final String PROBLEM = KEY + ".problem";
  private static final String ACT = KEY + ".act";
  private static final String REVEALS = KEY + ".reveals";

  /** For who hangs up before the answer: what they have asked for may be done all the same. */
  private static final HttpResult NONE = HttpResult.of(500);

  /** Of {@code /api/v1/}: a subject is what comes behind. */
  private static final int BASE_SEGMENTS = 2;

  private final Journal journal;

  public Recorder(Journal journal) {
    this.journal = journal;
  }

  // ---- while the request is worked on

  /** Sees to it that the request is recorded, if it is to be. */
  public void follow(RoutingContext context) {
    context.put(KEY, this);
    HttpMethod method = context.request().method();
    if (method != HttpMethod.GET && method != HttpMethod.HEAD) {
      context.addEndHandler(
          ended -> {
            if (ended.failed()) {
              record(context, NONE);
            }
          });
    }
  }

  /** Why the request was not done. */
  public static void tell(RoutingContext context, ServiceException problem) {
    context.put(PROBLEM, problem);
  }

  /** What else there is to know of what the request does. */
  static void tell(RoutingContext context, Act act) {
    context.put(ACT, act);
  }

  /** The answer may tell a secret. */
  public static void reveals(RoutingContext context) {
    context.put(REVEALS, true);
  }

  // ---- at its end

  /**
   * Records the request, if it is to be.
   *
   * @return ends when that is done; null if there is nothing to wait for
   */
  public static @Nullable Future<Void> record(RoutingContext context, HttpResult answer) {
    Recorder recorder = context.get(KEY);
    if (recorder == null) {
      return null;
    }
    HttpMethod method = context.request().method();
    boolean refused = answer.status() == 401 || answer.status() == 403;
    boolean toldSecret =
        answer.status() == 200
            && context.get(REVEALS) != null
            && Authenticator.of(context).kind().isPerson();
    if (!refused && !toldSecret && (method == HttpMethod.GET || method == HttpMethod.HEAD)) {

      return null; // most of them: not worth a closer look
    }
    RequestPath path = RequestPath.of(context);
    String query = Query.ifReadable(context.request().query());
    AuditRules.Rule rule = AuditRules.of(method, path, query);
    if (toldSecret && rule.ordinary()) {
      rule = AuditRules.REVEAL;
    }
    ServiceException problem = context.get(PROBLEM);
    boolean anonymousRead = problem != null && problem.code() == ErrorCode.TOKEN_NEEDED;
    if (rule.ordinary() && (!refused || anonymousRead)) {
      return null;
    }
    context.remove(KEY);
    Outcome outcome = outcome(answer.status(), problem);
    String from = HttpCalls.address(context);
    if (!recorder.journal.admits(outcome, from)) {
      return null;
    }
    Identity who = Authenticator.of(context);
    Act act = context.get(ACT);
    Attempt attempt =
        new Attempt(
            who.name(),
            who.kind() == Identity.Kind.ANYONE ? "" : who.kind().text(),
            Query.peek(query, ConfigProblems.AUTHOR, ""),
            from,
            rule.action(),
            act == null ? subject(path) : act.subject(),
            Query.peek(query, ConfigProblems.MESSAGE, ""),
            outcome,
            problem == null ? null : problem.code().text(),
            outcome == Outcome.DONE ? Math.max(0, answer.revision()) : 0,
            facts(outcome, problem, act));
    return Future.fromCompletionStage(
        recorder.journal.record(attempt), context.vertx().getOrCreateContext());
  }

  private static String subject(RequestPath path) {
    return path.segments().size() > BASE_SEGMENTS ? path.from(BASE_SEGMENTS) : "";
  }

  private static Map<String, String> facts(
      Outcome outcome, @Nullable ServiceException problem, @Nullable Act act) {
    Map<String, String> facts = new TreeMap<>(act == null ? Map.of() : act.facts());
    if (outcome == Outcome.REFUSED && problem != null) {
      facts.put("why", problem.detail()); // names who may not do what, and no contents
    }
    return facts;
  }

  private static Outcome outcome(int status, @Nullable ServiceException problem) {
    if (status < 400) {
      return Outcome.DONE;
    }
    if (status == 401 || status == 403) {
      return Outcome.REFUSED;
    }
    boolean mayBeDone =
        problem == null
            ? status >= 500
            : problem.code() == ErrorCode.INTERNAL_ERROR
                || problem.code() == ErrorCode.INCOMPLETE_TRANSFER
                || (problem.code() == ErrorCode.UNAVAILABLE
                    && !Errors.NOT_DONE.equals(problem.members().get(Errors.OUTCOME)));
    return mayBeDone ? Outcome.UNKNOWN : Outcome.FAILED;
  }
}
// LEGACY
