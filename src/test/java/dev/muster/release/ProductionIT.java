package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.cluster.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operations/production.md, with three loopback addresses as the hosts.
 * Instead of installing a systemd unit, it starts each node with its file of settings.
 */
@Tag("release")
class ProductionIT {
  private static final Path PAGE = Path.of("docs/operations/production.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");
  private static final int HTTPS_PORT = Ports.free();
  private static final int CLUSTER_PORT = Ports.free();
  private static final List<MusterProcess> NODES = new ArrayList<>();

  @TempDir static Path directory;
  private static Shell shell;

  @BeforeAll
  static void setUpTheCluster() throws Exception {
    Prerequisites.requireProgram("openssl");
    Path launcher = Path.of("src/main/dist/bin").toAbsolutePath();
    shell = new Shell(directory, new HashMap<>());
    shell.variables().put("PATH", launcher + ":" + System.getenv("PATH"));
    shell.variables().put("SERVER_JAR", MusterProcess.jar().toString());
    shell.run(block("issue()") + block("> master.keys") + block("n$i.env"));

    NODES.add(node("n1").environment("MUSTER_APOLLO_POLL_TIMEOUT", "1s").start());
    NODES.add(node("n2").environment("QUARKUS_TLS_PROTOCOLS", "TLSv1.3,TLSv1.2").start());
    NODES.add(node("n3").start());
    for (MusterProcess node : NODES) {
      Await.until(
          MusterProcess.READY_WITHIN.multipliedBy(2),
          node::output,
          () ->
              node.output().contains("initial admin token is valid")
                  && node.output().contains("Listening on"));
    }

    shell.run(
        block("export MUSTER_URL")
            + block("token revoke admin")
            + block("namespace set")
            + block("role put")
            + block("backup save")
            + "env | grep ^MUSTER_ > variables");
    Files.readAllLines(directory.resolve("variables")).stream()
        .map(line -> line.split("=", 2))
        .forEach(pair -> shell.variables().put(pair[0], pair[1]));
  }

  private static MusterProcess node(String name) throws IOException {
    var node =
        new MusterProcess(name, directory.resolve(name + "-state"), directory.resolve("logs"));
    for (String line : Files.readAllLines(directory.resolve(name + ".env"))) {
      String[] setting = line.split("=", 2);
      node.environment(
          setting[0],
          setting[1]
              .replace("/etc/muster/credentials", directory.resolve(name).toString())
              .replace("/var/lib/muster", node.data().toString()));
    }
    return node.command(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-Dmuster.backup.interval=2s",
            "-Dmuster.zookeeper.enabled=false",
            "-Dquarkus.http.ssl-port=" + HTTPS_PORT,
            "-jar",
            MusterProcess.jar().toString()));
  }

  @AfterAll
  static void stop() {
    NODES.forEach(MusterProcess::close);
  }

  @Test
  void doctorPassesOncePrometheusScrapes() throws Exception {
    String program = System.getenv("PROMETHEUS");
    Prerequisites.require(program != null, "a Prometheus binary, which PROMETHEUS names");
    shell.run("echo 'pool: 8' | muster -n shop config put cart.yaml -");
    assertEquals(Map.of("monitoring", "fail"), findings(block("doctor --production"), 3));

    shell.run(block("alerts.yaml").replace("/opt/muster", Path.of("").toAbsolutePath().toString()));
    Files.writeString(
        directory.resolve("prometheus.yml"), "global: {scrape_interval: 1s}\n" + block("job_name"));
    String address = "127.0.0.1:" + Ports.free();
    try (var prometheus = new MusterProcess("prometheus", directory, directory.resolve("logs"))) {
      prometheus.command(List.of(program, "--web.listen-address=" + address)).start();
      String query = "curl -sg 'http://%s/api/v1/query?query=sum(muster_ready)' || true";
      Await.until(
          MusterProcess.READY_WITHIN,
          prometheus::output,
          () -> shell.run(query.formatted(address)).contains(",\"3\"]"));
    }
    assertEquals(Map.of(), findings(block("doctor --production"), 0));
  }

  @Test
  void onlyTheNewTokensWork() throws Exception {
    assertEquals("200", status(1, "api/v1/namespaces/shop", bearer("cart.token")));
    assertEquals("401", status(1, "api/v1/namespaces/shop", bearer("first-token")));
    assertEquals("401", status(1, "api/v1/namespaces/shop", ""));
  }

  @Test
  void tls12NeedsItsSetting() throws Exception {
    assertEquals("200", status(1, "q/health/live", "--tlsv1.3"));
    assertEquals("000", status(1, "q/health/live", "--tls-max 1.2"));
    assertEquals("200", status(2, "q/health/live", "--tls-max 1.2"));
    // The port of Nacos clients follows the same setting.
    String handshake =
        "openssl s_client -tls1_2 -brief -connect 127.0.0.%d:%d 2>&1 </dev/null || true";
    assertFalse(shell.run(handshake.formatted(1, HTTPS_PORT + 1_000)).contains("ESTABLISHED"));
    assertTrue(shell.run(handshake.formatted(2, HTTPS_PORT + 1_000)).contains("ESTABLISHED"));
  }

  @Test
  void apolloPollEndsAfterItsConfiguredTimeout() throws Exception {
    String poll = "ns/shop/apollo/notifications?appId=idle&cluster=default";
    assertEquals("304", status(1, poll, "--max-time 30 " + bearer("cart.token")));
    assertEquals("000", status(3, poll, "--max-time 3 " + bearer("cart.token")));
  }

  @Test
  void aMissingKeyIsNamed() throws Exception {
    shell.run("mkdir n4; cp n1/https.crt n4; cp n1.env n4.env");
    try (MusterProcess node = node("n4").start()) {
      assertEquals(78, node.awaitExit(), node::output);
      assertTrue(node.output().contains("n4/https.key"), node::output);
    }
  }

  /** Returns the status of each check that is not {@code ok}. */
  private static Map<String, String> findings(String doctor, int exitCode) throws Exception {
    String output = shell.run("set +e; %s --json; [ $? = %d ]".formatted(doctor.strip(), exitCode));
    Map<String, String> findings = new HashMap<>();
    for (JsonNode check : new ObjectMapper().readTree(output)) {
      findings.put(check.path("check").asText(), check.path("status").asText());
    }
    findings.values().removeIf("ok"::equals);
    return findings;
  }

  /** Returns the HTTP status of a node's response, or 000 if there is none. */
  private static String status(int node, String path, String options) throws Exception {
    return shell.run(
        "curl -so /dev/null -w '%%{http_code}' --cacert https-ca.crt %s 'https://127.0.0.%d:%d/%s' || true"
            .formatted(options, node, HTTPS_PORT, path));
  }

  private static String bearer(String file) {
    return "-H \"Authorization: Bearer $(cat " + file + ")\"";
  }

  /** Returns the page's first code block that contains the text, with this test's addresses. */
  private static String block(String text) throws IOException {
    return BLOCK
        .matcher(Files.readString(PAGE))
        .results()
        .map(found -> found.group(1))
        .filter(code -> code.contains(text))
        .findFirst()
        .orElseThrow(() -> new AssertionError(PAGE + " has no code block with " + text))
        .replace("10.0.0.", "127.0.0.")
        .replace(":8443", ":" + HTTPS_PORT)
        .replace(":7800", ":" + CLUSTER_PORT);
  }
}
