package dev.muster.certificate;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/** The period in which a certificate is valid. */
public record Validity(Instant start, Instant end) {
  private static final Duration NOTICE_MIN = Duration.ofDays(4);

  public static Validity of(X509Certificate certificate) {
    return new Validity(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  /** Returns whether the period is so short that a program must renew the certificate. */
  public boolean isShort() {
    return Duration.between(start, end).toDays() < 3;
  }

  /** Returns whether less than a tenth of the period remains, so renewal is overdue. */
  public boolean expiresSoon(Instant now) {
    return now.isAfter(lastTenth());
  }

  private Instant lastTenth() {
    return end.minus(Duration.between(start, end).dividedBy(10));
  }

  /** Returns whether to tell an operator, who needs some days to renew a certificate by hand. */
  public boolean needsRenewal(Instant now) {
    return now.isAfter(renewalTime());
  }

  /** Returns the time after which the certificate {@linkplain #needsRenewal needs renewal}. */
  public Instant renewalTime() {
    Instant notice = end.minus(NOTICE_MIN);
    return !isShort() && notice.isBefore(lastTenth()) ? notice : lastTenth();
  }
}
