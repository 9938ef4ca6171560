package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that Dubbo consumers discover providers through Muster. */
@EnabledIfSystemProperty(
    named = "muster.soak",
    matches = "true",
    disabledReason = "Run .ci/release")
class DubboIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final List<String> OPTIONS =
      List.of(
          "-Xmx256m", "-DDUBBO_IP_TO_BIND=provider.test", "-DDUBBO_IP_TO_REGISTRY=provider.test");

  @TempDir Path data;

  private final Map<String, JavaProgram> programs = new HashMap<>();

  /**
   * Writes a hosts file that names the loopback address. Dubbo replaces a literal loopback address
   * with the machine's own, but accepts a host name.
   */
  @BeforeEach
  void writeHostsFile() throws IOException {
    Files.writeString(
        data.resolve("hosts"),
        "127.0.0.1 provider.test localhost " + InetAddress.getLocalHost().getHostName() + "\n");
  }

  @AfterEach
  void stop() {
    programs.values().forEach(JavaProgram::close);
  }

  /** Covers both interface-level and application-level registration. */
  @ParameterizedTest
  @CsvSource({"1, interface", "1, instance", "3, interface", "3, instance"})
  void consumersTrackProviderChanges(int nodes, String mode) throws Exception {
    try (Ensemble muster = new Ensemble(nodes, data)) {
      String registry = "zookeeper://" + muster.connectString().replaceFirst(",", "?backup=");
      start("consumer", Consumer.class, data.resolve("greeting").toString(), registry, mode);
      provide("first", registry, mode);
      awaitGreeting("first greets Ada");

      muster.killLeader();
      provide("second", registry, mode);
      awaitGreeting("second greets Ada");

      programs.get("first").close();
      programs.get("second").close();
      awaitGreeting(Consumer.NO_PROVIDERS);
    }
  }

  /**
   * Uses the Nacos API as Dubbo's registry, configuration center and metadata center. Consumers
   * register with port 0.
   */
  @ParameterizedTest
  @ValueSource(strings = {"interface", "instance"})
  void consumersFindProvidersThroughNacos(String mode) throws Exception {
    try (var cluster =
        new MusterCluster(1, data.resolve("muster"), Path.of("target", "muster-nacos")).start()) {
      URI node = cluster.leader().uri();
      String registry =
          "nacos://" + node.getAuthority() + "?namespace=dubbo&register-consumer-url=true";
      start("consumer", Consumer.class, data.resolve("greeting").toString(), registry, mode);
      provide("first", registry, mode);
      awaitGreeting("first greets Ada");
      if (mode.equals("interface")) {
        assertEquals(
            56,
            awaitHost(node, "providers").at("/metadata/methods").asText().split(",", -1).length);
        assertEquals(0, awaitHost(node, "consumers").get("port").asInt());
      }

      programs.get("first").close();
      provide("second", registry, mode);
      awaitGreeting("second greets Ada");
    }
  }

  private static JsonNode awaitHost(URI node, String category) throws IOException {
    var rest = new MusterClient(TIMEOUT);
    String path =
        "/nacos/v1/ns/instance/list?namespaceId=dubbo&serviceName=%s:%s::"
            .formatted(category, Greeter.class.getName());
    Await.until(
        TIMEOUT,
        () -> category + " are registered",
        () -> rest.get(node, path).json().get("hosts").has(0));
    return rest.get(node, path).json().at("/hosts/0");
  }

  private void provide(String name, String registry, String mode) throws IOException {
    start(name, Provider.class, name, Integer.toString(Ports.free()), registry, mode);
  }

  private void start(String name, Class<?> main, String... arguments) throws IOException {
    List<String> options = new ArrayList<>(OPTIONS);
    options.add("-Djdk.net.hosts.file=" + data.resolve("hosts"));
    options.add("-Duser.home=" + data.resolve(name)); // For the Nacos client's logs and caches.
    programs.put(name, new JavaProgram(name, options, main, arguments));
  }

  private void awaitGreeting(String expected) {
    Await.until(
        TIMEOUT,
        () -> "the consumer receives: " + expected,
        () -> Files.readString(data.resolve("greeting")).equals(expected));
  }
}
