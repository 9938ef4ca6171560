package dev.muster.store.raft.tls;

import dev.muster.certificate.Certificates;
import dev.muster.certificate.Validity;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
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

/** A member's certificate, key and trusted CAs, verified by a test handshake. Immutable. */
final class TlsCredentials {
  private static final String[] PROTOCOLS = {"TLSv1.3"};

  private final SSLContext context;
  private final @Nullable String name;
  private final X509Certificate certificate;

  private TlsCredentials(SSLContext context, @Nullable String name, X509Certificate certificate) {
    this.context = context;
    this.name = name;
    this.certificate = certificate;
  }

  /**
   * Parses the contents of the certificate, key and CA files, in that order.
   *
   * @throws IllegalArgumentException naming the invalid file and the reason
   */
  static TlsCredentials of(MemberTlsFiles files, List<Buffer> contents) {
    String description = "muster.cluster.tls.certificate=" + files.certificate() + " with its key";
    PemKeyCertOptions pem =
        new PemKeyCertOptions().setCertValue(contents.get(0)).setKeyValue(contents.get(1));
    TlsCredentials credentials;
    try {
      KeyStore store = pem.loadKeyStore(null); // In-memory values need no Vert.x instance.
      String alias = store.aliases().nextElement();
      credentials =
          new TlsCredentials(
              context(pem.getKeyManagerFactory(null), loadTrustedCas(files, contents.get(2))),
              files.name(),
              (X509Certificate) store.getCertificate(alias));
    } catch (IllegalArgumentException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalArgumentException(
          description + " (" + files.key() + ") cannot be read as PEM: " + e.getMessage(), e);
    }
    try {
      InMemoryHandshake.run(credentials.engine(true), credentials.engine(false));
    } catch (SSLException e) {
      throw new IllegalArgumentException(
          description + " would be rejected by the other members: " + HandshakeFailureLog.reason(e),
          e);
    }
    return credentials;
  }

  private static TrustManagerFactory loadTrustedCas(MemberTlsFiles files, Buffer ca)
      throws Exception {
    try {
      return Certificates.trusting(Certificates.parse(ca.getBytes()));
    } catch (CertificateException e) {
      throw new IllegalArgumentException(
          "muster.cluster.tls.ca=" + files.ca() + " contains no PEM certificates", e);
    }
  }

  private static SSLContext context(KeyManagerFactory keys, TrustManagerFactory trustManagers)
      throws Exception {
    SSLContext context = SSLContext.getInstance(PROTOCOLS[0]);
    context.init(keys.getKeyManagers(), trustManagers.getTrustManagers(), null);
    return context;
  }

  SSLContext context() {
    return context;
  }

  boolean expiresSoon(Instant now) {
    return Validity.of(certificate).expiresSoon(now);
  }

  @Override
  public String toString() {
    return certificate.getSubjectX500Principal() + ", valid until " + certificate.getNotAfter();
  }

  /** Layers TLS over a connected socket, without starting the handshake. */
  SSLSocket wrap(Socket connected, boolean client) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(connected, name, connected.getPort(), true);
    socket.setUseClientMode(client);
    socket.setSSLParameters(requireMutualTls(socket.getSSLParameters()));
    return socket;
  }

  private SSLEngine engine(boolean client) {
    SSLEngine engine = context.createSSLEngine(name, 0);
    engine.setUseClientMode(client);
    engine.setSSLParameters(requireMutualTls(engine.getSSLParameters()));
    return engine;
  }

  private SSLParameters requireMutualTls(SSLParameters parameters) {
    parameters.setProtocols(PROTOCOLS);
    parameters.setNeedClientAuth(true);
    if (name != null) {
      // Members share one DNS name, which both sides verify instead of the address.
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }
}
