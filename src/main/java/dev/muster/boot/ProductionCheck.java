package dev.muster.boot;

import dev.muster.access.identity.AuthenticationMode;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.SecretException;
import dev.muster.store.raft.tls.Certificates;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.jspecify.annotations.Nullable;

/** Finds out what this node lacks of docs/operations/production.md, for {@code muster doctor}. */
@Singleton
class ProductionCheck {
  private static final Duration SCRAPED_WITHIN = Duration.ofMinutes(5);

  /** What a node in production needs. The API shows the names of those that it lacks. */
  private enum Gap {
    AUTHENTICATION,
    HTTPS,
    MEMBER_TLS,
    CERTIFICATE_RENEWAL,
    MASTER_KEY,
    BACKUPS,
    MONITORING;

    String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final Config config;
  private final MusterConfig muster;
  private final AuthenticationMode authentication;
  private final HttpsTls https;
  private final MasterKeys masterKeys;
  private final ScheduledBackups backups;
  private volatile @Nullable Long scrapedNanos;

  ProductionCheck(
      Config config,
      MusterConfig muster,
      AuthenticationMode authentication,
      HttpsTls https,
      MasterKeys masterKeys,
      ScheduledBackups backups) {
    this.config = config;
    this.muster = muster;
    this.authentication = authentication;
    this.https = https;
    this.masterKeys = masterKeys;
    this.backups = backups;
  }

  void recordScrapes(@Observes Router router) {
    router
        .get("/q/metrics")
        .order(-1)
        .handler(
            context -> {
              scrapedNanos = System.nanoTime();
              context.next();
            });
  }

  /** Returns the names of this node's gaps. Reads files, and so may block. */
  List<String> findGaps() {
    return Stream.of(Gap.values()).filter(gap -> !isMet(gap)).map(Gap::text).toList();
  }

  private boolean isMet(Gap gap) {
    return switch (gap) {
      case AUTHENTICATION -> authentication == AuthenticationMode.TOKENS;
      case HTTPS ->
          !config
              .getOptionalValue("quarkus.http.insecure-requests", String.class)
              .orElse("enabled")
              .equalsIgnoreCase("enabled");
      case MEMBER_TLS -> muster.cluster().tls().certificate().isPresent();
      case CERTIFICATE_RENEWAL -> areCertificatesFresh();
      case MASTER_KEY -> hasMasterKey();
      case BACKUPS -> backups.isUpToDate();
      case MONITORING -> {
        Long scraped = scrapedNanos;
        yield scraped != null && System.nanoTime() - scraped < SCRAPED_WITHIN.toNanos();
      }
    };
  }

  private boolean hasMasterKey() {
    try {
      return masterKeys.currentId() != null;
    } catch (SecretException unreadable) {
      return false;
    }
  }

  private boolean areCertificatesFresh() {
    Instant now = Instant.now();
    Path member = muster.cluster().tls().certificate().orElse(null);
    try {
      return https.certificates().stream().noneMatch(each -> Certificates.expiresSoon(each, now))
          && (member == null || !Certificates.expiresSoon(read(member), now));
    } catch (IOException | GeneralSecurityException unreadable) {
      return false;
    }
  }

  private static X509Certificate read(Path file) throws IOException, GeneralSecurityException {
    try (InputStream pem = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }
  }
}
