package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.audit.AuditLog;
import dev.muster.certificate.Certificates;
import dev.muster.certificate.Validity;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.SecretException;
import dev.muster.discovery.health.runner.CheckRunner;
import dev.muster.protocol.consul.RefusedRegistrationLog;
import dev.muster.service.problem.ProblemKind;
import dev.muster.store.leader.Heartbeats;
import dev.muster.store.replicated.peer.ClusterNodes;
import io.vertx.core.http.ClientAuth;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what this node lacks of docs/operations/production.md, which of its certificates
 * expire, and whether it is overloaded or has trouble with its health checks, backups or audit log.
 */
@Singleton
class ProductionCheck {
  private static final Duration SCRAPED_WITHIN = Duration.ofMinutes(5);

  private final Config config;
  private final MusterConfig muster;
  private final AuthenticationMode authentication;
  private final HttpsTls https;
  private final MasterKeys masterKeys;
  private final ScheduledBackups backups;
  private final AuditLog auditLog;
  private final Heartbeats heartbeats;
  private final CheckRunner checks;
  private final RefusedRegistrationLog refusals;
  private volatile @Nullable Long scrapedNanos;

  ProductionCheck(
      Config config,
      MusterConfig muster,
      AuthenticationMode authentication,
      HttpsTls https,
      MasterKeys masterKeys,
      ScheduledBackups backups,
      AuditLog auditLog,
      Heartbeats heartbeats,
      CheckProducer.ActiveChecks checks,
      RefusedRegistrationLog refusals) {
    this.config = config;
    this.muster = muster;
    this.authentication = authentication;
    this.https = https;
    this.masterKeys = masterKeys;
    this.backups = backups;
    this.auditLog = auditLog;
    this.heartbeats = heartbeats;
    this.checks = checks.runner();
    this.refusals = refusals;
  }

  void recordScrapes(@Observes Router router) {
    router
        .get("/q/metrics")
        .order(-1)
        .handler(context -> {
          scrapedNanos = System.nanoTime();
          context.next();
        });
  }

  /** Runs the checks. Reads files, and so may block. */
  ClusterNodes.OwnChecks run() {
    String plain =
        config.getOptionalValue("quarkus.http.insecure-requests", String.class).orElse("enabled");
    Long scraped = scrapedNanos;
    Map<ProblemKind, Boolean> lacks = new LinkedHashMap<>();
    lacks.put(ProblemKind.NO_AUTHENTICATION, authentication != AuthenticationMode.TOKENS);
    lacks.put(ProblemKind.NO_HTTPS, plain.equalsIgnoreCase("enabled"));
    lacks.put(ProblemKind.NO_MEMBER_TLS, muster.cluster().tls().certificate().isEmpty());
    lacks.put(ProblemKind.NO_MASTER_KEY, !hasMasterKey());
    lacks.put(
        muster.backup().dir().isEmpty() ? ProblemKind.NO_BACKUPS : ProblemKind.BACKUP_STALE,
        !backups.isUpToDate());
    lacks.put(
        ProblemKind.NO_MONITORING,
        scraped == null || System.nanoTime() - scraped > SCRAPED_WITHIN.toNanos());
    lacks.values().removeIf(isLacking -> !isLacking);

    Map<String, String> found = new LinkedHashMap<>();
    lacks.keySet().forEach(kind -> found.put(kind.name(), ""));
    checkCertificates(found);
    List<String> gaps =
        found.keySet().stream().map(kind -> ProblemKind.valueOf(kind).check).distinct().toList();
    if (backups.isFailing()) {
      found.put(ProblemKind.BACKUP_FAILING.name(), "");
    }
    Path predecessor = backups.predecessor();
    if (predecessor != null) {
      found.put(ProblemKind.CLUSTER_REPLACED.name(), predecessor.toString());
    }
    int lostRecords = auditLog.lostRecords();
    if (lostRecords > 0) {
      found.put(ProblemKind.AUDIT_FAILING.name(), Integer.toString(lostRecords));
    }
    if (heartbeats.isOverloaded()) {
      found.put(ProblemKind.MEMBER_OVERLOADED.name(), "");
    }
    int disputed = checks.disputed();
    if (disputed > 0) {
      found.put(ProblemKind.CHECKS_DISPUTED.name(), Integer.toString(disputed));
    }
    long lateMillis = checks.lateMillis();
    if (lateMillis > 0) {
      found.put(ProblemKind.CHECKS_LATE.name(), Long.toString(lateMillis / 1_000));
    }
    refusals
        .latest(System.nanoTime())
        .ifPresent(refusal -> found.put(ProblemKind.REGISTRATION_REFUSED.name(), refusal));
    return new ClusterNodes.OwnChecks(gaps, found);
  }

  private boolean hasMasterKey() {
    try {
      return masterKeys.currentId() != null;
    } catch (SecretException unreadable) {
      return false;
    }
  }

  private void checkCertificates(Map<String, String> found) {
    var tls = muster.cluster().tls();
    try {
      https.certificates().forEach(each -> check("HTTPS", each, Instant.now(), found));
      if (muster.access().clientCertificates() != ClientAuth.NONE) {
        https.clientAuthorities().forEach(each -> check("client CA", each, Instant.now(), found));
      }
      for (Path file : Stream.concat(tls.certificate().stream(), tls.ca().stream()).toList()) {
        for (X509Certificate each : Certificates.parse(Files.readAllBytes(file))) {
          check(file.getFileName().toString(), each, Instant.now(), found);
        }
      }
    } catch (IOException | GeneralSecurityException unreadable) {
      found.putIfAbsent(ProblemKind.CERTIFICATE_EXPIRING.name(), "its file cannot be read");
    }
  }

  static void check(
      String name, X509Certificate certificate, Instant now, Map<String, String> found) {
    Instant end = certificate.getNotAfter().toInstant();
    if (Validity.of(certificate).needsRenewal(now)) {
      var kind =
          end.isBefore(now) ? ProblemKind.CERTIFICATE_EXPIRED : ProblemKind.CERTIFICATE_EXPIRING;
      var subject = certificate.getSubjectX500Principal();
      found.putIfAbsent(kind.name(), "%s (%s), valid until %s".formatted(name, subject, end));
    }
  }
}
