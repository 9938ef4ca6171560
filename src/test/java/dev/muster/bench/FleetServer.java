package dev.muster.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterCluster;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.config.secret.TestMasterKeys;
import dev.muster.format.json.Json;
import dev.muster.store.raft.tls.MemberTlsFiles;
import dev.muster.store.raft.tls.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * One durable server of Muster or Consul, with TLS, and with a file and a token per application.
 */
final class FleetServer implements AutoCloseable {
  static final String NAMESPACE = "/api/v1/namespaces/default";
  static final String FILE = "application.properties";
  private static final String SECRET = "application.yml";

  /** A control run of Muster can turn TLS off. */
  static final boolean USES_TLS = !Boolean.getBoolean("bench.plain");

  static final String ADMIN = "muster_admin_" + "0".repeat(40);

  private static final String CONSUL_RULES =
      """
      key_prefix "" { policy = "read" }
      service_prefix "" { policy = "read" }
      service "APP" { policy = "write" }
      node_prefix "" { policy = "write" }
      session_prefix "" { policy = "write" }
      """;

  enum Subject {
    CONSUL("Consul"),
    CONSUL_API("Muster, Consul's API"),
    JAVA_CLIENT("Muster, Java client"),
    /** The jar in the property {@code bench.release}, with the Java client's requests. */
    RELEASE("Release, Java client");

    final String title;

    Subject(String title) {
      this.title = title;
    }

    boolean usesJavaClient() {
      return this != CONSUL && this != CONSUL_API;
    }
  }

  final URI uri;
  final MusterProcess node;
  final List<String> tokens = new ArrayList<>();
  private final MusterClient admin = new MusterClient(Duration.ofSeconds(60));
  final Subject subject;
  boolean hasTeams;

  FleetServer(Subject subject, Path directory, MemberTlsFiles tls) {
    this(
        subject,
        new MusterProcess("node", directory.resolve("data"), directory.resolve("logs")),
        tls);
  }

  FleetServer(Subject subject, MusterProcess node, MemberTlsFiles tls) {
    this(subject, node, tls, Ports.free(), List.of("-bootstrap"));
  }

  /** Takes Consul's gossip port, and the options by which it finds its cluster. */
  private FleetServer(
      Subject subject, MusterProcess node, MemberTlsFiles tls, int gossipPort, List<String> join) {
    this.subject = subject;
    this.node = node;
    int tlsPort = Ports.free();
    uri = USES_TLS ? URI.create("https://localhost:" + tlsPort) : node.uri();
    if (subject == Subject.RELEASE) {
      node.build(Path.of(System.getProperty("bench.release")).toAbsolutePath());
    }
    if (subject == Subject.CONSUL) {
      String settings =
          """
          disable_update_check = true
          limits { http_max_conns_per_client = 20000, https_handshake_timeout = "10s" }
          performance { raft_multiplier = 1 }
          ports { http = -1, https = %d, server = %d, serf_lan = %d, serf_wan = -1, dns = -1 }
          cert_file = "%s"
          key_file = "%s"
          primary_datacenter = "dc1"
          acl { enabled = true, default_policy = "deny", tokens { master = "%6$s", agent = "%6$s" } }
          """
              .formatted(
                  uri.getPort(), Ports.free(), gossipPort, tls.certificate(), tls.key(), ADMIN);
      List<String> command =
          new ArrayList<>(List.of("consul", "agent", "-server", "-bind=127.0.0.1", "-data-dir=."));
      command.addAll(List.of("-node=" + node.name(), "-hcl=" + settings));
      command.addAll(join);
      node.command(command);
    } else {
      node.jvm(System.getProperty("bench.jvm", "-Xmx3g").split(" +"))
          .set("quarkus.http.ssl-port", Integer.toString(tlsPort))
          .set("quarkus.tls.key-store.pem.muster.cert", tls.certificate().toString())
          .set("quarkus.tls.key-store.pem.muster.key", tls.key().toString())
          .set("muster.secrets.keys", TestMasterKeys.text("bench"))
          .set("muster.access.tokens-on-loopback", "true")
          .set("muster.access.first-token", ADMIN);
    }
  }

  /** Configures the servers of one cluster, without starting them. */
  static List<FleetServer> cluster(Subject subject, int size, Path directory, MemberTlsFiles tls) {
    int firstPort = Ports.free();
    List<String> join =
        List.of(
            "-bootstrap-expect=" + size,
            "-retry-join=127.0.0.1:" + firstPort,
            "-retry-interval=100ms");
    List<FleetServer> servers = new ArrayList<>();
    for (MusterProcess node :
        new MusterCluster(size, directory, directory.resolve("logs")).nodes()) {
      servers.add(
          new FleetServer(subject, node, tls, servers.isEmpty() ? firstPort : Ports.free(), join));
    }
    return servers;
  }

  /** Issues a certificate for the servers, and makes this JVM trust it. */
  static MemberTlsFiles trustedCertificate(Path directory) throws Exception {
    var authority = new TestAuthority("bench");
    var tls =
        authority.issue(
            directory,
            new TestAuthority.CertificateSpec("localhost", Duration.ofDays(1), "EC", List.of()),
            authority);
    SSLContext.setDefault(authority.trusted());
    return tls;
  }

  /** Starts the server, and waits until it accepts a write. */
  void start() {
    node.start();
    awaitWrites();
  }

  void awaitWrites() {
    Await.that("the server accepts a write")
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(100))
        .ignoreExceptions()
        .until(() -> send("PUT", "/v1/kv/ready", "").status() == 200 && acceptsTokens());
  }

  /** Consul starts in a legacy mode, in which it knows neither policies nor their tokens. */
  private boolean acceptsTokens() throws IOException {
    String policy = "{\"Name\":\"ready-" + System.nanoTime() + "\"}";
    return subject != Subject.CONSUL || send("PUT", "/v1/acl/policy", policy).status() == 200;
  }

  /** Adds the shared file, and a token and a file for each application. */
  void addApplications(int count) throws IOException {
    publish(1);
    addTokens(count);
    for (int i = 0; i < count; i++) {
      write(ownFile(i), properties("app-" + i, 10));
    }
  }

  void addTokens(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      tokens.add(subject == Subject.CONSUL ? consulToken("app-" + i) : musterToken("app-" + i));
    }
  }

  private String consulToken(String app) throws IOException {
    sendJson(
        "PUT", "/v1/acl/policy", Map.of("Name", app, "Rules", CONSUL_RULES.replace("APP", app)));
    return sendJson("PUT", "/v1/acl/token", Map.of("Policies", List.of(Map.of("Name", app))))
        .path("SecretID")
        .asText();
  }

  private String musterToken(String app) throws IOException {
    List<Map<String, ?>> grants =
        new ArrayList<>(
            List.of(
                grant("read", ""),
                grant("reveal", "/configs/" + SECRET),
                grant("register", "/services/" + app)));
    if (subject == Subject.CONSUL_API) {
      grants.add(grant("register", ""));
      grants.add(grant("lock", ""));
    }
    sendJson("PUT", "/api/v1/access/roles/" + app, Map.of("grants", grants));
    return sendJson("POST", "/api/v1/access/tokens", Map.of("name", app, "roles", List.of(app)))
        .path("token")
        .asText();
  }

  private static Map<String, ?> grant(String verb, String path) {
    return Map.of("verbs", List.of(verb), "on", "/namespaces/default" + path);
  }

  SimulatedProcess newProcess(Fleet fleet, int number) {
    String token = tokens.get(number % tokens.size());
    return subject.usesJavaClient()
        ? new JavaClientProcess(fleet, number, token, hasTeams)
        : new ConsulProcess(fleet, number, token, hasTeams);
  }

  /** Writes the shared file, whose versions differ in the first of 200 lines. */
  void publish(int version) throws IOException {
    write(FILE, versionLine(version) + properties("shared", 199));
  }

  /**
   * Like {@link #addApplications}, for a fleet with the starter and a shared secret, in which the
   * applications' own files change.
   */
  void addTeams(int count) throws IOException {
    hasTeams = true;
    write(FILE, properties("shared", 200));
    write(SECRET + "?secret=true", "password: hunter2\n");
    addTokens(count);
    for (int i = 0; i < count; i++) {
      publishOwn(i, 1);
    }
  }

  /** Adds an instance without a lease to an application's service. */
  void addInstance(int application, int number) throws IOException {
    String service = "app-" + application;
    String id = service + "-extra-" + number;
    if (subject.usesJavaClient()) {
      sendJson(
          "PUT",
          NAMESPACE + "/services/" + service + "/instances/" + id,
          Map.of("address", "127.0.0.1", "port", 80, "ephemeral", false));
    } else {
      var instance = Map.of("ID", id, "Service", service, "Port", 80);
      sendJson(
          "PUT",
          "/v1/catalog/register",
          Map.of("Node", id, "Address", "127.0.0.1", "Service", instance));
    }
  }

  void deleteSecret() throws IOException {
    String item = NAMESPACE + "/configs/" + SECRET;
    // The last release, which the benchmarks also measure, does not know this harm.
    if (send("DELETE", item, "").status() != 200) {
      send("DELETE", item + "?allow=drop", "").expect(200);
    }
  }

  void publishOwn(int application, int version) throws IOException {
    write(ownFile(application), ownContent(version));
  }

  /** Starts a canary, which takes one of ten processes and lasts until it is aborted. */
  void startCanary(int application, int version) throws IOException {
    send(
            "PUT",
            NAMESPACE + "/rollouts/" + ownFile(application) + "?steps=10:1h,100",
            ownContent(version))
        .expect(200, 201);
  }

  void abortCanary(int application) throws IOException {
    send("DELETE", NAMESPACE + "/rollouts/" + ownFile(application), "").expect(200);
  }

  void listApplications() throws IOException {
    send(
            "GET",
            subject.usesJavaClient() ? NAMESPACE + "/applications" : "/v1/internal/ui/services",
            "")
        .expect(200);
  }

  private static String ownFile(int application) {
    return "app-" + application + "/" + FILE;
  }

  private static String ownContent(int version) {
    return versionLine(version) + properties("own", 9);
  }

  private static String versionLine(int version) {
    return "build=" + SimulatedProcess.VERSION_PREFIX + version + "\n";
  }

  static String properties(String prefix, int count) {
    Random random = new Random(1);
    return IntStream.range(0, count)
        .mapToObj(i ->
            prefix
                + ".module-"
                + i / 10
                + ".setting-"
                + i
                + "="
                + Long.toHexString(random.nextLong() >>> 16)
                + "\n")
        .collect(Collectors.joining());
  }

  private void write(String item, String content) throws IOException {
    send("PUT", (subject.usesJavaClient() ? NAMESPACE + "/configs/" : "/v1/kv/") + item, content)
        .expect(200, 201);
  }

  private JsonNode sendJson(String method, String path, Map<String, ?> body) throws IOException {
    return send(method, path, new String(Json.encode(body), StandardCharsets.UTF_8))
        .expect(200, 201)
        .json();
  }

  MusterClient.Response send(String method, String path, String body) throws IOException {
    return admin.send(uri, method, path, body, "Authorization", "Bearer " + ADMIN);
  }

  double cpuMillis() {
    return Jvm.cpuNanos(List.of(ProcessHandle.of(node.pid()).orElseThrow())) / 1e6;
  }

  @Override
  public void close() {
    node.close();
  }
}
