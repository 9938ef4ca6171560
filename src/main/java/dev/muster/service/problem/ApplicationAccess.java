package dev.muster.service.problem;

import dev.muster.access.AccessNodes;
import dev.muster.access.token.Token;
import dev.muster.certificate.Validity;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessMark;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.service.config.denial.Denials;
import dev.muster.service.config.denial.RefusedRegistrations;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the credentials of one namespace's processes. It keeps each application's verdict until
 * its processes change, the rules of access or the items do, or a credential reaches a deadline.
 * Not thread-safe.
 */
final class ApplicationAccess {
  /** What a secret imports also depends on this node's keys, which can change without a write. */
  private static final long KEPT_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

  private final String namespace;
  private final EffectiveConfigs configs;
  private final SortedMap<String, Verdict> byApplication = new TreeMap<>();
  private Processes processes = Processes.EMPTY;
  private long rulesRevision;

  /** The problems of one application, and the period in which time alone does not change them. */
  static final class Verdict {
    final Set<Finding> found = new LinkedHashSet<>();

    /** The tokens of its running processes that expire soon or have expired. */
    final Set<Token> expiring = new HashSet<>();

    private final long fromMillis;
    private long untilMillis;

    private Verdict(long nowMillis) {
      this.fromMillis = nowMillis;
      this.untilMillis = nowMillis + KEPT_MILLIS_MAX;
    }

    private void endAt(long millis) {
      if (millis >= fromMillis) {
        untilMillis = Math.min(untilMillis, millis);
      }
    }
  }

  ApplicationAccess(String namespace, EffectiveConfigs configs) {
    this.namespace = namespace;
    this.configs = configs;
  }

  /** Returns the verdicts by application, or by client if its application is unknown. */
  SortedMap<String, Verdict> judge(State state, long nowMillis) {
    long rulesNow =
        Stream.of(
                AccessNodes.PATH, NamespaceNodes.path(namespace), NamespaceNodes.configs(namespace))
            .mapToLong(path -> Processes.lastChange(state, path))
            .reduce(0, Math::max);
    Set<String> outdated = new HashSet<>();
    byApplication.forEach((name, verdict) -> {
      if (rulesNow != rulesRevision
          || nowMillis < verdict.fromMillis
          || nowMillis >= verdict.untilMillis) {
        outdated.add(name);
      }
    });
    Processes current = Processes.of(state, namespace, new RegisteredInstances());
    for (String client : current.changedSince(processes)) {
      Stream.concat(processes.ofClient(client).stream(), current.ofClient(client).stream())
          .forEach(each -> outdated.add(Objects.requireNonNullElse(each.application(), client)));
    }
    var denials = new Denials(state, namespace, configs, nowMillis);
    for (String name : outdated) {
      Stream<ClientProcess> own =
          Stream.concat(
              current.ofApplication(name).stream(),
              current.ofClient(name).stream().filter(each -> each.application() == null));
      List<ClientProcess> judged = ProcessAccess.judged(own).get(name);
      if (judged == null) {
        byApplication.remove(name);
      } else {
        byApplication.put(name, judge(state, denials, name, judged, nowMillis));
      }
    }
    processes = current;
    rulesRevision = rulesNow;
    return byApplication;
  }

  private Verdict judge(
      State state, Denials denials, String name, List<ClientProcess> judged, long nowMillis) {
    var verdict = new Verdict(nowMillis);
    var denied = denials.of(judged);
    for (String reason : new TreeSet<>(denied.values())) {
      verdict.found.add(ProblemKind.APPLICATION_DENIED.at(namespace, name, reason));
    }
    if (judged.stream().anyMatch(each -> !each.isEnded() && !each.hasKnownRights())) {
      verdict.found.add(ProblemKind.ACCESS_UNKNOWN.at(namespace, name, ""));
    }
    for (ClientProcess process : judged) {
      String refusal = RefusedRegistrations.find(state, namespace, process);
      if (refusal != null && !denied.containsKey(process)) {
        verdict.found.add(ProblemKind.PROCESS_UNREGISTERED.at(namespace, name, refusal));
      }
      Credential credential = process.identity().credential();
      if (credential == null) {
        continue;
      }
      Validity validity = credential.certificate();
      Token token = ProcessCredentials.token(state, credential);
      addDeadlines(verdict, validity, token);
      if (process.isEnded()) {
        continue;
      }
      String contender = ProcessMark.CONTENDER.find(state, namespace, process.identity());
      if (contender != null) {
        String detail =
            "The name %s belongs to '%s', and '%s' has used it."
                .formatted(process.client(), credential.name(), contender);
        verdict.found.add(ProblemKind.CLIENT_NAME_TAKEN.at(namespace, name, detail));
      }
      if (validity != null && validity.needsRenewal(Instant.ofEpochMilli(nowMillis))) {
        String detail = credential.name() + ", valid until " + validity.end();
        verdict.found.add(ProblemKind.CLIENT_CERTIFICATE_EXPIRING.at(namespace, name, detail));
      }
      if (token != null && token.isExpired(nowMillis + AccessProblems.NOTICE_MILLIS)) {
        verdict.expiring.add(token);
      }
    }
    return verdict;
  }

  private static void addDeadlines(
      Verdict verdict, @Nullable Validity certificate, @Nullable Token token) {
    if (certificate != null) {
      verdict.endAt(certificate.renewalTime().toEpochMilli());
      verdict.endAt(certificate.end().toEpochMilli());
    }
    Long expiresMillis = token == null ? null : token.expiresMillis();
    if (expiresMillis != null) {
      verdict.endAt(expiresMillis - AccessProblems.NOTICE_MILLIS);
      verdict.endAt(expiresMillis);
    }
  }
}
