package dev.muster.boot;

import dev.muster.protocol.http.AcceptGates;
import io.quarkus.tls.BaseTlsConfiguration;
import io.quarkus.tls.CertificateUpdatedEvent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.SSLOptions;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import javax.net.ssl.X509KeyManager;
import org.jboss.logging.Logger;

/**
 * Holds back new connections while the listeners reload their certificate. Vert.x has no TLS
 * context during that time, and would close them.
 *
 * <p>It also cancels a reload that has read the certificate and its key between their replacements.
 * Every handshake would fail with that pair.
 */
@Singleton
final class CertificateReload {
  private static final Logger LOG = Logger.getLogger(CertificateReload.class);

  private static final Map<String, String> SIGNATURES =
      Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

  /** One reading of the files. Quarkus' own configuration changes with the next reload. */
  private static final class Snapshot extends BaseTlsConfiguration {
    private final SSLOptions options;

    Snapshot(SSLOptions options) {
      this.options = options;
    }

    @Override
    public SSLOptions getSSLOptions() {
      return options;
    }
  }

  /**
   * Replaces Quarkus' event with one that carries a checked snapshot. Quarkus' reloads can overlap,
   * so the listeners could otherwise get another pair than the checked one.
   *
   * @throws CancellationException to keep the original event from the listeners. Quarkus ignores it
   */
  synchronized void intercept(
      @Observes @Priority(0) CertificateUpdatedEvent reload,
      Vertx vertx,
      Event<CertificateUpdatedEvent> listeners)
      throws Exception {
    if (reload.tlsConfiguration() instanceof Snapshot) {
      return;
    }
    SSLOptions options = reload.tlsConfiguration().getSSLOptions();
    if (hasMatchingKeys(options, vertx)) {
      AcceptGates.INSTANCE.whilePaused(
          vertx,
          () -> listeners.fire(new CertificateUpdatedEvent(reload.name(), new Snapshot(options))));
    } else {
      LOG.warn("The TLS key does not match its certificate, so the previous pair stays in use");
    }
    throw new CancellationException("Muster has handled this reload");
  }

  private static boolean hasMatchingKeys(SSLOptions options, Vertx vertx) throws Exception {
    if (options.getKeyCertOptions() instanceof PemKeyCertOptions pem) {
      var keys = (X509KeyManager) pem.getKeyManagerFactory(vertx).getKeyManagers()[0];
      for (String alias : Collections.list(pem.loadKeyStore(vertx).aliases())) {
        if (!isPair(keys.getPrivateKey(alias), keys.getCertificateChain(alias)[0].getPublicKey())) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean isPair(PrivateKey key, PublicKey certified)
      throws NoSuchAlgorithmException {
    var signature =
        Signature.getInstance(SIGNATURES.getOrDefault(key.getAlgorithm(), key.getAlgorithm()));
    try {
      signature.initSign(key);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException otherTypeOrSize) {
      return false;
    }
  }

  /** Blocks a listener's observer of the event until its update has ended, and logs a failure. */
  static void await(Future<?> update, String protocol) {
    try {
      update.toCompletionStage().toCompletableFuture().join();
    } catch (CompletionException e) {
      LOG.errorf(e.getCause(), "Cannot load the renewed certificate for %s clients", protocol);
    }
  }
}
