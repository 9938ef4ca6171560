package dev.muster.service.problem;

import java.util.List;
import java.util.Locale;

/** What can be wrong. The names are public, and {@code messages.properties} has the texts. */
public enum ProblemKind {
  QUORUM_LOST("quorum", Severity.CRITICAL, Scope.CLUSTER),
  MEMBER_UNREACHABLE("members", Severity.CRITICAL, Scope.MEMBER),
  MEMBER_NOT_READY("quorum", Severity.CRITICAL, Scope.MEMBER),
  NO_REDUNDANCY("redundancy", Severity.ADVICE, Scope.CLUSTER),
  VERSIONS_DIFFER("versions", Severity.ADVICE, Scope.MEMBER),
  MEMBER_LAGGING("replication", Severity.WARNING, Scope.MEMBER),
  MEMBER_OVERLOADED("members", Severity.WARNING, Scope.MEMBER),
  CHECKS_DISPUTED("members", Severity.WARNING, Scope.MEMBER),
  CHECKS_LATE("members", Severity.WARNING, Scope.MEMBER),
  CLOCK_SKEW("clocks", Severity.WARNING, Scope.MEMBER),
  DISK_FULL("disk", Severity.CRITICAL, Scope.MEMBER),
  AUDIT_FAILING("disk", Severity.CRITICAL, Scope.MEMBER),
  DISK_LOW("disk", Severity.WARNING, Scope.MEMBER),
  DATA_NEAR_LIMIT("data", Severity.WARNING, Scope.CLUSTER),
  RECORDS_DROPPED("applications", Severity.WARNING, Scope.CLUSTER),
  MASTER_KEY_UNUSABLE("secrets", Severity.CRITICAL, Scope.MEMBER),
  MASTER_KEY_UNSHARED("secrets", Severity.ADVICE, Scope.MEMBER),
  MASTER_KEY_UNUSED("secrets", Severity.ADVICE, Scope.CLUSTER),
  MASTER_KEY_NOT_FIRST("secrets", Severity.ADVICE, Scope.MEMBER),
  MASTER_KEY_REWRAPPING("secrets", Severity.ADVICE, Scope.CLUSTER),
  MASTER_KEY_RETIRED("secrets", Severity.ADVICE, Scope.MEMBER),
  CERTIFICATE_EXPIRED("certificate-renewal", Severity.CRITICAL, Scope.MEMBER),
  CERTIFICATE_EXPIRING("certificate-renewal", Severity.WARNING, Scope.MEMBER),
  CLIENT_CERTIFICATE_EXPIRING("certificate-renewal", Severity.WARNING, Scope.APPLICATION),
  CA_EXPIRING("certificate-renewal", Severity.WARNING, Scope.NAMESPACE),
  CLUSTER_REPLACED("backups", Severity.CRITICAL, Scope.MEMBER),
  BACKUP_FAILING("backups", Severity.WARNING, Scope.MEMBER),
  BACKUP_STALE("backups", Severity.WARNING, Scope.CLUSTER),
  NO_BACKUPS("backups", Severity.ADVICE, Scope.CLUSTER),
  FEW_VOTERS("voters", Severity.ADVICE, Scope.CLUSTER),
  NO_AUTHENTICATION("authentication", Severity.ADVICE, Scope.MEMBER),
  NO_HTTPS("https", Severity.ADVICE, Scope.MEMBER),
  NO_MEMBER_TLS("member-tls", Severity.ADVICE, Scope.MEMBER),
  NO_MASTER_KEY("master-key", Severity.ADVICE, Scope.MEMBER),
  NO_MONITORING("monitoring", Severity.ADVICE, Scope.MEMBER),
  FIRST_TOKEN("first-token", Severity.ADVICE, Scope.TOKEN),
  TOKEN_EXPIRED("token-expiry", Severity.WARNING, Scope.TOKEN),
  TOKEN_EXPIRING("token-expiry", Severity.WARNING, Scope.TOKEN),
  IDLE_TOKEN_EXPIRING("token-expiry", Severity.ADVICE, Scope.TOKEN),
  QUOTA_NEAR_LIMIT("quotas", Severity.WARNING, Scope.NAMESPACE),
  SUPERSEDED("superseded", Severity.WARNING, Scope.NAMESPACE),
  NO_DEFAULT_ROLLOUT("default-rollout", Severity.ADVICE, Scope.NAMESPACE),
  APPLICATION_DENIED("applications", Severity.CRITICAL, Scope.APPLICATION),
  PROCESS_UNREGISTERED("applications", Severity.WARNING, Scope.APPLICATION, Harm.NOW),
  ACCESS_UNKNOWN("applications", Severity.ADVICE, Scope.APPLICATION),
  CLIENT_NAME_TAKEN("applications", Severity.NOTICE, Scope.APPLICATION),
  CONFIG_BROKEN("applications", Severity.CRITICAL, Scope.APPLICATION),
  CONFIG_REJECTED("applications", Severity.CRITICAL, Scope.ITEM),
  RESTART_NEEDED("applications", Severity.NOTICE, Scope.APPLICATION),
  BUILD_NEEDED("applications", Severity.NOTICE, Scope.APPLICATION),
  RESTARTS_WAITING("applications", Severity.NOTICE, Scope.APPLICATION),
  RESTARTS_STOPPED("applications", Severity.WARNING, Scope.APPLICATION),
  NO_HEALTHY_INSTANCE("instances", Severity.CRITICAL, Scope.SERVICE),
  INSTANCES_UNHEALTHY("instances", Severity.NOTICE, Scope.SERVICE),
  SERVICE_DRAINED("instances", Severity.NOTICE, Scope.SERVICE, Harm.NOW),
  SERVICE_LOST("instances", Severity.WARNING, Scope.SERVICE, Harm.NOW),
  SERVICE_DEGRADED("instances", Severity.WARNING, Scope.SERVICE, Harm.NOW),
  SERVICE_ENDED("instances", Severity.NOTICE, Scope.SERVICE, Harm.NOW),
  SERVICE_IMPAIRED("instances", Severity.NOTICE, Scope.SERVICE, Harm.SOON),
  SERVICE_PROTECTED("instances", Severity.WARNING, Scope.SERVICE),
  INSTANCE_DISPLACED("instances", Severity.NOTICE, Scope.SERVICE),
  INSTANCES_UNCHECKED("instances", Severity.WARNING, Scope.SERVICE),
  REGISTRATION_REFUSED("instances", Severity.NOTICE, Scope.MEMBER),
  ZONE_PROTECTED("zones", Severity.WARNING, Scope.ZONE),
  HOST_MAINTENANCE("zones", Severity.NOTICE, Scope.HOST),
  ROLLOUT_HALTED("changes", Severity.WARNING, Scope.ITEM),
  ROLLOUT_PAUSED("changes", Severity.WARNING, Scope.ITEM),
  ROLLOUT_STALLED("changes", Severity.WARNING, Scope.ITEM),
  ROLLOUT_WAITING("changes", Severity.NOTICE, Scope.ITEM),
  BAKE_FAILED("changes", Severity.CRITICAL, Scope.ITEM),
  CHANGE_INCOMPLETE("changes", Severity.WARNING, Scope.NAMESPACE, Harm.NOW),
  REQUESTS_FAILING("changes", Severity.WARNING, Scope.APPLICATION, Harm.NOW),
  APPLICATION_FAILING("changes", Severity.NOTICE, Scope.APPLICATION, Harm.NOW),
  SCHEDULE_MISSED("changes", Severity.WARNING, Scope.REQUEST),
  SOURCE_FAILING("sources", Severity.WARNING, Scope.SOURCE),
  SOURCE_STOPPED("sources", Severity.WARNING, Scope.SOURCE),
  BRIDGE_FAILING("bridges", Severity.WARNING, Scope.BRIDGE),
  BRIDGE_INCOMPLETE("bridges", Severity.WARNING, Scope.BRIDGE),
  BRIDGE_UNSYNCED("bridges", Severity.WARNING, Scope.BRIDGE),
  REGION_LAGGING("bridges", Severity.WARNING, Scope.BRIDGE),
  WEBHOOK_FAILING("webhooks", Severity.WARNING, Scope.WEBHOOK),
  WEBHOOK_DROPPING("webhooks", Severity.WARNING, Scope.WEBHOOK);

  /** The worst comes first. Advice is about the setup, and a notice raises no alert. */
  public enum Severity {
    CRITICAL,
    WARNING,
    ADVICE,
    NOTICE
  }

  /**
   * When a problem hurts, which orders the list. It follows from the severity unless a kind says
   * otherwise: a drained service raises no alert, but its callers fail all the same.
   */
  public enum Harm {
    NOW,
    SOON,
    NONE
  }

  /** What a problem's subject is, which decides who may see it. */
  public enum Scope {
    CLUSTER,
    MEMBER,
    TOKEN,
    ZONE,
    HOST,
    NAMESPACE,
    APPLICATION,
    ITEM,
    REQUEST,
    SERVICE,
    SOURCE,
    BRIDGE,
    WEBHOOK
  }

  /** The line of {@code muster doctor} that shows it. */
  public final String check;

  public final Severity severity;
  public final Scope scope;
  private final Harm harm;

  ProblemKind(String check, Severity severity, Scope scope) {
    this(
        check,
        severity,
        scope,
        switch (severity) {
          case CRITICAL -> Harm.NOW;
          case WARNING -> Harm.SOON;
          case ADVICE, NOTICE -> Harm.NONE;
        });
  }

  ProblemKind(String check, Severity severity, Scope scope, Harm harm) {
    this.check = check;
    this.severity = severity;
    this.scope = scope;
    this.harm = harm;
  }

  /** Returns a problem of this kind. Each argument is empty if it does not apply. */
  public Finding at(String namespace, String subject, Object detail) {
    List<String> affected =
        scope == Scope.APPLICATION || scope == Scope.SERVICE ? List.of(subject) : List.of();
    return new Finding(
        this, severity, harm, namespace, subject, detail.toString(), affected, List.of(), 0, null);
  }

  /** Returns whether a service is down. Its callers can make such a problem critical. */
  boolean isOutage() {
    return switch (this) {
      case NO_HEALTHY_INSTANCE, SERVICE_DRAINED, SERVICE_LOST, SERVICE_ENDED -> true;
      default -> false;
    };
  }

  /** Returns the public name of a kind, a severity, a scope or a harm. */
  public static String text(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns whether the detail names an application's credential or the grants that it lacks. */
  boolean namesCredential() {
    return this == APPLICATION_DENIED
        || this == CLIENT_NAME_TAKEN
        || this == CLIENT_CERTIFICATE_EXPIRING;
  }
}
