package dev.muster.config.secret;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;

/** The PEM certificates of a private CA, which a client trusts instead of the JVM's. */
public final class CaCertificates {
  private CaCertificates() {}

  /** Throws an {@link IllegalArgumentException} whose message says why the text is unusable. */
  public static void check(String pem) {
    try {
      var stream = new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8));
      CertificateFactory.getInstance("X.509").generateCertificate(stream);
    } catch (CertificateException malformed) {
      throw new IllegalArgumentException("must be certificates in PEM format", malformed);
    }
    if (pem.contains("PRIVATE KEY")) {
      throw new IllegalArgumentException("must not contain a private key");
    }
  }
}
