package dev.muster.examples;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.TestCa;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the address, the name, the ports and the shutdown of the starter and the extension, in
 * packaged applications that listen on all interfaces.
 */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class NetworksIT {
  private static final String LOOPBACK = ".*loopback.*muster.registration.address.*";
  private static final String OTHER_INTERFACE = ".*from 10.2.0.2.*preferred-networks.*";

  /** The registered address, and a pattern for each warning about it. */
  record Expected(String address, List<String> warnings) {}

  /** The hosts are the addresses of Muster's name and of the host's own. */
  record Network(
      String name, String interfaces, String hosts, Expected starter, Expected extension) {}

  static Stream<Network> networks() {
    return Stream.of(
        new Network(
            "two-interfaces-and-a-node-down",
            "10.1.0.2/24,10.2.0.2/24",
            "10.2.0.9 muster.test,10.2.0.2 muster.test,10.1.0.2 web-7",
            at("10.1.0.2", OTHER_INTERFACE),
            at("10.2.0.2")),
        new Network(
            "local-muster-on-debian",
            "10.1.0.2/24",
            "127.0.0.1 muster.test,127.0.1.1 web-7",
            at("10.1.0.2"),
            at("127.0.1.1", LOOPBACK)),
        new Network(
            "ordinary",
            "10.1.0.2/24",
            "10.1.0.2 muster.test,127.0.1.1 web-7",
            at("10.1.0.2"),
            at("10.1.0.2")),
        new Network(
            "unresolvable-host-name",
            "10.1.0.2/24",
            "127.0.0.1 muster.test",
            at("10.1.0.2"),
            at("10.1.0.2")),
        new Network(
            "ipv6-only",
            "fd00::2/64",
            "10.1.0.2 muster.test,fd00::2 muster.test,127.0.1.1 web-7",
            at("127.0.1.1", LOOPBACK),
            at("fd00:0:0:0:0:0:0:2")));
  }

  private static Expected at(String address, String... warnings) {
    return new Expected(address, List.of(warnings));
  }

  private final Path directory;
  private final Host host;

  NetworksIT() throws IOException {
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "networks-");
    host = new Host(directory);
  }

  @BeforeAll
  void startMuster() throws Exception {
    new TestCa(directory).issue("muster.test");
    Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost " + Host.NAME);
    host.launch(
        Shop.ROOT.resolve("target/quarkus-app/quarkus-run.jar"),
        """
        -Dmuster.data.dir=data
        -Dmuster.nacos.enabled=false
        -Dmuster.zookeeper.enabled=false
        -Dquarkus.http.host=0.0.0.0
        -Dquarkus.http.ssl-port=8443
        -Dquarkus.http.insecure-requests=disabled
        -Dquarkus.tls.key-store.pem.muster.cert=muster.test.crt
        -Dquarkus.tls.key-store.pem.muster.key=muster.test.key
        """,
        directory.resolve("muster.log"));
    eventually(() -> api("namespaces"));
  }

  @AfterAll
  void stop() {
    host.close();
  }

  @ParameterizedTest
  @MethodSource("networks")
  void registersServesAndDrains(Network network) throws Exception {
    host.setAddresses(network.interfaces.split(",", -1));
    Files.writeString(
        directory.resolve("hosts"), "127.0.0.1 localhost\n" + network.hosts.replace(',', '\n'));
    api("namespaces/" + network.name, "-XPUT");
    api(
        "namespaces/" + network.name + "/configs/application.yml",
        "-XPUT",
        "-d",
        "{shop.currency: EUR, storefront.greeting: Hi, catalog: {api-key: k, maintenance: false}}");
    try (var starter = new Application(network.name, "storefront", "storefront.jar", 8081);
        var extension =
            new Application(network.name, "catalog", "quarkus-app/quarkus-run.jar", 8082)) {
      extension.check(network.extension, "/q/health/live");
      starter.check(network.starter, "/actuator/health");
    }
  }

  private final class Application implements AutoCloseable {
    private final String namespace;
    private final String name;
    private final String service;
    private final int port;
    private final int managementPort;
    private final Path log;
    private final Process process;

    Application(String namespace, String name, String jar, int port) throws IOException {
      this.namespace = namespace;
      this.name = name;
      this.service = "namespaces/" + namespace + "/services/" + name;
      this.port = port;
      this.managementPort = port + 1000;
      this.log = directory.resolve(namespace + "-" + name + ".log");
      String options =
          """
          -Dmuster.url=https://muster.test:8443
          -Dmuster.tls.ca=ca.crt
          -Dmuster.token-file=data/admin-token
          -Dmuster.cache-directory=cache
          -Dmuster.namespace=%1$s
          -Dmuster.start-timeout=90s
          -Dmuster.start-timeout-millis=90000
          -Dmuster.registration.drain-timeout=60s
          -Dmuster.registration.drain-timeout-seconds=60
          -Dserver.port=%2$d
          -Dquarkus.http.port=%2$d
          -Dmanagement.server.port=%3$d
          -Dquarkus.management.port=%3$d
          """
              .formatted(namespace, port, managementPort);
      this.process = host.launch(Path.of("..", name, "target", jar), options, log);
    }

    void check(Expected expected, String healthPath) throws Exception {
      eventually(() -> assertTrue(Files.readString(log).contains("Registered instance")));
      JsonPath list = api(service + "/instances");
      assertEquals(List.of(expected.address), list.getList("instances.address"));
      assertEquals(List.of(port), list.getList("instances.port"));
      assertLinesMatch(
          expected.warnings.stream(),
          Files.readString(log).lines().filter(line -> line.matches(".*WARN.*Registering.*")));

      eventually(() ->
          assertLinesMatch(
              List.of("(" + name + "@)?" + Host.NAME + "-.+"),
              api("namespaces/" + namespace + "/applications/" + name)
                  .getList("processes.client", String.class)));

      String address =
          expected.address.contains(":") ? "[" + expected.address + "]" : expected.address;
      List<String> targets =
          api("prometheus/sd?namespace=" + namespace).getList("targets.flatten()");
      assertTrue(targets.contains(address + ":" + managementPort), targets::toString);
      host.run("curl", "-gsSf", "-m30", "http://" + address + ":" + managementPort + healthPath);

      checkShutdown(list.getString("instances[0].id"), "http://" + address + ":" + port);
    }

    /** The application must serve until its last caller has confirmed the drain. */
    private void checkShutdown(String id, String url) throws Exception {
      api(service + "/instances", "-HMuster-Client: slow");
      process.destroy();
      String drain = service + "/instances/" + id + "/drain";
      eventually(() -> assertEquals(List.of("slow"), api(drain).getList("unconfirmed.client")));
      assertEquals(
          "404", host.run("curl", "-gsS", "-m30", "-obody", "-w%{http_code}", url + "/unknown"));

      long revision =
          api(service + "/instances", "-obody", "-w[%header{Muster-Revision}]").getLong("[0]");
      String confirmation = "{\"revision\":" + revision + "}";
      api(
          service + "/subscribers/slow",
          "-XPUT",
          "-HContent-Type: application/json",
          "-d",
          confirmation);
      process.onExit().get(90, TimeUnit.SECONDS);
      assertTrue(Files.readString(log).contains("Drained instance " + id), log::toString);
      assertEquals(List.of(), api(service + "/instances").getList("instances"));
    }

    @Override
    public void close() {
      process.destroyForcibly().onExit().join();
    }
  }

  private JsonPath api(String path, String... options) throws IOException {
    String token = Files.readString(directory.resolve("data/admin-token")).strip();
    return host.api(8443, token, path, options);
  }

  private void eventually(ThrowingRunnable assertion) {
    await("logs in " + directory)
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(assertion);
  }
}
