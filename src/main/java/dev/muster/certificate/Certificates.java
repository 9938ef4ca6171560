package dev.muster.certificate;

import dev.muster.file.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Parses PEM certificates, and lets a client trust them instead of the JVM's CAs. */
public final class Certificates {
  private Certificates() {}

  /** Returns the certificates in a PEM text. Fails if it has none. */
  public static List<X509Certificate> parse(byte[] pem) throws CertificateException {
    var text = new ByteArrayInputStream(TextFiles.toPlainUtf8(pem));
    var all = CertificateFactory.getInstance("X.509").generateCertificates(text);
    if (all.isEmpty()) {
      throw new CertificateException("No certificate found");
    }
    return all.stream().map(X509Certificate.class::cast).toList();
  }

  /** Returns a CA's text, or throws an {@link IllegalArgumentException} that names its fault. */
  public static String check(String pem) {
    if (pem.contains("PRIVATE KEY")) {
      throw new IllegalArgumentException("must not contain a private key");
    }
    try {
      parse(pem.getBytes(StandardCharsets.UTF_8));
      return pem;
    } catch (CertificateException malformed) {
      throw new IllegalArgumentException("must be certificates in PEM format", malformed);
    }
  }

  public static TrustManagerFactory trusting(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate each : authorities) {
      store.setCertificateEntry("ca" + store.size(), each);
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    return trust;
  }

  public static SSLContext clientContext(Path caFile) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trusting(parse(Files.readAllBytes(caFile))).getTrustManagers(), null);
    return context;
  }
}
