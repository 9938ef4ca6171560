package dev.muster.access.identity;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.security.cert.Certificate;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Reads the principals from a TLS client certificate. */
public final class ClientCertificate {
  /** The type codes of {@link X509Certificate#getSubjectAlternativeNames}. */
  private static final int DNS = 2;

  private static final int URI = 6;

  private ClientCertificate() {}

  /**
   * Returns the client's certificate, which the TLS handshake has verified, or null if it sent
   * none.
   */
  public static @Nullable X509Certificate find(@Nullable SSLSession session) {
    if (session == null) {
      return null;
    }
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate first ? first : null;
    } catch (SSLPeerUnverifiedException noCertificate) {
      return null;
    }
  }

  /** Returns the URIs, DNS names and common names, in that order. Fails if they are unreadable. */
  public static List<Principal> principals(X509Certificate certificate) {
    List<Principal> names = new ArrayList<>();
    try {
      Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
      for (List<?> alternative : alternatives == null ? List.<List<?>>of() : alternatives) {
        int type = (Integer) alternative.get(0);
        if (type == URI || type == DNS) {
          names.add(
              new Principal(
                  type == URI ? Principal.Kind.URI : Principal.Kind.DNS,
                  String.valueOf(alternative.get(1))));
        }
      }
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          names.add(new Principal(Principal.Kind.CN, String.valueOf(part.getValue())));
        }
      }
    } catch (CertificateParsingException | InvalidNameException unreadable) {
      throw new MusterException(
          ErrorCode.INVALID_TOKEN, "The names in the client certificate cannot be read.");
    }
    names.sort(Comparator.comparing(Principal::kind));
    return names;
  }
}
