package dev.muster.service.problem;

import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the applications that are denied, and the credentials that expire. Not thread-safe. */
final class AccessProblems {
  static final long NOTICE_MILLIS = Duration.ofDays(14).toMillis();

  private final EffectiveConfigs configs;
  private final Map<String, ApplicationAccess> byNamespace = new HashMap<>();

  AccessProblems(EffectiveConfigs configs) {
    this.configs = configs;
  }

  List<Finding> find(State state, long nowMillis) {
    List<Finding> found = new ArrayList<>();
    if (state.tree().find(Tokens.PATH) == null) {
      return found; // A cluster that has never had a token has no authentication.
    }
    Set<String> namespaces = state.tree().children(NamespaceNodes.PROCESSES).keySet();
    byNamespace.keySet().retainAll(namespaces);
    Set<Token> usedByProcesses = new HashSet<>();
    for (String namespace : namespaces) {
      Map<Token, Set<String>> users = new HashMap<>();
      byNamespace
          .computeIfAbsent(namespace, name -> new ApplicationAccess(name, configs))
          .judge(state, nowMillis)
          .forEach((name, verdict) -> {
            found.addAll(verdict.found);
            verdict.expiring.forEach(
                token -> users.computeIfAbsent(token, any -> new TreeSet<>()).add(name));
          });
      users.forEach(
          (token, names) -> found.add(expiry(token, namespace, true, nowMillis).affecting(names)));
      usedByProcesses.addAll(users.keySet());
    }
    Tokens.nodes(state)
        .forEach((name, node) -> addToken(Token.of(name, node), usedByProcesses, nowMillis, found));
    return found;
  }

  private static void addToken(
      Token token, Set<Token> usedByProcesses, long nowMillis, List<Finding> found) {
    if (token.name().equals("admin")) {
      found.add(ProblemKind.FIRST_TOKEN.at("", token.name(), ""));
    }
    // A token that was created for a few days, as for one job, is meant to expire.
    boolean isInUse =
        Objects.requireNonNullElse(token.lastUsedMillis(), 0L) > nowMillis - NOTICE_MILLIS
            && !token.isExpired(token.createdMillis() + NOTICE_MILLIS + Timeline.TOLERANCE_MILLIS);
    if (token.isExpired(nowMillis + NOTICE_MILLIS)
        && !usedByProcesses.contains(token)
        && (isInUse || !token.isExpired(nowMillis))) {
      found.add(expiry(token, "", isInUse, nowMillis));
    }
  }

  private static Finding expiry(Token token, String namespace, boolean isInUse, long nowMillis) {
    ProblemKind soon = isInUse ? ProblemKind.TOKEN_EXPIRING : ProblemKind.IDLE_TOKEN_EXPIRING;
    Instant end = Instant.ofEpochSecond(Objects.requireNonNull(token.expiresMillis()) / 1_000);
    return (token.isExpired(nowMillis) ? ProblemKind.TOKEN_EXPIRED : soon)
        .at(namespace, token.name(), end);
  }
}
