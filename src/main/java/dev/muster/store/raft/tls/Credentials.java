package dev.muster.store.raft.tls;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** A certificate with its key, and who is trusted: tried out, and never changed. */
final class Credentials {
  /** There is no way to turn off that both sides show a certificate. */
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final SSLContext context;
  private final @Nullable String name;
  private final X509Certificate certificate;

  private Credentials(SSLContext context, @Nullable String name, X509Certificate certificate) {
    this.context = context;
    this.name = name;
    this.certificate = certificate;
  }

  /**
   * Takes what is in the files.
   *
   * @param contents of the certificate's, the key's and the CA's
   * @throws IllegalArgumentException saying which of them is wrong, and how
   */
  static Credentials of(MemberFiles files, List<Buffer> contents) {
    String own = "muster.cluster.tls.certificate=" + files.certificate() + " with its key";
    PemKeyCertOptions pem =
        new PemKeyCertOptions().setCertValue(contents.get(0)).setKeyValue(contents.get(1));
    Credentials credentials;
    try {
      KeyStore store = pem.loadKeyStore(null); // what has been read needs no Vert.x
      String alias = store.aliases().nextElement();
      credentials =
          new Credentials(
              context(pem.getKeyManagerFactory(null), trusted(files, contents.get(2))),
              files.name(),
              (X509Certificate) store.getCertificate(alias));
    } catch (IllegalArgumentException told) {
      throw told;
    } catch (Exception unreadable) {
      throw new IllegalArgumentException(
          own + " (" + files.key() + ") cannot be read as PEM: " + unreadable.getMessage(),
          unreadable);
    }
    try {
      Rehearsal.of(credentials.engine(true), credentials.engine(false));
    } catch (SSLException refused) {
      throw new IllegalArgumentException(
          own + " would be rejected by the other members: " + Refusals.reason(refused), refused);
    }
    return credentials;
  }

  private static TrustManagerFactory trusted(MemberFiles files, Buffer ca) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = new ByteArrayInputStream(ca.getBytes())) {
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        store.setCertificateEntry("ca-" + store.size(), each);
      }
    } catch (CertificateException unreadable) {
      throw noCertificates(files, unreadable);
    }
    if (store.size() == 0) {
      throw noCertificates(files, null);
    }
    TrustManagerFactory trusted =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(store);
    return trusted;
  }

  private static IllegalArgumentException noCertificates(
      MemberFiles files, @Nullable Exception cause) {
    return new IllegalArgumentException(
        "muster.cluster.tls.ca=" + files.ca() + " contains no PEM certificates", cause);
  }

  private static SSLContext context(KeyManagerFactory keys, TrustManagerFactory trusted)
      throws Exception {
    SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
    context.init(keys.getKeyManagers(), trusted.getTrustManagers(), null);
    return context;
  }

  SSLContext context() {
    return context;
  }

  /** Whether it has less than a tenth of its time to go: whatever renews it would have done so. */
  boolean endsSoon(Instant now) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
    return now.isAfter(end.minus(life.dividedBy(10)));
  }

  /** For people. */
  @Override
  public String toString() {
    return certificate.getSubjectX500Principal() + ", valid until " + certificate.getNotAfter();
  }

  /** TLS over a connection that is there. Nothing is sent yet. */
  SSLSocket over(Socket connected, boolean client) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(connected, name, connected.getPort(), true);
    socket.setUseClientMode(client);
    socket.setSSLParameters(mutual(socket.getSSLParameters()));
    return socket;
  }

  private SSLEngine engine(boolean client) {
    SSLEngine engine = context.createSSLEngine(name, 0);
    engine.setUseClientMode(client);
    engine.setSSLParameters(mutual(engine.getSSLParameters()));
    return engine;
  }

  private SSLParameters mutual(SSLParameters parameters) {
    parameters.setProtocols(PROTOCOLS);
    parameters.setNeedClientAuth(true);
    if (name != null) {
      // Members are known by one name, not by their addresses, and both sides look at it.
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }
}
