package dev.muster.examples;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.TestCa;
import io.restassured.path.json.JsonPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One example calls another, while processes on two hosts take the called one's ID from each other.
 * Muster has three nodes with TLS and tokens. Each process has its own network and address.
 */
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(
    named = "muster.release.examples",
    matches = ".+",
    disabledReason = "Run .ci/release")
class TakeoverIT {
  private static final String ADMIN_TOKEN = "muster_admin_" + "0123456789".repeat(4);
  private static final List<Integer> NODES = List.of(1, 2, 3);
  private static final int CALLS_PER_SECOND = 20;
  private static final int TTL_SECONDS = 15;

  private static final String CALLER = "10.1.0.2";
  private static final String OLD = "10.1.0.3";
  private static final String NEW = "10.1.0.4";
  private static final String OTHER = "10.1.0.5";

  /** A request to the caller, which makes one call, and its status if that call is answered. */
  enum Direction {
    STARTER_CALLS_EXTENSION("storefront", "cart", "cart", "GET", "/", "200"),
    /** The storefront stands in for the catalog. The cart passes on its 404 for the product. */
    EXTENSION_CALLS_STARTER("cart", "storefront", "catalog", "PUT", "/cart/tea", "404");

    final String caller;
    final String called;
    final String service;
    final String method;
    final String path;
    final String status;

    Direction(
        String caller, String called, String service, String method, String path, String status) {
      this.caller = caller;
      this.called = called;
      this.service = service;
      this.method = method;
      this.path = path;
      this.status = status;
    }
  }

  private final Path directory;
  private final Host servers;
  private final Map<String, Host> hosts = new HashMap<>();
  private final Map<Integer, Process> nodes = new HashMap<>();
  private Path examples = Shop.ROOT.resolve("examples");
  private Direction direction = Direction.STARTER_CALLS_EXTENSION;
  private int launches;
  private int countedCalls;

  TakeoverIT() throws IOException {
    directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "takeover-");
    servers = new Host(directory);
  }

  @BeforeEach
  void startMuster() throws Exception {
    servers.run("ip", "link", "add", "lan", "up", "type", "bridge");
    servers.run("ip", "address", "add", "10.1.0.1/24", "dev", "lan");
    var names = new ArrayList<>(List.of("127.0.0.1 localhost", "10.1.0.1 muster.test web-7"));
    for (String address : List.of(CALLER, OLD, NEW, OTHER)) {
      String name = "pod-" + address.replace('.', '-');
      hosts.put(address, servers.attach("lan", name, address + "/24"));
      names.add(address + " " + name);
    }
    Files.write(directory.resolve("hosts"), names);
    var ca = new TestCa(directory);
    ca.issue("muster.test");
    ca.issue("member");
    for (int node : NODES) {
      startNode(node);
    }
    for (int node : NODES) {
      eventually(() -> api(node, "access/me"));
    }
    api(1, "namespaces/shop", "-XPUT");
    api(
        1,
        "namespaces/shop/configs/application.yml",
        "-XPUT",
        "-d{shop.currency: EUR, storefront.greeting: Hi, catalog.api-key: k, "
            + "cart: {max-quantity: 1, shipping-cents: 0}}");
    String role = "{\"grants\":[{\"verbs\":[\"read\",\"register\"],\"on\":\"/namespaces/shop\"}]}";
    api(1, "access/roles/shop", "-XPUT", "--json", role);
    JsonPath token = api(1, "access/tokens", "--json", "{\"name\":\"shop\",\"roles\":[\"shop\"]}");
    Files.writeString(directory.resolve("token"), token.getString("token"));
  }

  @AfterEach
  void stop() {
    servers.close();
  }

  @ParameterizedTest
  @CsvSource({
    "current, STARTER_CALLS_EXTENSION",
    "current, EXTENSION_CALLS_STARTER",
    "released, STARTER_CALLS_EXTENSION",
    "released, EXTENSION_CALLS_STARTER"
  })
  void callsSurviveTakeoversAndRollbacks(String clients, Direction tested) throws Exception {
    direction = tested;
    if (clients.equals("released")) {
      examples = Path.of(System.getProperty("muster.release.examples"));
    }
    System.out.printf("%s clients, %s, logs in %s%n", clients, direction, directory);
    launch(direction.caller, CALLER, "");
    awaitStatus("500"); // The caller does not hide a failed call.
    Process predecessor = deploy(OLD);
    startCalls();

    Process successor = deploy(NEW);
    shutDown(predecessor);
    assertEquals(0, failures("The predecessor shuts down", NEW));

    predecessor = deploy(OLD);
    awaitProblem(NEW, OLD);
    shutDown(successor);
    assertEquals(0, failures("A rollback starts a process at the old address", OLD));

    // The service has no instance from the drain until the predecessor's next heartbeat.
    successor = deploy(NEW);
    awaitPromptDrains();
    assertEquals(0, failures("The takeover is repeated", NEW));
    shutDown(successor);
    long failed = failures("The successor of the only instance shuts down", OLD);
    assertTrue(failed < TTL_SECONDS * CALLS_PER_SECOND, "The predecessor has returned late");

    Process other = launchCalled(OTHER, "other");
    awaitServing(OLD, OTHER);
    shutDown(deploy(NEW, OTHER));
    assertEquals(0, failures("The successor shuts down beside another instance", OLD, OTHER));

    deploy(NEW, OTHER).destroyForcibly().onExit().join();
    failed = failures("The successor crashes beside another instance", OLD, OTHER);
    assertTrue(failed <= 1, "Only a call on a broken connection may fail");

    shutDown(other);
    deploy(NEW);
    awaitProblem(OLD, NEW);
    replaceLeader();
    awaitProblem(OLD, NEW);
    shutDown(predecessor);
    assertEquals(0, failures("The leader is killed before the predecessor shuts down", NEW));
  }

  /** Starts a process with the shared ID, and waits until it serves beside the other addresses. */
  private Process deploy(String... addresses) throws IOException {
    Process process = launchCalled(addresses[0], "shared");
    awaitServing(addresses);
    return process;
  }

  private Process launchCalled(String address, String id) throws IOException {
    String setting = direction.called.equals("cart") ? "registration.instance-id" : "instance-id";
    return launch(
        direction.called,
        address,
        "-Dmuster.%s=%s\n-Dmuster.registration.service=%s"
            .formatted(setting, id, direction.service));
  }

  private Process launch(String example, String address, String options) throws IOException {
    String jar = example.equals("cart") ? "quarkus-app/quarkus-run.jar" : "storefront.jar";
    String name = ++launches + "-" + example + "-" + address;
    String common =
        """
        -Dmuster.url=https://muster.test:8441,https://muster.test:8442,https://muster.test:8443
        -Dmuster.tls.ca=ca.crt
        -Dmuster.token-file=token
        -Dmuster.cache-directory=%s
        """
            .formatted(directory.resolve(name));
    return Objects.requireNonNull(hosts.get(address))
        .launch(
            examples.resolve(example + "/target/" + jar),
            common + options,
            directory.resolve(name + ".log"));
  }

  private void shutDown(Process process) {
    process.destroy();
    eventually(() -> assertFalse(process.isAlive(), "The process has not exited"));
  }

  private void awaitStatus(String status) {
    String[] command = (curl() + "\n-w%{http_code}").lines().toArray(String[]::new);
    eventually(() -> assertEquals(status, servers.run(command)));
  }

  /** Sends the caller requests for up to an hour, and logs the status of each. */
  private void startCalls() throws IOException {
    awaitStatus(direction.status);
    String repeat =
        "&call=[1-%d]\n--rate\n%d/s".formatted(3_600 * CALLS_PER_SECOND, CALLS_PER_SECOND);
    servers.start(curl() + repeat + "\n-w%{stderr}%{http_code}\\n", directory.resolve("calls.log"));
  }

  /** Returns a command that ends with the caller's URL. */
  private String curl() {
    return "curl\n-s\n-m30\n-o/dev/null\n-X%s\nhttp://%s:8080%s?quantity=1"
        .formatted(direction.method, CALLER, direction.path);
  }

  /**
   * Returns how many calls have failed since the previous step. The step ends when these addresses
   * serve, and the caller has made five more seconds' worth of calls.
   */
  private long failures(String step, String... addresses) throws IOException {
    awaitServing(addresses);
    int end = calls().size() + 5 * CALLS_PER_SECOND;
    eventually(() -> assertTrue(calls().size() > end, "The calls have stopped"));
    List<String> calls = calls().subList(countedCalls, end);
    countedCalls = end;
    long failed = calls.stream().filter(call -> !call.equals(direction.status)).count();
    System.out.printf(
        "%tT %s: %d calls, %d failed%n", System.currentTimeMillis(), step, calls.size(), failed);
    return failed;
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(directory.resolve("calls.log"));
  }

  private void awaitServing(String... addresses) {
    String list = "namespaces/shop/services/" + direction.service + "/instances?health=passing";
    eventually(() ->
        assertEquals(
            Stream.of(addresses).sorted().toList(),
            api(1, list).getList("instances.address.sort()")));
  }

  /** A drain takes its whole timeout while a node is too new to know the service's callers. */
  private void awaitPromptDrains() {
    String subscribers = "namespaces/shop/services/" + direction.service + "/subscribers";
    eventually(() -> assertEquals(List.of(), api(1, subscribers).getList("silentNodes")));
  }

  /** Only one node gets the displaced heartbeats, but each must name both hosts. */
  private void awaitProblem(String displaced, String owner) {
    for (int node : NODES) {
      eventually(() -> {
        String problems =
            api(node, "problems").getString("problems.findAll{it.kind=='instance-displaced'}");
        assertTrue(problems.contains(displaced) && problems.contains(owner), problems);
      });
    }
  }

  /** Kills the leader, and starts it again once another node leads. */
  private void replaceLeader() throws IOException {
    String leader = api(1, "cluster").getString("leader");
    int node = Integer.parseInt(leader.substring(1));
    Objects.requireNonNull(nodes.get(node)).destroyForcibly().onExit().join();
    eventually(() -> {
      String next = api(node % NODES.size() + 1, "cluster").getString("leader");
      assertNotEquals(leader, Objects.requireNonNullElse(next, leader));
    });
    startNode(node);
  }

  private void startNode(int node) throws IOException {
    String jar =
        System.getProperty("muster.jar", Shop.ROOT + "/target/quarkus-app/quarkus-run.jar");
    String options =
        """
        -Dmuster.node.name=n%1$d
        -Dmuster.data.dir=data-%1$d
        -Dmuster.access.first-token=%2$s
        -Dmuster.cluster.members=n1@127.0.0.1:7801,n2@127.0.0.1:7802,n3@127.0.0.1:7803
        -Dmuster.cluster.tls.certificate=member.crt
        -Dmuster.cluster.tls.key=member.key
        -Dmuster.cluster.tls.ca=ca.crt
        -Dmuster.nacos.enabled=false
        -Dmuster.zookeeper.enabled=false
        -Dquarkus.http.host=0.0.0.0
        -Dquarkus.http.ssl-port=844%1$d
        -Dquarkus.http.insecure-requests=disabled
        -Dquarkus.tls.key-store.pem.muster.cert=muster.test.crt
        -Dquarkus.tls.key-store.pem.muster.key=muster.test.key
        """
            .formatted(node, ADMIN_TOKEN);
    Path log = directory.resolve(++launches + "-n" + node + ".log");
    nodes.put(node, servers.launch(Path.of(jar), options, log));
  }

  private JsonPath api(int node, String path, String... options) throws IOException {
    return servers.api(8440 + node, ADMIN_TOKEN, path, options);
  }

  private void eventually(ThrowingRunnable assertion) {
    await("logs in " + directory)
        .pollInterval(Duration.ofMillis(500))
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(assertion);
  }
}
