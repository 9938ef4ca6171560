package dev.muster.client.internal.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files with the trusted CAs and the client's certificate and key.
 *
 * @param ca null to use the JVM's trust store
 * @param certificate null to send no client certificate
 */
public record TlsFiles(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
  private static final int FILE_BYTES_MAX = 1 << 20;

  public boolean isEmpty() {
    return ca == null && certificate == null;
  }

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if a file is unreadable or invalid
   */
  public SSLContext load() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          certificate == null || key == null ? null : keyManagers(certificate, key),
          ca == null ? null : trustManagers(ca),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("cannot use " + this + ": " + e.getMessage(), e);
    }
  }

  /** Without a context, even a client for plain HTTP would parse all of the JVM's CAs. */
  public static SSLContext trustingNobody() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[0], null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Every JVM has TLS.", e);
    }
  }

  /** Returns a hash of the files' contents, to detect a renewal. */
  int fingerprint() {
    return Stream.of(ca, certificate, key)
        .filter(Objects::nonNull)
        .map(file -> Arrays.hashCode(read(file)))
        .toList()
        .hashCode();
  }

  private static TrustManager[] trustManagers(Path ca)
      throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate trusted : certificates(ca)) {
      store.setCertificateEntry("ca-" + store.size(), trusted);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] keyManagers(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    Certificate[] chain = certificates(certificate);
    PrivateKey privateKey;
    try {
      privateKey =
          PemKey.parse(new String(read(key), StandardCharsets.US_ASCII), chain[0].getPublicKey());
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot use " + key + " as the key of " + certificate + ": " + e.getMessage(), e);
    }
    KeyStore store = emptyStore();
    store.setKeyEntry("client", privateKey, new char[0], chain);
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, new char[0]);
    return factory.getKeyManagers();
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(Path file) {
    try {
      Certificate[] certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(read(file)))
              .toArray(Certificate[]::new);
      if (certificates.length == 0) {
        throw new CertificateException("the file is empty");
      }
      return certificates;
    } catch (CertificateException e) {
      throw new IllegalArgumentException(file + " must contain only PEM certificates", e);
    }
  }

  /** Reads a small file with a key or certificates, or throws an IllegalArgumentException. */
  public static byte[] read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
      if (content.length > FILE_BYTES_MAX) {
        throw new IllegalArgumentException(file + " is larger than " + FILE_BYTES_MAX + " bytes");
      }
      return content;
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e, e);
    }
  }
}
