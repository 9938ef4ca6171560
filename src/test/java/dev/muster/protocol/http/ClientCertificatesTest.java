package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
import dev.muster.discovery.health.probe.Certificates;
import dev.muster.protocol.nacos.NacosTestClient;
import dev.muster.service.watch.WaitingCalls;
import io.grpc.TlsChannelCredentials;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests mutual TLS with certificates that are generated for each run. */
@QuarkusTest
@TestProfile(ClientCertificatesTest.Profile.class)
class ClientCertificatesTest {
  private static final String SERVER = "ip:127.0.0.1";
  private static final String PAYMENT = "dns:payment.shop,uri:spiffe://shop/payment";
  private static final String API = "/api/v1";

  public static class Profile implements QuarkusTestProfile {
    @Override
    public List<TestResourceEntry> testResources() {
      return List.of(new TestResourceEntry(GeneratedCertificates.class));
    }
  }

  /** Generates the certificates, and configures the server to trust all but the forged one. */
  public static class GeneratedCertificates implements QuarkusTestResourceLifecycleManager {
    @Override
    public Map<String, String> start() {
      try {
        Path directory = Files.createTempDirectory(Path.of("target"), "certificates");
        Certificates server = Certificates.of(directory, SERVER);
        Path certificate = Files.writeString(directory.resolve("server.crt"), server.certificate());
        Path key = Files.writeString(directory.resolve("server.key"), server.key());
        Path clients =
            Files.writeString(
                directory.resolve("clients.crt"),
                Certificates.of(directory, PAYMENT).certificate());
        Certificates.of(Files.createDirectory(directory.resolve("forged")), PAYMENT);
        return Map.ofEntries(
            Map.entry("test.certificates", directory.toString()),
            Map.entry("muster.data.dir", directory.resolve("data").toString()),
            Map.entry("muster.access.tokens-on-loopback", "true"),
            Map.entry("muster.access.client-certificates", "request"),
            Map.entry("quarkus.http.test-ssl-port", "0"),
            Map.entry("muster.zookeeper.tls-port", Integer.toString(Ports.free())),
            Map.entry("quarkus.tls.key-store.pem.muster.cert", certificate.toString()),
            Map.entry("quarkus.tls.key-store.pem.muster.key", key.toString()),
            Map.entry("quarkus.tls.trust-store.pem.certs", clients.toString()));
      } catch (Exception failure) {
        throw new AssertionError(failure);
      }
    }

    @Override
    public void stop() {}
  }

  @TestHTTPResource(value = "/", tls = true)
  URI server;

  @ConfigProperty(name = "test.certificates")
  Path certificates;

  @ConfigProperty(name = "muster.zookeeper.tls-port")
  int zooKeeperPort;

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject WaitingCalls watchers;

  private String admin;
  private HttpClient payment;

  @BeforeEach
  void connect() throws Exception {
    payment = client(keys(certificates, PAYMENT));
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    admin = "Bearer " + Files.readString(file).trim();
    Await.until(
        "the admin token is valid", () -> asAdmin("GET", "/access/me", "").statusCode() == 200);
  }

  private static KeyStore keys(Path directory, String names) throws Exception {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in =
        Files.newInputStream(directory.resolve(names.replaceAll("[^a-z0-9]", "_") + ".p12"))) {
      keys.load(in, Certificates.PASSWORD);
    }
    return keys;
  }

  private HttpClient client(@Nullable KeyStore keys) throws Exception {
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(keys(certificates, SERVER));
    KeyManagerFactory keyManagers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keyManagers.init(keys, Certificates.PASSWORD);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keyManagers.getKeyManagers(), trust.getTrustManagers(), null);
    return HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(server.resolve(API + path));
  }

  private HttpResponse<String> get(HttpClient client, String path, String... headers) {
    HttpRequest.Builder request = request(path);
    if (headers.length > 0) {
      request.headers(headers);
    }
    return client.sendAsync(request.build(), BodyHandlers.ofString()).join();
  }

  private HttpResponse<String> asAdmin(String method, String path, String body) {
    HttpRequest request =
        request(path)
            .headers("Authorization", admin, "Content-Type", "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build();
    return payment.sendAsync(request, BodyHandlers.ofString()).join();
  }

  private void putRole(String name, String principal) {
    String putRole =
        "{\"grants\":[{\"verbs\":[\"read\"],\"on\":\"/namespaces\"}],\"holders\":[\""
            + principal
            + "\"]}";
    HttpResponse<String> written = asAdmin("PUT", "/access/roles/" + name, putRole);
    assertEquals(201, written.statusCode(), written.body());
    assertTrue(written.body().contains("\"holders\":[\"" + principal + "\"]"), written.body());
  }

  @Test
  void nacosClientsAuthenticateWithTheirCertificate() throws Exception {
    KeyManagerFactory keyManagers =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keyManagers.init(keys(certificates, PAYMENT), Certificates.PASSWORD);
    var tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(certificates.resolve("server.crt").toFile())
            .keyManager(keyManagers.getKeyManagers())
            .build();
    try (var client = new NacosTestClient(tls, "public", "", "payment")) {
      assertEquals(403, client.request("ServiceList", Map.of()).get("errorCode").asInt());
      putRole("nacos", "dns:payment.shop");
      assertEquals(0, client.request("ServiceList", Map.of()).get("errorCode").asInt());
    } finally {
      asAdmin("DELETE", "/access/roles/nacos", "");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"dns:payment.shop", "uri:spiffe://shop/payment", "cn:payment.shop"})
  void certificateGetsRolesBoundToItsNames(String principal) {
    HttpResponse<String> unknown = get(payment, "/access/me");
    assertEquals(401, unknown.statusCode());
    assertTrue(unknown.body().contains("\"code\":\"token-needed\""), unknown.body());
    assertTrue(unknown.body().contains(principal), unknown.body());

    putRole("payment", principal);
    HttpResponse<String> known = get(payment, "/access/me");
    assertTrue(known.body().contains("\"name\":\"uri:spiffe://shop/payment\""), known.body());
    assertTrue(known.body().contains("\"roles\":[\"payment\"]"), known.body());
    assertEquals(200, get(payment, "/services").statusCode());
    assertEquals(403, get(payment, "/cluster").statusCode());

    assertEquals(200, asAdmin("DELETE", "/access/roles/payment", "").statusCode());
    assertEquals(401, get(payment, "/services").statusCode());
  }

  @Test
  void tokenTakesPrecedenceOverCertificate() {
    HttpResponse<String> me = get(payment, "/access/me", "Authorization", admin);
    assertTrue(me.body().contains("\"name\":\"admin\""), me.body());
    HttpResponse<String> wrong = get(payment, "/access/me", "Authorization", "Bearer muster_x");
    assertEquals(401, wrong.statusCode());
  }

  @Test
  void requiresTokenWithoutCertificate() throws Exception {
    HttpResponse<String> rejected = get(client(null), "/access/me");
    assertEquals(401, rejected.statusCode());
    assertFalse(rejected.body().contains("certificate"), rejected.body());
  }

  @Test
  void rejectsUntrustedCertificate() throws Exception {
    HttpClient forger = client(keys(certificates.resolve("forged"), PAYMENT));
    HttpRequest request = request("/access/me").build();
    assertThrows(IOException.class, () -> forger.send(request, BodyHandlers.ofString()));
  }

  @Test
  void longPollFailsAfterRoleIsDeleted() {
    putRole("waiting", "dns:payment.shop");
    asAdmin("PUT", "/namespaces/waiting", "");
    String path = "/namespaces/waiting/configs/a.json";
    asAdmin("PUT", path, "1");
    String revision = get(payment, path).headers().firstValue("ETag").orElseThrow();
    int others = watchers.count();
    CompletableFuture<HttpResponse<String>> waiting =
        payment.sendAsync(
            request(path).headers("If-None-Match", revision, "Prefer", "wait=30").build(),
            BodyHandlers.ofString());
    Await.until("the poll is waiting", () -> watchers.count() > others);
    assertEquals(200, asAdmin("DELETE", "/access/roles/waiting", "").statusCode());
    asAdmin("PUT", path, "2");
    assertEquals(401, waiting.join().statusCode());
  }

  /**
   * Uses the official ZooKeeper client, whose role is granted and revoked while it is connected.
   */
  @Test
  void zooKeeperClientsAuthenticateWithTheirCertificate() throws Exception {
    asAdmin("PUT", "/namespaces/zoo", "");
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
    config.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
    config.setProperty(
        "zookeeper.ssl.keyStore.location",
        certificates.resolve("dns_payment_shop_uri_spiffe___shop_payment.p12").toString());
    config.setProperty("zookeeper.ssl.keyStore.password", new String(Certificates.PASSWORD));
    config.setProperty(
        "zookeeper.ssl.trustStore.location", certificates.resolve("server.crt").toString());
    config.setProperty("zookeeper.ssl.hostnameVerification", "false"); // Avoids a DNS lookup.
    config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    CountDownLatch connected = new CountDownLatch(1);
    ZooKeeper client =
        new ZooKeeper(
            "127.0.0.1:" + zooKeeperPort,
            60_000,
            event -> {
              if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
              }
            },
            config);
    try {
      assertTrue(connected.await(60, TimeUnit.SECONDS));
      assertThrows(
          KeeperException.NoAuthException.class, () -> client.getChildren("/config", false));
      putRole("zoo", "dns:payment.shop");
      assertTrue(client.getChildren("/config", false).contains("zoo"));
      List<String> names =
          client.whoAmI().stream()
              .map(info -> info.getAuthScheme() + ":" + info.getUser())
              .toList();
      assertTrue(names.contains("muster:uri:spiffe://shop/payment"), names::toString);
      assertTrue(names.contains("x509:CN=payment.shop"), names::toString);
      assertEquals(200, asAdmin("DELETE", "/access/roles/zoo", "").statusCode());
      assertThrows(
          KeeperException.NoAuthException.class, () -> client.getChildren("/config", false));
    } finally {
      client.close();
    }
  }
}
