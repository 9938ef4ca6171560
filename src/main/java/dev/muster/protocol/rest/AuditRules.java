package dev.muster.protocol.rest;

import dev.muster.protocol.http.Query;
import dev.muster.protocol.http.RequestPath;
import dev.muster.protocol.http.SingleSignOn;
import io.vertx.core.http.HttpMethod;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the audit trail calls a request, and whether it has it: all of this door's rules. The
 * ordinary life of programs is not in it, for it would hide the rest: their registrations,
 * heartbeats, sessions, locks and questions. What is refused always is.
 */
final class AuditRules {
  /** Of a request that nobody has thought of; a test sees to it that there is none. */
  static final String UNKNOWN = "unknown";

  /** Of any question that people have asked, and were told a secret. */
  static final Rule REVEAL = recorded("secret.reveal");

  private static final String SIGN_IN = "sign-in";
  private static final String SIGN_ON = SingleSignOn.PATH.substring(1);

  private static final int TOP = 2;
  private static final int KIND = 4;
  private static final int NAME = 5;

  private AuditRules() {}

  /**
   * What a request is to the audit trail.
   *
   * @param action what it is called there
   * @param ordinary whether it is there only if it is refused
   */
  record Rule(String action, boolean ordinary) {}

  static Rule of(HttpMethod method, RequestPath path, @Nullable String query) {
    List<String> segments = path.segments();
    if (method == HttpMethod.GET && path.from(0).equals(SIGN_ON)) {
      return recorded(SIGN_IN); // once the browser is back from the provider: see Recorder
    }
    if (segments.size() > TOP && path.from(TOP).equals("cluster/backup")) {
      return recorded("backup.save");
    }
    if (method == HttpMethod.GET || method == HttpMethod.HEAD) {
      return ordinary("read");
    }
    String verb = verb(method);
    return switch (segments.size() <= TOP ? "" : segments.get(TOP)) {
      case AccessRules.NAMESPACES ->
          segments.size() <= KIND
              ? recorded("namespace" + verb)
              : inNamespace(verb, segments, query);
      case "access" -> access(verb, segments);
      case "cluster" -> recorded("settings" + verb);
      case "hosts" -> recorded("maintenance" + verb);
      case "zones" -> recorded("protection" + verb);
      case "tree" -> tree(verb, query);
      case "poll" -> ordinary("read");
      case "sessions" -> ordinary("session" + verb);
      default -> recorded(UNKNOWN);
    };
  }

  private static String verb(HttpMethod method) {
    return switch (method.name()) {
      case "DELETE" -> ".delete";
      case "POST" -> ".create";
      default -> ".put"; // as a whole or in part
    };
  }

  private static Rule access(String verb, List<String> segments) {
    return switch (segments.size() <= TOP + 1 ? "" : segments.get(TOP + 1)) {
      case "roles" -> recorded("role" + verb);
      case "tokens" -> recorded("token" + verb);
      case "users" -> recorded("user" + verb);
      case "password" -> recorded("user.password");
      case "session" -> verb.equals(".create") ? recorded(SIGN_IN) : ordinary("sign-out");
      default -> recorded(UNKNOWN);
    };
  }

  private static Rule inNamespace(String verb, List<String> segments, @Nullable String query) {
    String kind = segments.get(KIND);
    return switch (kind) {
      case AccessRules.CONFIGS -> recorded("config" + verb);
      case "metadata" -> recorded("metadata" + verb);
      case "properties" -> recorded("property" + verb);
      case "schemas" -> recorded("schema" + verb);
      case "history" -> recorded("config.restore");
      case "rollouts" -> rollout(verb, query);
      case "change-requests" -> changeRequest(verb, segments, query);
      case "restore" -> transfer("namespace.restore", query);
      case "import", "copy" -> transfer("config." + kind, query);
      case AccessRules.SERVICES -> service(verb, segments);
      case "instances" -> ordinary("instance.put");
      case "diff", "effective" -> ordinary("read");
      case "reports" -> ordinary("report.put");
      case "locks", "elections", "semaphores" -> {
        String one = kind.substring(0, kind.length() - 1);
        yield isOn(query, "force") ? recorded(one + ".force-release") : ordinary(one + verb);
      }
      case "counters", "barriers", "double-barriers", "groups", "queues" ->
          ordinary(kind.substring(0, kind.length() - 1) + verb);
      default -> recorded(UNKNOWN);
    };
  }

  private static Rule rollout(String verb, @Nullable String query) {
    return recorded(
        !verb.equals(".create")
            ? "rollout" + verb
            : isOn(query, "promote") ? "rollout.promote" : "rollout.change");
  }

  private static Rule changeRequest(String verb, List<String> segments, @Nullable String query) {
    if (!verb.equals(".create") || segments.size() == NAME) {
      return recorded("change-request" + verb);
    }
    String action = Query.peek(query, "action", "publish");
    return recorded(
        "change-request."
            + switch (action) {
              case "approve", "unapprove", "reject", "comment", "rebase" -> action;
              default ->
                  isOn(query, "force")
                      ? "force-publish"
                      : Query.peek(query, "at", "").isEmpty() ? "publish" : "schedule";
            });
  }

  /** What only tells what it would do does nothing. */
  private static Rule transfer(String action, @Nullable String query) {
    return isOn(query, "dryRun") ? ordinary("read") : recorded(action);
  }

  private static Rule service(String verb, List<String> segments) {
    if (segments.size() <= NAME + 1) {
      return recorded("service" + verb);
    }
    return switch (segments.get(NAME + 1)) {
      case "weights" -> recorded("weights" + verb);
      case "protection" -> recorded("protection" + verb);
      case "subscribers" -> ordinary("subscriber" + verb);
      case "instances" ->
          segments.get(segments.size() - 1).equals("drain") && segments.size() == NAME + 4
              ? recorded("drain" + verb)
              : ordinary("instance" + verb);
      default -> recorded(UNKNOWN);
    };
  }

  /** Nodes that come and go with a program, or are numbered for it, are its own. */
  private static Rule tree(String verb, @Nullable String query) {
    boolean ofProgram =
        !Query.peek(query, "session", "").isEmpty()
            || !Query.peek(query, "ttlSeconds", "").isEmpty()
            || isOn(query, "sequential");
    return new Rule("node" + verb, ofProgram);
  }

  static boolean isOn(@Nullable String query, String flag) {
    return !Query.peek(query, flag, "false").equals("false");
  }

  private static Rule recorded(String action) {
    return new Rule(action, false);
  }

  private static Rule ordinary(String action) {
    return new Rule(action, true);
  }
}
// LEGACY
