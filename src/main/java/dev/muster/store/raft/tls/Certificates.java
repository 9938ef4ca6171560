package dev.muster.store.raft.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The rule for when a certificate must be renewed. */
public final class Certificates {
  private Certificates() {}

  /**
   * Returns whether less than a tenth of the validity period remains, or less than four days. Only
   * the first rule applies to a certificate for up to two days, which a program must be renewing.
   */
  public static boolean expiresSoon(X509Certificate certificate, Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration validity = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(validity.dividedBy(10)))
        || (validity.toDays() > 2 && now.isAfter(end.minus(Duration.ofDays(4))));
  }
}
