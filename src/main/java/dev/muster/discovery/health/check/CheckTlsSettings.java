package dev.muster.discovery.health.check;

import dev.muster.certificate.Certificates;
import dev.muster.discovery.InvalidInstanceException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a check.
 *
 * @param verify whether the server's certificate must be trusted and match its name
 * @param serverName the name for SNI and verification; null uses the instance's address
 * @param ca the trusted certificates in PEM; null uses the JVM's trust store
 */
public record CheckTlsSettings(boolean verify, @Nullable String serverName, @Nullable String ca) {
  /** Verifies the instance's address against the JVM's trust store. */
  public static final CheckTlsSettings DEFAULT = new CheckTlsSettings(true, null, null);

  private static final Pattern NAME =
      Pattern.compile(
          "([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\\.)*"
              + "(?![0-9]+$)[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?");

  public CheckTlsSettings {
    if (serverName != null
        && (serverName.length() > CheckLimits.SERVER_NAME_LENGTH_MAX
            || !NAME.matcher(serverName).matches())) {
      throw new InvalidInstanceException("tls.serverName", "is not a valid host name");
    }
    if (ca != null) {
      if (!verify) {
        throw new InvalidInstanceException("tls.ca", "cannot be used when tls.verify is false");
      }
      CheckFields.checkUtf8Length("tls.ca", ca, 1, CheckLimits.CA_BYTES_MAX);
      certificates(ca);
    }
  }

  /** Returns the trusted certificates, or an empty list to use the JVM's trust store. */
  public List<X509Certificate> certificates() {
    return ca == null ? List.of() : certificates(ca);
  }

  private static List<X509Certificate> certificates(String pem) {
    try {
      return Certificates.parse(pem.getBytes(StandardCharsets.US_ASCII));
    } catch (CertificateException malformed) {
      throw new InvalidInstanceException(
          "tls.ca", "must contain PEM certificates (-----BEGIN CERTIFICATE-----)");
    }
  }
}
