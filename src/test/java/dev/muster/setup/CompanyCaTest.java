package dev.muster.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.certificate.Certificates;
import dev.muster.cluster.Prerequisites;
import dev.muster.release.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Issues HTTPS certificates below three CAs from OpenSSL, for clients that trust only the root. */
class CompanyCaTest {
  private static final String CONSTRAINTS =
      "-addext 'nameConstraints=critical,permitted;DNS:example.com,permitted;IP:10.0.0.0/255.0.0.0'";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "none, n1@10.0.0.1",
    "root, n1@10.0.0.1",
    "middle, n1@10.0.0.1",
    "issuing, n1@n1.example.com"
  })
  void javaAndOpenSslAcceptTheChain(String constrained, String node) throws Exception {
    createAuthorities(constrained);
    setUp(node);

    List<X509Certificate> chain = certificates("prod/n1/https.crt");
    assertEquals(3, chain.size());
    var java =
        (X509TrustManager) Certificates.trusting(certificates("root.crt")).getTrustManagers()[0];
    java.checkServerTrusted(chain.toArray(X509Certificate[]::new), "ECDHE_ECDSA");
    run("openssl verify -CAfile root.crt -untrusted prod/n1/https.crt prod/n1/https.crt");
  }

  @ParameterizedTest
  @ValueSource(strings = {"root", "issuing"})
  void aNameThatTheCaMayNotCertifyIsRefused(String constrained) throws Exception {
    createAuthorities(constrained);
    var refusal = assertThrows(IllegalArgumentException.class, () -> setUp("n1@n1.example.org"));
    assertTrue(String.valueOf(refusal.getMessage()).contains("n1.example.org"), refusal::toString);
    assertFalse(Files.exists(directory.resolve("prod/n1")));
  }

  @Test
  void theRootMayBeMissing() throws Exception {
    createAuthorities("none");
    run("cat issuing.crt middle.crt >prod/https-ca.crt");
    setUp("n1@10.0.0.1");
    assertEquals(3, certificates("prod/n1/https.crt").size());
  }

  private void createAuthorities(String constrained) throws Exception {
    Prerequisites.requireProgram("openssl");
    String parent = "";
    for (String name : List.of("root", "middle", "issuing")) {
      run(
          """
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 900 \
            -subj '/CN=Company %s' -keyout %1$s.key -out %1$s.crt -addext keyUsage=keyCertSign %s %s
          """
              .formatted(name, parent, name.equals(constrained) ? CONSTRAINTS : ""));
      parent = "-CA %s.crt -CAkey %1$s.key".formatted(name);
    }
    run(
        """
        mkdir prod
        cp issuing.key prod/https-ca.key
        cat root.crt issuing.crt middle.crt >prod/https-ca.crt
        """);
  }

  private void setUp(String node) throws Exception {
    ClusterSetup.run(
        directory.resolve("prod"), List.of(Node.parse(node)), List.of(), false, Instant.now());
  }

  private List<X509Certificate> certificates(String file) throws Exception {
    return Certificates.parse(Files.readAllBytes(directory.resolve(file)));
  }

  private void run(String script) throws Exception {
    new Shell(directory, Map.of()).run(script);
  }
}
