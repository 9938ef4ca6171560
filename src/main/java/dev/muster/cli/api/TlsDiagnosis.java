package dev.muster.cli.api;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketException;
import java.net.URI;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXReason;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Words the failure of a request. If TLS is the cause, it names the option to correct. */
final class TlsDiagnosis {
  /** The JDK has no exception types for these causes. */
  private static final Pattern WRONG_NAME =
      Pattern.compile("No (subject alternative|name matching)");

  private static final Pattern NOT_TLS = Pattern.compile("(?i)unrecognized (SSL message|record)");
  private static final Pattern NOT_HTTP =
      Pattern.compile("Invalid Http response|received no bytes|Connection reset");

  private TlsDiagnosis() {}

  /** Returns the message for a request that has got no response. */
  static String explain(URI server, IOException failure) {
    List<Throwable> chain =
        Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    if (has(chain, ConnectException.class)) {
      return "Cannot connect to " + server + ". Check --url or MUSTER_URL.";
    }
    if (has(chain, CertificateExpiredException.class)
        || has(chain, CertificateNotYetValidException.class)) {
      return "The certificate of %s has expired or is not valid yet. Renew it, or correct this host's clock."
          .formatted(server);
    }
    if (has(chain, CertPathBuilderException.class) || lacksTrustedSignature(chain)) {
      return "The certificate of %s is from an unknown CA. Pass the cluster's CA certificate in --ca-file, which 'muster context set' also takes. Without a context, MUSTER_CA_FILE works too."
          .formatted(server);
    }
    if (has(chain, CertificateException.class) && says(chain, WRONG_NAME)) {
      return ("The certificate of %1$s is not for the host name %2$s. Use one of its names in --url"
              + " or MUSTER_URL, or add this one with 'muster setup DIRECTORY --https-name %2$s'.")
          .formatted(server, server.getHost());
    }
    if (has(chain, SSLException.class) && says(chain, NOT_TLS)) {
      return "%s does not serve HTTPS. Use its HTTPS port in --url or MUSTER_URL, or http:// for plain HTTP."
          .formatted(server);
    }
    String plain = "The request to " + server + " failed: " + failure.getMessage();
    // An HTTPS port just closes the connection, and so does a node that crashes.
    boolean isCutOff =
        has(chain, EOFException.class)
            || has(chain, SocketException.class)
            || has(chain, ProtocolException.class)
            || says(chain, NOT_HTTP);
    return isCutOff && server.getScheme().equals("http")
        ? plain
            + ". An HTTPS port closes a plain HTTP connection in this way. If it is one, write"
            + " https:// in --url or MUSTER_URL."
        : plain;
  }

  /** A trusted CA may have the issuer's name but another key, as that of a second cluster does. */
  private static boolean lacksTrustedSignature(List<Throwable> chain) {
    return chain.stream()
        .anyMatch(cause ->
            cause instanceof CertPathValidatorException invalid
                && (invalid.getReason() == PKIXReason.NO_TRUST_ANCHOR
                    || invalid.getReason()
                        == CertPathValidatorException.BasicReason.INVALID_SIGNATURE));
  }

  private static boolean has(List<Throwable> chain, Class<? extends Throwable> type) {
    return chain.stream().anyMatch(type::isInstance);
  }

  private static boolean says(List<Throwable> chain, Pattern words) {
    return chain.stream().anyMatch(cause -> words.matcher(cause.toString()).find());
  }
}
