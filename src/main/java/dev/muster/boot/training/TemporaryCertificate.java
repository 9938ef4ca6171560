package dev.muster.boot.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate for the loopback address. */
final class TemporaryCertificate {
  static final String CERTIFICATE_FILE = "certificate.pem";
  static final String KEY_FILE = "key.pem";

  /** The key store's file, password and alias. Only this user can open its directory. */
  private static final String NAME = "training";

  private static final String KEYTOOL_ARGUMENTS =
      "-J-XX:TieredStopAtLevel=1 -genkeypair -groupname secp256r1 -keyalg EC -ext san=ip:127.0.0.1"
          + " -dname CN=%1$s -keystore %1$s -storepass %1$s -alias %1$s".formatted(NAME);

  private TemporaryCertificate() {}

  /** Writes the two files, and returns a context that trusts only this certificate. */
  static SSLContext create(Path directory) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(KEYTOOL_ARGUMENTS.split(" ", -1)));
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    if (new ProcessBuilder(command).directory(directory.toFile()).inheritIO().start().waitFor()
        != 0) {
      throw new IOException("keytool could not create a certificate");
    }
    try {
      KeyStore store = KeyStore.getInstance(directory.resolve(NAME).toFile(), NAME.toCharArray());
      writePem(
          directory.resolve(CERTIFICATE_FILE),
          "CERTIFICATE",
          store.getCertificate(NAME).getEncoded());
      writePem(
          directory.resolve(KEY_FILE),
          "PRIVATE KEY",
          store.getKey(NAME, NAME.toCharArray()).getEncoded());
      var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot read the certificate that keytool created", e);
    }
  }

  private static void writePem(Path file, String label, byte[] der) throws IOException {
    Files.write(
        file,
        List.of(
            "-----BEGIN " + label + "-----",
            Base64.getMimeEncoder().encodeToString(der),
            "-----END " + label + "-----"));
  }
}
