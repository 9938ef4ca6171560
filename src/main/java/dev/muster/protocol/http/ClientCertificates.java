package dev.muster.protocol.http;

import dev.muster.access.identity.ClientCertificate;
import dev.muster.access.identity.Principal;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

final class ClientCertificates {
  private ClientCertificates() {}

  /**
   * Returns the names in the client certificate, in order of precedence; empty without one.
   *
   * @throws MusterException if the certificate is unreadable or has expired since the handshake
   */
  static List<Principal> names(@Nullable X509Certificate certificate) {
    if (certificate == null) {
      return List.of();
    }
    try {
      certificate.checkValidity();
      return ClientCertificate.principals(certificate);
    } catch (CertificateExpiredException | CertificateNotYetValidException invalid) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN,
          "The client certificate is expired or not yet valid. Its expiry time is "
              + certificate.getNotAfter().toInstant()
              + ".");
    } catch (MusterException unreadable) {
      throw new MusterException(ErrorCode.INVALID_TOKEN, String.valueOf(unreadable.getMessage()));
    }
  }
}
