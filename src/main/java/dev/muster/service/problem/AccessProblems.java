package dev.muster.service.problem;

import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.certificate.Validity;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ContestedNames;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.service.config.denial.Denials;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.core.Timeline;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the applications that are denied, and the credentials that expire. Single-use. */
final class AccessProblems {
  private static final long NOTICE_MILLIS = Duration.ofDays(14).toMillis();

  private final State state;
  private final long nowMillis;
  private final Set<Finding> found = new LinkedHashSet<>();
  private final Set<Token> usedByProcesses = new HashSet<>();

  AccessProblems(State state, long nowMillis) {
    this.state = state;
    this.nowMillis = nowMillis;
  }

  Set<Finding> find(EffectiveConfigs configs) {
    if (state.tree().find(Tokens.PATH) == null) {
      return found; // A cluster that has never had a token has no authentication.
    }
    for (String namespace : state.tree().children(NamespaceNodes.PROCESSES).keySet()) {
      addApplications(namespace, configs);
    }
    Tokens.nodes(state).forEach((name, node) -> addToken(Token.of(name, node)));
    return found;
  }

  private void addApplications(String namespace, EffectiveConfigs configs) {
    var denials = new Denials(state, namespace, configs, nowMillis);
    Map<Token, Set<String>> users = new HashMap<>();
    List<ClientProcess> all = Processes.of(state, namespace, new RegisteredInstances()).all();
    for (var group : ProcessAccess.judged(all.stream()).entrySet()) {
      String name = group.getKey();
      for (String reason : new TreeSet<>(denials.of(group.getValue()).values())) {
        found.add(ProblemKind.APPLICATION_DENIED.at(namespace, name, reason));
      }
      if (group.getValue().stream().anyMatch(each -> !each.isEnded() && !each.hasKnownRights())) {
        found.add(ProblemKind.ACCESS_UNKNOWN.at(namespace, name, ""));
      }
      for (ClientProcess process : group.getValue()) {
        Credential credential = process.isEnded() ? null : process.identity().credential();
        if (credential == null) {
          continue;
        }
        String contender = ContestedNames.contender(state, namespace, process.identity());
        if (contender != null) {
          String detail =
              "The name %s belongs to '%s', and '%s' has used it."
                  .formatted(process.client(), credential.name(), contender);
          found.add(ProblemKind.CLIENT_NAME_TAKEN.at(namespace, name, detail));
        }
        Validity validity = credential.certificate();
        if (validity != null && validity.needsRenewal(Instant.ofEpochMilli(nowMillis))) {
          String detail = credential.name() + ", valid until " + validity.end();
          found.add(ProblemKind.CLIENT_CERTIFICATE_EXPIRING.at(namespace, name, detail));
        }
        Token token = ProcessCredentials.token(state, credential);
        if (token != null && token.isExpired(nowMillis + NOTICE_MILLIS)) {
          users.computeIfAbsent(token, any -> new TreeSet<>()).add(name);
        }
      }
    }
    users.forEach((token, names) -> found.add(expiry(token, namespace, true).affecting(names)));
    usedByProcesses.addAll(users.keySet());
  }

  private void addToken(Token token) {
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
      found.add(expiry(token, "", isInUse));
    }
  }

  private Finding expiry(Token token, String namespace, boolean isInUse) {
    ProblemKind soon = isInUse ? ProblemKind.TOKEN_EXPIRING : ProblemKind.IDLE_TOKEN_EXPIRING;
    Instant end = Instant.ofEpochSecond(Objects.requireNonNull(token.expiresMillis()) / 1_000);
    return (token.isExpired(nowMillis) ? ProblemKind.TOKEN_EXPIRED : soon)
        .at(namespace, token.name(), end);
  }
}
