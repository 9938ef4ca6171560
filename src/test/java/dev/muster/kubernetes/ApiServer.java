package dev.muster.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.Ports;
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
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A real kube-apiserver with RBAC and its etcd, on loopback. No scheduler or kubelet runs. */
public final class ApiServer implements AutoCloseable {
  private static final Duration READY_WITHIN = Duration.ofMinutes(3);

  private static final ObjectMapper JSON = new ObjectMapper();

  private final Path home;
  private final String etcd = "http://127.0.0.1:" + Ports.free();
  private final String token = UUID.randomUUID().toString();
  private final URI uri = URI.create("https://127.0.0.1:" + Ports.free());
  private final List<Process> processes = new ArrayList<>();
  private Process process;
  private HttpClient http;

  public ApiServer(Path home) {
    this.home = home;
  }

  /** Starts the servers, and writes the administrator's kubeconfig for {@link Program}. */
  public void start() throws Exception {
    processes.add(
        new Program("etcd", home)
            .start(
                """
                --data-dir=%s/etcd --listen-client-urls=%s --advertise-client-urls=%2$s
                --listen-peer-urls=http://127.0.0.1:%d
                """
                    .formatted(home, etcd, Ports.free())));

    Files.writeString(home.resolve("tokens.csv"), token + ",admin,admin,system:masters\n");
    Files.writeString(home.resolve("signing.key"), signingKey());
    Files.writeString(
        home.resolve("kubeconfig"),
        """
        current-context: test
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: "%s"}}]
        users: [{name: test, user: {token: "%s"}}]
        contexts: [{name: test, context: {cluster: test, user: test}}]
        """
            .formatted(uri, caFile(), token));
    restart("");
  }

  /** Kills the API server if it runs, and starts it on the same data with more options. */
  void restart(String options) throws Exception {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
    Program server = new Program("kube-apiserver", home);
    process =
        server.start(
            """
            --etcd-servers=%2$s --bind-address=127.0.0.1 --secure-port=%3$d --cert-dir=%1$s
            --advertise-address=127.0.0.1 --endpoint-reconciler-type=none
            --service-cluster-ip-range=10.96.0.0/24
            --authorization-mode=RBAC --token-auth-file=%1$s/tokens.csv
            --service-account-issuer=https://kubernetes.default.svc.cluster.local
            --service-account-key-file=%1$s/signing.key
            --service-account-signing-key-file=%1$s/signing.key %4$s
            """
                .formatted(home, etcd, uri.getPort(), options));
    processes.add(process);
    Await.until(
        READY_WITHIN,
        () -> "kube-apiserver is ready",
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError(server.errors());
          }
          return server.errors().contains("Serving securely") && isReady();
        });
  }

  /** Starts these controllers of a real kube-controller-manager, separated by commas. */
  public void startControllers(String names) throws IOException {
    processes.add(
        new Program("kube-controller-manager", home)
            .start(
                "--kubeconfig=%s/kubeconfig --leader-elect=false --secure-port=0 --controllers=%s"
                    .formatted(home, names)));
  }

  private boolean isReady() throws Exception {
    if (http == null) {
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      try (InputStream pem = Files.newInputStream(caFile())) {
        trusted.setCertificateEntry(
            "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, trust.getTrustManagers(), null);
      http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build();
    }
    return exchange("GET", "/readyz", "").statusCode() == 200;
  }

  /** Returns the sum of the series of a counter whose line matches the pattern. */
  long count(String series) throws IOException, InterruptedException {
    return exchange("GET", "/metrics", "")
        .body()
        .lines()
        .filter(line -> line.matches(series + ".*"))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  public JsonNode get(String path) throws IOException, InterruptedException {
    return send("GET", path, "");
  }

  /**
   * Sends a request as the administrator, which is much faster than kubectl. It must succeed.
   *
   * @param yaml the body. That of a PATCH is a merge patch, which must be JSON
   */
  public JsonNode send(String method, String path, String yaml)
      throws IOException, InterruptedException {
    HttpResponse<String> response = exchange(method, path, yaml);
    assertTrue(response.statusCode() < 300, () -> method + " " + path + ": " + response.body());
    return JSON.readTree(response.body());
  }

  /** Sends a merge patch, and returns whether the server accepted it. */
  public boolean tryPatch(String path, String json) throws IOException, InterruptedException {
    return exchange("PATCH", path, json).statusCode() == 200;
  }

  private HttpResponse<String> exchange(String method, String path, String body)
      throws IOException, InterruptedException {
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/yaml";
    return http.send(
        HttpRequest.newBuilder(uri.resolve(path))
            .method(method, BodyPublishers.ofString(body))
            .headers("Authorization", "Bearer " + token, "Content-Type", type)
            .timeout(READY_WITHIN)
            .build(),
        BodyHandlers.ofString());
  }

  /** Reports a pod's address and readiness, as its kubelet would. */
  public void setPodStatus(String namespace, String pod, String address, boolean isReady)
      throws IOException, InterruptedException {
    send(
        "PATCH",
        "/api/v1/namespaces/%s/pods/%s/status".formatted(namespace, pod),
        """
        {"status": {"phase": "Running", "podIP": "%s", "podIPs": [{"ip": "%1$s"}],
         "conditions": [{"type": "Ready", "status": "%s"}]}}
        """
            .formatted(address, isReady ? "True" : "False"));
  }

  private static String signingKey() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    return "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
        .formatted(Base64.getMimeEncoder().encodeToString(key));
  }

  public URI uri() {
    return uri;
  }

  /** Returns the certificates that the server generated for itself. */
  public Path caFile() {
    return home.resolve("apiserver.crt");
  }

  @Override
  public void close() {
    processes.forEach(each -> each.destroyForcibly().onExit().join());
  }
}
