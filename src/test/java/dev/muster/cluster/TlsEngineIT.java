package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.raft.tls.TestAuthority;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that both TLS engines serve HTTPS and load a renewed certificate without dropping a
 * client.
 */
@Tag("release")
class TlsEngineIT {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void servesARenewedCertificate(boolean hasBoringSsl) throws Exception {
    var authority = new TestAuthority("authority");
    var files = authority.issue(directory, spec("EC"));
    int port = Ports.free();
    try (var node = new MusterProcess("n1", directory.resolve("data"), directory.resolve("logs"))) {
      node.set("quarkus.http.ssl-port", Integer.toString(port))
          .set("quarkus.tls.key-store.pem.muster.cert", files.certificate().toString())
          .set("quarkus.tls.key-store.pem.muster.key", files.key().toString())
          .set("quarkus.tls.reload-period", "1s")
          .set("io.netty.handler.ssl.noOpenSsl", Boolean.toString(!hasBoringSsl))
          .start()
          .awaitReady();
      Await.until("the HTTPS port is bound too", () -> node.output().contains("Listening on"));
      assertEquals(200, status(client(authority), port));
      Path libraries = Path.of("/proc/" + node.pid() + "/maps");
      if (Files.exists(libraries)) {
        assertEquals(hasBoringSsl, Files.readString(libraries).contains("libnetty_tcnative"));
      }

      // A reload between the replacements of the two files must keep the previous pair.
      var unrelated =
          authority.issue(Files.createDirectory(directory.resolve("other")), spec("EC"));
      Files.move(unrelated.key(), files.key(), StandardCopyOption.ATOMIC_MOVE);
      Await.until(
          "the pair is refused", () -> node.output().contains("does not match its certificate"));
      assertEquals("EC", servedAlgorithm(authority, port));

      for (String algorithm : List.of("RSA", "EC", "RSA")) {
        authority.issue(directory, spec(algorithm));
        // Connects without a break, so that some connections arrive during the reload.
        Await.that("the new certificate is served")
            .atMost(Duration.ofMinutes(1))
            .pollInterval(Duration.ofMillis(1))
            .until(() -> servedAlgorithm(authority, port).equals(algorithm));
      }
      assertEquals(200, status(client(authority), port));
    }
  }

  private static String servedAlgorithm(TestAuthority trusted, int port) throws Exception {
    try (var socket =
        (SSLSocket) trusted.trusted().getSocketFactory().createSocket("localhost", port)) {
      socket.setTcpNoDelay(true);
      socket.startHandshake();
      return socket.getSession().getPeerCertificates()[0].getPublicKey().getAlgorithm();
    }
  }

  private static TestAuthority.CertificateSpec spec(String algorithm) {
    return new TestAuthority.CertificateSpec("localhost", Duration.ofDays(1), algorithm, List.of());
  }

  private static HttpClient client(TestAuthority trusted) throws Exception {
    return HttpClient.newBuilder().sslContext(trusted.trusted()).build();
  }

  private static int status(HttpClient client, int port) throws Exception {
    URI uri = URI.create("https://localhost:" + port + "/api/v1/namespaces");
    return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding()).statusCode();
  }
}
