package dev.muster.packaged;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterNode;
import dev.muster.client.TestCa;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.web.client.RestClient;

/**
 * Runs an application that was built without a server and with Muster's switches off. The server
 * requires TLS and a token.
 */
class AotIT {
  private static final String AOT = "-Dspring.aot.enabled=true";
  private static final String TRAINING = "-Dspring.context.exit=onRefresh";

  @TempDir static Path directory;
  private static Launcher launcher;
  private static MusterNode node;
  private static List<String> credentials;

  private final int port = MusterNode.freePort();
  private String namespace;
  private Path cache;

  @BeforeAll
  static void build() throws Exception {
    launcher = new Launcher(Files.createDirectory(directory.resolve("build")));
    launcher.processAheadOfTime(
        Depot.class,
        List.of(
            "spring.profiles.active=prod",
            "muster.enabled=false",
            "muster.count-requests=false",
            "muster.registration.enabled=false"));

    TestCa ca = new TestCa(directory.resolve("ca"));
    node = new MusterNode(directory.resolve("node")).withMutualTls(ca).start();
    node.putAsAdmin(
        "access/roles/depot",
        "{\"grants\": [{\"verbs\": [\"read\", \"register\"], \"on\": \"/namespaces\"}]}");
    Object token =
        node.sendAsAdmin("POST", "access/tokens", "{\"name\": \"depot\", \"roles\": [\"depot\"]}")
            .get("token");
    TestCa.Issued client = ca.issue("without-a-role");
    credentials =
        List.of(
            "--muster.token=" + token,
            "--muster.tls.ca=" + ca.certificate(),
            "--muster.tls.certificate=" + client.certificate(),
            "--muster.tls.key=" + client.key());
  }

  @BeforeEach
  void createNamespace(TestInfo test) throws Exception {
    namespace = "test-" + Integer.toHexString(test.getDisplayName().hashCode());
    cache = directory.resolve(namespace);
    node.putAsAdmin("namespaces/" + namespace, "{}");
  }

  @AfterEach
  void stopApplications() {
    launcher.close();
  }

  @AfterAll
  static void stopNode() throws InterruptedException {
    node.close();
  }

  @Test
  void servesChangesRestartsAndStartsFromItsCache() throws Exception {
    publish("{\"depot.bays\": 2}");
    String[] restarts = {
      "--muster.restart=exit", "--muster.restart-single=true", "--muster.restart-delay=0s"
    };
    Process first = start(restarts);
    eventually(() ->
        assertThat(get("/discovered")).isEqualTo("{cents=1, closings=0, doors=4, sign=none}"));
    assertThat(get("/beans/onMuster")).isEqualTo("true");
    assertThat(get("/advice")).isEqualTo("LockedScopedProxyFactoryBean");

    publish("{\"depot.bays\": 3, \"tariff.cents\": 5}");
    awaitStatus("current", List.of());
    assertThat(get("/state")).isEqualTo("{cents=5, closings=1, doors=6, sign=none}");
    eventually(() -> {
      get("/state");
      assertThat(send("GET", "/traffic/depot", "").toString()).containsPattern("requests=[1-9]");
    });

    String rollout = "/rollouts/depot-prod.yml";
    send("PUT", rollout + "?percent=100", "{\"depot.bays\": 4, \"tariff.cents\": -1}");
    eventually(
        () -> assertThat(send("GET", rollout, "").toString()).contains("state=halted", "tariff"));
    assertThat(get("/state")).isEqualTo("{cents=5, closings=1, doors=6, sign=none}");
    send("DELETE", rollout, "");

    publish("{\"depot.bays\": 3, \"tariff.cents\": 5, \"depot.sign\": \"open\"}");
    launcher.assertExit(first, 75);
    Process second = start(restarts);
    String restarted = "{cents=5, closings=0, doors=6, sign=open}";
    eventually(() -> assertThat(get("/discovered")).isEqualTo(restarted));
    awaitStatus("current", List.of());

    second.destroy();
    second.waitFor();
    node.kill();
    try {
      start();
      eventually(() -> assertThat(get("/state")).isEqualTo(restarted));
    } finally {
      node.start();
    }
  }

  @Test
  void whatTheBuildHasFixedNeedsANewBuild() throws Exception {
    publish("{\"depot.express\": true}");
    start();
    awaitStatus("needs-build", List.of("depot.express"));
    assertThat(get("/beans/express")).isEqualTo("false");
    assertThat(launcher.output()).contains("need a new build");

    // The condition reads the key, but has the build's outcome.
    publish("{\"depot.express\": false}");
    awaitStatus("current", List.of());

    for (var change :
        Map.of(
                "depot.license", "any",
                "spring.profiles.include", "eu",
                "management.endpoints.web.exposure.include", "loggers",
                "spring.cloud.loadbalancer.configurations", "zone-preference")
            .entrySet()) {
      publish("{\"%s\": \"%s\"}".formatted(change.getKey(), change.getValue()));
      awaitStatus("needs-build", List.of(change.getKey()));
    }

    // Conditions read this port too, but they only ask whether it is a second one.
    publish("{\"management.server.port\": %d, \"muster.count-requests\": false}".formatted(port));
    awaitStatus("needs-restart", List.of());
  }

  @Test
  void mustersSwitchesActAtRunTime() throws Exception {
    Process partly = start("--muster.count-requests=false", "--muster.registration.enabled=false");
    eventually(() -> assertThat(get("/beans/musterDiscoveryClient")).isEqualTo("true"));
    for (String bean : List.of("Registration", "CountingFilter", "BlockingCalls")) {
      assertThat(get("/beans/muster" + bean)).as(bean).isEqualTo("false");
    }
    partly.destroyForcibly().waitFor();

    start(
        "--muster.enabled=false",
        "--spring.cloud.discovery.client.simple.instances.depot[0].uri=http://127.0.0.1:" + port);
    eventually(() -> assertThat(get("/discovered")).contains("doors=2"));
    assertThat(get("/beans/musterDiscoveryClient")).isEqualTo("false");
  }

  @Test
  void aTrainingRunCreatesTheBeansAndLeavesNoTrace() throws Exception {
    publish("{\"depot.bays\": 2}");
    String beans = "--logging.level.org.springframework.beans.factory.support=debug";
    launcher.run(List.of(TRAINING, AOT), Depot.class, arguments(beans));
    assertThat(launcher.output()).contains("bean 'depot.Desk'", "bean 'musterRegistration'");
    assertThat(send("GET", "/applications/depot", "").get("processes")).isEqualTo(List.of());
    assertThat(send("GET", "/services", "").get("services")).isEqualTo(List.of());
    assertThat(cache).doesNotExist();

    launcher.run(List.of(TRAINING), Depot.class, List.of(beans, "--muster.url=${UNSET}"));
    assertThat(launcher.output()).contains("bean 'depot.Desk'");
  }

  private Process start(String... settings) throws IOException {
    return launcher.start(List.of(AOT), Depot.class, arguments(settings));
  }

  private List<String> arguments(String... settings) {
    List<String> arguments = new ArrayList<>(credentials);
    arguments.addAll(List.of(settings));
    arguments.addAll(
        List.of(
            "--spring.application.name=depot",
            "--server.port=" + port,
            "--muster.url=" + node.uri(),
            "--muster.namespace=" + namespace,
            "--muster.instance-id=one",
            "--muster.start-timeout=60s",
            "--muster.cache-directory=" + cache,
            "--muster.registration.drain-timeout=0s"));
    return arguments;
  }

  /** Writes the file of the profile that only the build has named. */
  private void publish(String content) throws Exception {
    send("PUT", "/configs/depot-prod.yml", content);
  }

  private void awaitStatus(String status, List<String> buildKeys) {
    eventually(() -> {
      Map<?, ?> process = process();
      assertThat(process.get("status")).as("%s", process).isEqualTo(status);
      assertThat(process.containsKey("buildKeys") ? process.get("buildKeys") : List.of())
          .isEqualTo(buildKeys);
    });
  }

  private Map<?, ?> process() throws Exception {
    List<?> processes = (List<?>) send("GET", "/applications/depot", "").get("processes");
    assertThat(processes).hasSize(1);
    return (Map<?, ?>) processes.get(0);
  }

  private Map<String, Object> send(String method, String path, String body) throws Exception {
    return node.sendAsAdmin(method, "namespaces/" + namespace + path, body);
  }

  private String get(String path) {
    return RestClient.create("http://127.0.0.1:" + port)
        .get()
        .uri(path)
        .retrieve()
        .body(String.class);
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptions()
        .untilAsserted(assertion);
  }
}
