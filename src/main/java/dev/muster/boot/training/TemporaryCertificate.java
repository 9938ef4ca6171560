package dev.muster.boot.training;

import dev.muster.certificate.Certificates;
import dev.muster.certificate.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Certificates for a server on loopback. */
final class TemporaryCertificate {
  static final String CERTIFICATE_FILE = "certificate.pem";
  static final String KEY_FILE = "key.pem";

  /** The key store's file, password and alias. Only this user can open its directory. */
  private static final String NAME = "training";

  private static final String KEYTOOL_ARGUMENTS =
      "-J-XX:TieredStopAtLevel=1 -genkeypair -groupname secp256r1 -keyalg EC"
          + " -keystore %1$s -storepass %1$s".formatted(NAME);

  private TemporaryCertificate() {}

  /** Writes the two files, and returns a context that trusts only this certificate. */
  static SSLContext create(Path directory) throws IOException, InterruptedException {
    generate(directory, "-alias %1$s -dname CN=%1$s -ext san=ip:127.0.0.1".formatted(NAME));
    try {
      KeyStore store = KeyStore.getInstance(directory.resolve(NAME).toFile(), NAME.toCharArray());
      byte[] certificate = store.getCertificate(NAME).getEncoded();
      byte[] key = store.getKey(NAME, NAME.toCharArray()).getEncoded();
      Files.writeString(
          directory.resolve(CERTIFICATE_FILE), Pem.encode("CERTIFICATE", certificate));
      Files.writeString(directory.resolve(KEY_FILE), Pem.encode("PRIVATE KEY", key));
      return Certificates.clientContext(directory.resolve(CERTIFICATE_FILE));
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot read the certificate that keytool created", e);
    }
  }

  /**
   * Writes a CA to {@link #CERTIFICATE_FILE}, and returns a server's context that it has signed.
   */
  static SSLContext serve(Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    generate(directory, "-alias ca -dname CN=ca -ext bc:c");
    generate(directory, "-alias server -dname CN=localhost -ext san=dns:localhost -signer ca");
    KeyStore store = KeyStore.getInstance(directory.resolve(NAME).toFile(), NAME.toCharArray());
    byte[] authority = store.getCertificate("ca").getEncoded();
    Files.writeString(directory.resolve(CERTIFICATE_FILE), Pem.encode("CERTIFICATE", authority));
    store.deleteEntry("ca");
    var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NAME.toCharArray());
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), new TrustManager[0], null);
    return context;
  }

  private static void generate(Path directory, String arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of((KEYTOOL_ARGUMENTS + " " + arguments).split(" ", -1)));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    if (new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start().waitFor()
        != 0) {
      throw new IOException("keytool could not create a certificate");
    }
  }
}
