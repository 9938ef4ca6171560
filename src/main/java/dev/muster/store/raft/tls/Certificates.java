package dev.muster.store.raft.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The rule for when a certificate must be renewed. */
public final class Certificates {
  private Certificates() {}

  /** Returns whether less than a tenth of the validity period remains, so renewal is overdue. */
  public static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(validity.dividedBy(10)));
  }
}
