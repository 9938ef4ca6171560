package dev.muster.cli.api;

import static dev.muster.cli.CliFixture.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Ports;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects to listeners with the HTTP server and the TLS engines that a node uses. */
class TlsDiagnosisTest {
  private static final TestAuthority AUTHORITY = new TestAuthority("https");
  private static final Duration DAY = Duration.ofDays(1);

  private static Vertx vertx;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    vertx = Vertx.vertx();
  }

  @AfterAll
  static void stop() {
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  @Test
  void anUnknownCaNamesTheOption() throws IOException {
    String url = "https://localhost:" + listen(tls("localhost", DAY));
    assertEquals("{}", get(url, trusted()).toString());

    // The CAs of all clusters from 'muster setup' have the same name.
    String namesake = new TestAuthority("https").issue(directory.resolve("a")).ca().toString();
    String stranger = new TestAuthority("other").issue(directory.resolve("b")).ca().toString();
    for (String caFile : List.of("", namesake, stranger)) {
      assertContains(
          "unknown CA. Pass the cluster's CA certificate in --ca-file", error(url, caFile));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "127.0.0.1"})
  void aWrongHostNameIsNamed(String host) {
    int port = listen(tls("muster.test", DAY));
    assertContains(
        "not for the host name " + host + ". Use one of its names in --url",
        error("https://" + host + ":" + port, trusted()));
  }

  @Test
  void anExpiredCertificateIsNotBlamedOnItsCa() {
    int port = listen(tls("localhost", DAY.negated()));
    assertContains("has expired", error("https://localhost:" + port, trusted()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plainHttpToAnHttpsPortSuggestsTheScheme(boolean hasBoringSsl) {
    HttpServerOptions options = tls("localhost", DAY);
    options.setSslEngineOptions(
        hasBoringSsl && OpenSSLEngineOptions.isAvailable()
            ? new OpenSSLEngineOptions()
            : new JdkSSLEngineOptions());
    assertContains("write https:// in --url", error("http://127.0.0.1:" + listen(options), ""));
  }

  @Test
  void httpsToAPlainPortSuggestsTheScheme() {
    int port = listen(new HttpServerOptions());
    assertContains("does not serve HTTPS", error("https://127.0.0.1:" + port, ""));
  }

  @Test
  void aClosedPortIsNoTlsError() {
    String message = error("http://127.0.0.1:" + Ports.free(), "");
    assertContains("Cannot connect", message);
    assertFalse(message.contains("HTTPS"), message);
  }

  private HttpServerOptions tls(String name, Duration validity) {
    var spec = new TestAuthority.CertificateSpec(name, validity, "EC", List.of());
    MemberTlsFiles files = AUTHORITY.issue(directory, spec, AUTHORITY);
    return new HttpServerOptions()
        .setSsl(true)
        .setKeyCertOptions(
            new PemKeyCertOptions()
                .setCertPath(files.certificate().toString())
                .setKeyPath(files.key().toString()));
  }

  private String trusted() {
    return directory.resolve("ca.crt").toString();
  }

  private static int listen(HttpServerOptions options) {
    return vertx
        .createHttpServer(options)
        .requestHandler(request -> request.response().end("{}"))
        .listen(0, "127.0.0.1")
        .toCompletionStage()
        .toCompletableFuture()
        .join()
        .actualPort();
  }

  private static JsonNode get(String url, String caFile) throws IOException {
    var connection = new ConnectionOptions(Map.of("MUSTER_URL", url, "MUSTER_CA_FILE", caFile));
    return connection.open().json(new ApiRequest("GET", "namespaces"));
  }

  private static String error(String url, String caFile) {
    return assertThrows(CliException.class, () -> get(url, caFile)).getMessage();
  }
}
