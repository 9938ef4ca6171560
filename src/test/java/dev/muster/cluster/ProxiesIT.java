package dev.muster.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.store.raft.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs real nginx and HAProxy with the shipped templates, under load from {@code wrk}. The cluster
 * requires tokens, and {@code muster sync} reads it through TLS.
 */
@Tag("release")
class ProxiesIT {
  private static final Duration WITHIN = Duration.ofMinutes(2);
  private static final MusterClient CLIENT = new MusterClient(Duration.ofSeconds(30));
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final Path LOGS = Path.of("target/cluster-logs/ProxiesIT");
  private static final int HTTPS_PORT = Ports.free();
  private static final int DNS_PORT = Ports.free();

  @TempDir static Path directory;
  private static MusterProcess node;
  private static Path authority;
  private static String admin;
  private static String reader;

  private final Map<Process, Path> programs = new HashMap<>();
  private final List<Instance> instances = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {
    Stream.of("nginx", "haproxy", "wrk").forEach(Prerequisites::requireProgram);
    Prerequisites.require(System.getProperty("user.name").equals("root"), "root");
    var certificate =
        new TestAuthority.CertificateSpec("localhost", Duration.ofDays(1), "EC", List.of());
    var issuer = new TestAuthority("authority");
    var tls = issuer.issue(directory, certificate, issuer);
    authority = tls.ca();
    node =
        new MusterProcess("n1", directory.resolve("data"), LOGS)
            .set("muster.access.tokens-on-loopback", "true")
            .set("muster.dns.enabled", "true")
            .set("muster.dns.port", Integer.toString(DNS_PORT))
            .set("quarkus.http.ssl-port", Integer.toString(HTTPS_PORT))
            .set("quarkus.tls.key-store.pem.muster.cert", tls.certificate().toString())
            .set("quarkus.tls.key-store.pem.muster.key", tls.key().toString());
    node.start().awaitReady();
    Await.until(
        WITHIN,
        () -> "the admin token is valid",
        () -> {
          admin = Files.readString(node.data().resolve("admin-token")).strip();
          return call("PUT", SHOP, null).status() < 300;
        });
    String role = "{\"grants\": [{\"verbs\": [\"read\"], \"on\": \"/namespaces/shop\"}]}";
    call("PUT", "/api/v1/access/roles/edge", role).expect(201);
    String token = "{\"name\": \"edge\", \"roles\": [\"edge\"]}";
    reader = call("POST", "/api/v1/access/tokens", token).expect(201).json().path("token").asText();
  }

  @AfterEach
  void stopPrograms() {
    for (Process program : programs.keySet()) {
      List<ProcessHandle> workers = program.descendants().toList();
      program.destroyForcibly().onExit().join();
      workers.forEach(ProcessHandle::destroyForcibly);
    }
    instances.forEach(instance -> instance.server.stop(0));
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  @Test
  void noRequestIsLostInADeploymentOrWhileTheClusterIsDown() throws Exception {
    List<Proxy> proxies = List.of(nginx(), haproxy());
    for (Proxy proxy : proxies) {
      assertEquals(0, await(proxy.sync("--once")), this::logs);
      launch(proxy.name, "", proxy.command);
      proxy.awaitStatus(proxy.statusWithoutInstances);
      proxy.follow();
    }
    Instance first = register("cart", "old-1", 100);
    Instance second = register("cart", "old-2", 100);
    for (Proxy proxy : proxies) {
      proxy.awaitStatus(200);
    }
    List<Process> load = new ArrayList<>();
    for (Proxy proxy : proxies) {
      load.add(wrk(proxy, "10m"));
    }
    awaitTraffic(proxies, first, second);

    // HAProxy would not accept these IDs and weights as they are registered.
    Instance third = register("cart", "new@1", 1_000);
    Instance fourth = register("cart", "new$1", 500);
    awaitTraffic(proxies, third, fourth);
    drainAndStop(first);
    drainAndStop(third);
    awaitTraffic(proxies, second, fourth);
    drainAndStop(second);

    node.kill();
    for (Proxy proxy : proxies) {
      until(
          proxy.name + " misses the cluster",
          () -> output(proxy.sync).contains("Keeping the files"));
    }
    awaitTraffic(proxies, fourth);
    node.start().awaitReady();
    Instance fifth = register("cart", "new-3", 500);
    awaitTraffic(proxies, fourth, fifth);

    for (Process wrk : load) {
      assertEquals(0, await(launch("kill", "", List.of("kill", "-INT", "" + wrk.pid()))));
      assertEquals(0, await(wrk), this::logs);
      assertTrue(output(wrk).contains(" requests in "), this::logs);
      assertFalse(hasLostRequests(wrk), this::logs);
    }
    for (Proxy proxy : proxies) {
      assertEquals(
          List.of(),
          output(proxy.sync)
              .lines()
              .filter(line -> line.matches(".*(qute|Rolled|check of).*"))
              .toList());
    }

    // The control: without a drain, the same load does lose requests.
    fourth.isStopped = true;
    fifth.isStopped = true;
    for (Proxy proxy : proxies) {
      until(
          "wrk notices lost requests",
          () -> {
            Process wrk = wrk(proxy, "1s");
            return await(wrk) == 0 && hasLostRequests(wrk);
          });
    }
  }

  @Test
  void haproxyFollowsSrvRecordsAsTheManualShows() throws Exception {
    var block =
        Pattern.compile("(?s)```\n(resolvers .*?)```")
            .matcher(Files.readString(Path.of("docs/reference/dns.md")));
    assertTrue(block.find());
    Proxy proxy = new Proxy("srv", "haproxy.cfg", 503);
    String config =
        """
        defaults
          mode http
          timeout connect 2s
          timeout client 60s
          timeout server 60s
        frontend web
          bind %s
          default_backend pay
        """
                .formatted(proxy.uri.getAuthority())
            + block.group(1).replaceAll("10\\.0\\.0\\.\\d:8600", "127.0.0.1:" + DNS_PORT);
    Files.writeString(proxy.file, config);
    Instance first = register("pay", "pay-1", 1);
    launch("srv", "", List.of("haproxy", "-db", "-f", proxy.file.toString()));
    proxy.awaitStatus(200);

    Instance second = register("pay", "pay-2", 1);
    until("the new instance responds", () -> proxy.get().text().equals(second.id));
    call("PUT", SHOP + "/services/pay/instances/pay-1/drain", null).expect(200);
    until(
        "the drained instance gets no requests",
        () -> {
          first.callers.clear();
          for (int i = 0; i < 10; i++) {
            proxy.get().expect(200);
          }
          return first.callers.isEmpty();
        });
  }

  /** The script stands for the package's {@code nginx}, with paths in the test's directory. */
  private Proxy nginx() throws IOException {
    Proxy proxy = new Proxy("nginx", "nginx.conf", 502);
    Path home = proxy.file.getParent();
    Files.writeString(
        Files.createDirectory(home.resolve("muster.d")).resolve("paths.conf"),
        """
        access_log off;
        client_body_temp_path temp;
        proxy_temp_path temp;
        fastcgi_temp_path temp;
        scgi_temp_path temp;
        uwsgi_temp_path temp;
        """);

    String nginx =
        Files.writeString(
                home.resolve("nginx"),
                "exec nginx -p %s -e stderr -g 'daemon off; pid nginx.pid; error_log stderr;' \"$@\""
                    .formatted(home))
            .toString();
    proxy.check = "sh " + nginx + " -t -c {}";
    proxy.command = List.of("sh", nginx, "-c", proxy.file.toString());
    proxy.reload = List.of("sh", nginx, "-c", proxy.file.toString(), "-s", "reload");
    return proxy;
  }

  /** Runs and reloads HAProxy as its systemd unit does. */
  private Proxy haproxy() throws IOException {
    Proxy proxy = new Proxy("haproxy", "haproxy.cfg", 503);
    String pid = proxy.file.resolveSibling("pid").toString();
    proxy.check = "haproxy -c -f {}";
    proxy.command = List.of("haproxy", "-W", "-f", proxy.file.toString(), "-p", pid);
    proxy.reload = List.of("sh", "-c", "kill -USR2 $(cat $0)", pid);
    return proxy;
  }

  private final class Proxy {
    final URI uri = URI.create("http://127.0.0.1:" + Ports.free());
    final String name;
    final Path file;
    final int statusWithoutInstances;
    String check;
    List<String> command;
    List<String> reload;
    Process sync;

    Proxy(String name, String fileName, int statusWithoutInstances) throws IOException {
      this.name = name;
      this.file = Files.createDirectory(directory.resolve(name)).resolve(fileName);
      this.statusWithoutInstances = statusWithoutInstances;
      String values =
          "service=cart\nlisten=%s\n%s.generation-port=%d"
              .formatted(uri.getAuthority(), name, Ports.free());
      CLIENT
          .put(
              node.uri(),
              SHOP + "/configs/" + name + ".properties",
              values,
              "Authorization",
              "Bearer " + admin)
          .expect(201);
    }

    Process sync(String... options) throws IOException {
      List<String> arguments =
          new ArrayList<>(List.of("sync", file.getParent().toString(), "--app", name));
      arguments.add("--template=examples/proxies/" + file.getFileName() + ".qute");
      arguments.add("--check=" + check);
      arguments.addAll(List.of(options));
      return muster("sync-" + name, reader, arguments);
    }

    void follow() throws IOException {
      sync = sync(Stream.concat(Stream.of("--"), reload.stream()).toArray(String[]::new));
    }

    MusterClient.Response get() throws IOException {
      return CLIENT.get(uri, "/" + name);
    }

    void awaitStatus(int status) {
      until(name + " responds with " + status, () -> get().status() == status);
    }
  }

  /** Once stopped, it responds with 503, which no proxy hides by trying another instance. */
  private static final class Instance {
    final Set<String> callers = ConcurrentHashMap.newKeySet();
    final String id;
    final HttpServer server;
    volatile boolean isStopped;

    Instance(String id) throws IOException {
      this.id = id;
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext(
          "/",
          exchange -> {
            callers.add(exchange.getRequestURI().getPath().substring(1));
            exchange.sendResponseHeaders(isStopped ? 503 : 200, id.length());
            exchange.getResponseBody().write(id.getBytes(UTF_8));
            exchange.close();
          });
      server.start();
    }
  }

  private Instance register(String service, String id, int weight) throws IOException {
    var instance = new Instance(id);
    instances.add(instance);
    String body =
        """
        {"address": "127.0.0.1", "port": %1$d, "ports": [{"name": "http", "port": %1$d}],
         "weight": %2$d, "ttlSeconds": 3600}\
        """
            .formatted(instance.server.getAddress().getPort(), weight);
    call("PUT", SHOP + "/services/" + service + "/instances/" + id, body).expect(201);
    return instance;
  }

  private void drainAndStop(Instance instance) throws Exception {
    assertEquals(
        0, await(muster("drain", admin, List.of("drain", "cart", instance.id))), this::logs);
    instance.isStopped = true;
    call("DELETE", SHOP + "/services/cart/instances/" + instance.id, null).expect(200);
  }

  /** Waits until each instance has got a new request from each proxy. */
  private void awaitTraffic(List<Proxy> proxies, Instance... expected) {
    List<String> names = proxies.stream().map(proxy -> proxy.name).toList();
    for (Instance instance : expected) {
      instance.callers.clear();
      until(instance.id + " gets requests", () -> instance.callers.containsAll(names));
    }
  }

  /** Starts a load that leaves CPU time to other tests, over connections that are often idle. */
  private Process wrk(Proxy proxy, String duration) throws IOException {
    Path pace =
        Files.writeString(proxy.file.resolveSibling("pace.lua"), "function delay() return 10 end");
    return launch(
        "wrk-" + proxy.name,
        "",
        List.of(
            "wrk",
            "-t1",
            "-c8",
            "-d" + duration,
            "--timeout=60s",
            "-s",
            pace.toString(),
            proxy.uri + "/" + proxy.name));
  }

  private boolean hasLostRequests(Process wrk) throws IOException {
    return output(wrk).contains("Socket errors") || output(wrk).contains("Non-2xx");
  }

  private Process muster(String name, String token, List<String> arguments) throws IOException {
    String executable = System.getProperty("muster.executable");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            executable != null
                ? List.of(executable)
                : List.of(java, "-XX:TieredStopAtLevel=1", "-jar", MusterProcess.jar().toString()));
    command.addAll(
        List.of(
            "--url=https://localhost:" + HTTPS_PORT, "--ca-file=" + authority, "--namespace=shop"));
    command.addAll(arguments);
    return launch(name, token, command);
  }

  private Process launch(String name, String token, List<String> command) throws IOException {
    Path log = Files.createTempFile(LOGS, name + "-", ".log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("MUSTER_TOKEN", token);
    Process process = builder.start();
    Guardian.guard(process);
    programs.put(process, log);
    return process;
  }

  private int await(Process process) throws InterruptedException {
    assertTrue(process.waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS), this::logs);
    return process.exitValue();
  }

  private void until(String description, Callable<Boolean> condition) {
    Await.until(WITHIN, () -> description + "\n" + logs(), condition);
  }

  private String output(Process process) throws IOException {
    return Files.readString(programs.get(process));
  }

  private String logs() {
    var all = new StringBuilder();
    try {
      for (Path log : programs.values()) {
        all.append("--- ").append(log.getFileName()).append('\n').append(Files.readString(log));
      }
    } catch (IOException e) {
      all.append(e);
    }
    return all.toString();
  }

  private static MusterClient.Response call(String method, String path, String json)
      throws IOException {
    return CLIENT.send(
        node.uri(),
        method,
        path,
        json,
        "Authorization",
        "Bearer " + admin,
        "Content-Type",
        "application/json");
  }
}
