package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {
  @TempDir Path directory;
  private TestCa ca;
  private TestCa.Issued cart;

  @BeforeEach
  void issue() throws Exception {
    ca = new TestCa(directory);
    cart = ca.issue("cart");
  }

  @Test
  void rejectsInvalidCaFile() throws Exception {
    Path file = directory.resolve("other.crt");
    assertRejected("cannot read " + file, builder().caCertificates(file));
    Files.writeString(file, "");
    assertRejected(file + " must contain only PEM certificates", builder().caCertificates(file));
    assertRejected("must contain only PEM certificates", builder().caCertificates(cart.key()));
    Files.write(file, new byte[(1 << 20) + 1]);
    assertRejected("is larger than", builder().caCertificates(file));
  }

  @Test
  void rejectsInvalidKey() throws Exception {
    assertRejected("belongs to another certificate", withKey(ca.issue("other").key()));
    assertRejected("as the key of", withKey(ca.issue("rsa", "RSA", false).key()));
    assertRejected("no PEM private key", withKey(cart.certificate()));
    Files.writeString(
        cart.key(), Files.readString(cart.key()).replace("PRIVATE", "ENCRYPTED PRIVATE"));
    assertRejected("encrypted keys are not supported", withKey(cart.key()));
  }

  @Test
  void rejectsPlainHttp() {
    assertRejected(
        "requires https:// URLs, not http://127.0.0.1:8080",
        builder().server(URI.create("http://127.0.0.1:8080")).caCertificates(ca.certificate()));
  }

  private MusterBuilder withKey(Path key) {
    return builder().clientCertificate(cart.certificate(), key);
  }

  private static MusterBuilder builder() {
    return Muster.builder().server(URI.create("https://127.0.0.1:8443"));
  }

  private static void assertRejected(String cause, MusterBuilder builder) {
    String message = assertThrows(IllegalArgumentException.class, builder::build).getMessage();
    assertTrue(message.contains(cause), message);
  }
}
