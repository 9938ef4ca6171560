package dev.muster.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterProcess;
import dev.muster.cluster.Ports;
import dev.muster.cluster.Prerequisites;
import dev.muster.version.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the commands of docs/operations/production.md with the release archive. Each host is a
 * loopback address with its own files, users and processes. See {@link Hosts}.
 */
@Tag("release")
class ProductionIT {
  private static final Path PAGE = Path.of("docs/operations/production.md");
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");
  private static final int HTTPS_PORT = Ports.free();
  private static final int CLUSTER_PORT = Ports.free();
  private static final List<MusterProcess> BOOTED = new ArrayList<>();

  @TempDir static Path directory;
  private static Shell shell;

  @BeforeAll
  static void setUpTheCluster() throws Exception {
    Prerequisites.requireProgram("openssl");
    Prerequisites.require("root".equals(System.getProperty("user.name")), "root");
    String archive = "muster-" + Version.CURRENT + ".tar.gz";
    Files.createSymbolicLink(
        directory.resolve(archive), Path.of("target", archive).toAbsolutePath());
    shell = new Shell(directory, new HashMap<>(Map.of("HOSTS", directory.toString())));
    shell.variables().put("PATH", Hosts.SCRIPTS + ":" + System.getenv("PATH"));
    for (int host = 1; host <= 5; host++) {
      BOOTED.add(Hosts.boot("127.0.0." + host, directory));
    }

    assertEquals(block("Wrote to prod"), runAndKeepVariables(block("tar -xzf")));
    shell.run("sed -i s/:8443/:" + HTTPS_PORT + "/g prod/admin.env");
    configure("n1", "MUSTER_APOLLO_POLL_TIMEOUT=1s");
    configure("n2", "QUARKUS_TLS_PROTOCOLS=TLSv1.3,TLSv1.2");
    configure("n3");
    String install = block("^muster-install");
    assertEquals(block("Installed muster").repeat(3), shell.run(install));
    await("source prod/admin.env; muster cluster", "n3");
    runAndKeepVariables(block("role put"));
    assertEquals(10, (block("tar -xzf") + install + block("role put")).lines().count());

    runAndKeepVariables(block("token revoke"));
    shell.run(block("retries: 3") + block("namespace set"));
    String published = shell.run(block("retries: 4"));
    assertTrue(published.contains(block("requires a canary")), published);
    shell.run("muster -n shop rollout abort checkout.yaml;" + block("backup save"));
  }

  /** Adds the settings with which the nodes can share a machine, and any others. */
  private static void configure(String node, String... others) throws IOException {
    List<String> settings = new ArrayList<>(List.of(others));
    settings.add("QUARKUS_HTTP_SSL_PORT=" + HTTPS_PORT);
    settings.add("MUSTER_ZOOKEEPER_ENABLED=false");
    settings.add("MUSTER_BACKUP_INTERVAL=2s");
    settings.add("JAVA_OPTS=-Xmx256m -XX:TieredStopAtLevel=1");
    Files.write(
        directory.resolve("prod/" + node + "/muster.env"), settings, StandardOpenOption.APPEND);
  }

  @AfterAll
  static void stop() {
    BOOTED.forEach(MusterProcess::close);
  }

  @Test
  void doctorPassesOncePrometheusScrapes() throws Exception {
    String program = System.getenv("PROMETHEUS");
    Prerequisites.require(program != null, "a Prometheus binary, which PROMETHEUS names");
    shell.run("echo 'pool: 8' | muster -n shop config put cart.yaml -");
    assertEquals(Map.of("monitoring", "fail"), findings(block("doctor --production"), 3));

    shell.run(block("alerts.yaml") + "cp prod/https-ca.crt .");
    Files.writeString(
        directory.resolve("prometheus.yml"), "global: {scrape_interval: 1s}\n" + block("job_name"));
    String address = "127.0.0.1:" + Ports.free();
    try (var prometheus = new MusterProcess("prometheus", directory, directory.resolve("logs"))) {
      prometheus.command(List.of(program, "--web.listen-address=" + address)).start();
      await("curl -sg 'http://" + address + "/api/v1/query?query=sum(muster_ready)'", ",\"3\"]");
    }
    assertEquals(Map.of(), findings(block("doctor --production"), 0));
  }

  @Test
  void onlyTheNewTokensWork() throws Exception {
    assertEquals("200", status(1, "api/v1/namespaces/shop", bearer("cart.token")));
    assertEquals("401", status(1, "api/v1/namespaces/shop", bearer("prod/first-token")));
    assertEquals("401", status(1, "api/v1/namespaces/shop", ""));
  }

  @Test
  void aRenewalReplacesOnlyTheCertificatesOfARunningNode() throws Exception {
    String others =
        "ssh 127.0.0.1 'cd /etc/muster; cat muster.env credentials/*.key*; ls -A * /tmp; cat /tmp/muster.pid'";
    String certificate = "ssh 127.0.0.1 cat /etc/muster/credentials/member.crt";
    shell.run("ssh 127.0.0.1 'cd /etc/muster; rm */first-token; echo A=b >>muster.env'");
    String othersBefore = shell.run(others);
    String certificateBefore = shell.run(certificate);

    shell.run(block("--renew"));

    assertNotEquals(certificateBefore, shell.run(certificate));
    assertEquals(othersBefore, shell.run(others));
    await("ssh 127.0.0.1 journalctl", "switched to the certificate");
    shell.run("openssl verify -x509_strict -CAfile prod/https-ca.crt prod/n1/https.crt");
  }

  @Test
  void anAddedNodeJoins() throws Exception {
    List<String> commands = block("cluster add").lines().toList();
    shell.run(commands.get(0));
    configure("n4");
    shell.run(String.join("\n", commands.subList(1, commands.size())));
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> "n4 serves the namespace",
        () -> status(4, "api/v1/namespaces/shop", bearer("cart.token")).equals("200"));
    shell.run("muster cluster remove n4");
  }

  @Test
  void aHostRefusesAnotherNode() throws Exception {
    String output = shell.run("! muster-install prod/n2 root@127.0.0.3");
    assertTrue(output.contains("another node than n2"), output);
    shell.run("ssh 127.0.0.3 cat /etc/muster/credentials/https.key | cmp - prod/n3/https.key");
  }

  @Test
  void aHostIsNotChangedWithoutArguments() throws Exception {
    String output = shell.run("! ssh 127.0.0.3 /opt/muster/bin/muster-install");
    assertTrue(output.contains("usage:"), output);
  }

  @Test
  void aNodeThatCannotStartFailsItsInstallationAndNamesTheFile() throws Exception {
    shell.run("muster setup other n5@127.0.0.5:" + CLUSTER_PORT + "; : >other/n5/member.key");
    String output = shell.run("! muster-install other/n5 root@127.0.0.5");
    assertTrue(output.contains("credentials/member.key") && output.contains("not started"), output);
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
    shell.run("mkdir keyless; cp prod/n1/https.crt keyless");
    try (var node = new MusterProcess("keyless", directory.resolve("data"), directory)) {
      node.set("muster.credentials.dir", directory.resolve("keyless").toString()).start();
      assertEquals(78, node.awaitExit(), node::output);
      assertTrue(node.output().contains("keyless/https.key"), node::output);
    }
  }

  /** Runs commands as a terminal does, in which later commands see their variables. */
  private static String runAndKeepVariables(String commands) throws Exception {
    String output = shell.run(commands + "env | grep -E '^(MUSTER_|PATH=)' >variables");
    Files.readAllLines(directory.resolve("variables")).stream()
        .map(line -> line.split("=", 2))
        .forEach(pair -> shell.variables().put(pair[0], pair[1]));
    return output;
  }

  /** Repeats a command until it succeeds and prints the text. */
  private static void await(String command, String text) {
    var output = new AtomicReference<>("");
    Await.until(
        MusterProcess.READY_WITHIN,
        () -> command + " prints " + text + ", but has printed\n" + output,
        () -> {
          output.set(shell.run(command + " || echo FAILED"));
          return output.get().contains(text) && !output.get().endsWith("FAILED\n");
        });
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
        "curl -so /dev/null -w '%%{http_code}' --cacert prod/https-ca.crt %s 'https://127.0.0.%d:%d/%s' || true"
            .formatted(options, node, HTTPS_PORT, path));
  }

  private static String bearer(String file) {
    return "-H \"Authorization: Bearer $(cat " + file + ")\"";
  }

  /** Returns the page's first code block that matches the pattern, with this test's addresses. */
  private static String block(String pattern) throws IOException {
    return BLOCK
        .matcher(Files.readString(PAGE))
        .results()
        .map(found -> found.group(1))
        .filter(Pattern.compile(pattern).asPredicate())
        .findFirst()
        .orElseThrow(() -> new AssertionError(PAGE + " has no code block with " + pattern))
        .replaceAll(" n\\d@[\\d.]+", "$0:7800")
        .replace("10.0.0.", "127.0.0.")
        .replace(":8443", ":" + HTTPS_PORT)
        .replace(":7800", ":" + CLUSTER_PORT);
  }
}
