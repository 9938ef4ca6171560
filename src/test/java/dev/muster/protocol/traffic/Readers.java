package dev.muster.protocol.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.muster.bridge.engine.ExportedCopies;
import dev.muster.client.Instance;
import dev.muster.client.Muster;
import dev.muster.client.Selection;
import dev.muster.client.ServiceInstances;
import dev.muster.outbox.Outbox;
import dev.muster.outbox.Webhook;
import dev.muster.protocol.rest.Http;
import io.restassured.RestAssured;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.eclipse.microprofile.config.ConfigProvider;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Asks every reader of the catalog about an instance, over its own protocol where it has one. */
final class Readers implements AutoCloseable {
  static final String WEBHOOK = "traffic";

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The chance that this many picks miss one of two instances is negligible. */
  private static final int PICKS = 200;

  private final Muster client =
      Muster.builder().server(URI.create("http://127.0.0.1:" + RestAssured.port)).build();
  private final ZooKeeper zooKeeper =
      new ZooKeeper("127.0.0.1:" + port("zookeeper"), 30_000, event -> {});

  Readers() throws IOException {}

  /**
   * Returns what each reader says, by the reader's name.
   *
   * @param paired an instance beside a healthy one
   * @param alone an instance in the same state that is its service's only one
   */
  Map<String, String> read(Subject paired, Subject alone) throws Exception {
    Map<String, String> cells = new LinkedHashMap<>();
    cells.put("`traffic`", traffic(paired));
    cells.put("`health=passing`", listed(paired, "health=passing"));
    cells.put("`health=warning`", listed(paired, "health=warning"));
    cells.put("`form=compact`", listed(paired, ""));
    cells.put("Java client", picked(paired, Selection.passing()));
    cells.put("Java client with `all()`", picked(paired, Selection.all()));
    cells.put("DNS", dns(paired, alone, ".default.cluster.example."));
    cells.put("Consul DNS", dns(paired, alone, ".service.consul."));
    cells.put("Consul", consul(paired));
    cells.put("Eureka", eureka(paired));
    cells.put("Nacos", nacos(paired));
    cells.put("ZooKeeper", zooKeeper(paired));
    cells.put("Prometheus", prometheus(paired));
    cells.put("A bridge's copy", ExportedCopies.of(paired.serviceNode()).get(paired.id()).text());
    cells.put("Counts", counts(alone));
    cells.put("Problems", problems(alone));
    cells.put("`service.down`", isReportedDown(alone) ? "yes" : "no");
    return cells;
  }

  private static String traffic(Subject subject) throws IOException {
    JsonNode traffic = find(get(subject.instances()).path("instances"), "/id", subject.id());
    traffic = traffic.path("traffic");
    assertEquals(traffic, get(subject.instances() + "/" + subject.id()).path("traffic"));
    return traffic.path("result").asText("none")
        + (traffic.has("reason") ? ": " + traffic.path("reason").asText() : "");
  }

  private static String listed(Subject subject, String filter) throws IOException {
    JsonNode list = get(subject.instances() + "?form=compact&" + filter).path("endpoints");
    JsonNode entry = find(list, "/0", subject.id());
    return entry.isMissingNode() ? "no" : entry.path(3).asInt() == 0 ? "weight 0" : "yes";
  }

  private String picked(Subject subject, Selection selection) {
    ServiceInstances list = client.instances(subject.service(), selection);
    Random random = new Random(1);
    return IntStream.range(0, PICKS)
            .mapToObj(i -> list.pick(random).map(Instance::id).orElse(""))
            .anyMatch(subject.id()::equals)
        ? "yes"
        : "no";
  }

  private static String dns(Subject paired, Subject alone, String domain) throws IOException {
    return resolves(paired, domain) ? "yes" : resolves(alone, domain) ? "last resort" : "no";
  }

  private static boolean resolves(Subject subject, String domain) throws IOException {
    SimpleResolver resolver = new SimpleResolver("127.0.0.1");
    resolver.setPort(port("dns"));
    resolver.setTimeout(Duration.ofSeconds(30));
    Record question =
        Record.newRecord(Name.fromString(subject.service() + domain), Type.A, DClass.IN);
    return resolver.send(Message.newQuery(question)).getSection(Section.ANSWER).stream()
        .anyMatch(answer -> answer.rdataToString().equals(subject.address()));
  }

  private static String consul(Subject subject) throws IOException {
    String path = "/v1/health/service/" + subject.service();
    var statuses =
        find(get(path), "/Service/Address", subject.address()).findValuesAsText("Status");
    boolean passes = !find(get(path + "?passing"), "/Service/Address", subject.address()).isEmpty();
    return passes ? "passing" : statuses.contains("critical") ? "critical" : "warning";
  }

  private static String eureka(Subject subject) throws IOException {
    JsonNode instances = get("/eureka/apps/" + subject.service()).at("/application/instance");
    return find(instances, "/ipAddr", subject.address()).path("status").asText();
  }

  /** Reads the list for operators, which also has the instances that callers do not get. */
  private static String nacos(Subject subject) throws IOException {
    JsonNode host =
        get(
            "/nacos/v1/ns/catalog/instances?clusterName=DEFAULT&pageNo=1&pageSize=9&serviceName="
                + subject.service());
    host = find(host.path("list"), "/ip", subject.address());
    if (!host.required("enabled").asBoolean()) {
      return "disabled";
    }
    if (!host.required("healthy").asBoolean()) {
      return "unhealthy";
    }
    return host.required("weight").asDouble() == 0 ? "weight 0" : "yes";
  }

  private String zooKeeper(Subject subject)
      throws KeeperException, InterruptedException, IOException {
    String service = "/services/default/" + subject.service();
    if (!zooKeeper.getChildren(service, false).contains(subject.id())) {
      return "no";
    }
    byte[] data = zooKeeper.getData(service + "/" + subject.id(), false, null);
    return JSON.readTree(new String(data, UTF_8)).path("enabled").asBoolean(true) ? "yes" : "no";
  }

  private static String prometheus(Subject subject) throws IOException {
    JsonNode targets =
        get(Http.API + "/prometheus/sd?namespace=default&service=" + subject.service());
    return find(targets, "/targets/0", subject.id()).at("/labels/__meta_muster_traffic").asText();
  }

  private static String counts(Subject subject) throws IOException {
    JsonNode summary =
        find(get(Subject.SERVICES + "?limit=1000").path("services"), "/name", subject.service());
    return join(
        Stream.of("serving", "passing", "kept", "drained")
            .filter(count -> summary.path(count).asInt() > 0));
  }

  private static String problems(Subject subject) throws IOException {
    return join(
        get(Http.API + "/problems")
            .path("problems")
            .valueStream()
            .filter(problem -> problem.path("subject").asText().equals(subject.service()))
            .map(problem -> problem.path("kind").asText()));
  }

  private static boolean isReportedDown(Subject subject) {
    var state = subject.store().local();
    return new Outbox(state, Webhook.find(state, Subject.NAMESPACE, WEBHOOK))
        .newestFirst()
        .anyMatch(event -> event.summary().contains("service " + subject.service() + " has no"));
  }

  private static String join(Stream<String> names) {
    String joined = names.collect(Collectors.joining(", "));
    return joined.isEmpty() ? "none" : joined;
  }

  private static JsonNode find(JsonNode list, String pointer, String value) {
    return list.valueStream()
        .filter(each -> each.at(pointer).asText().equals(value))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private static JsonNode get(String path) throws IOException {
    var response = Http.getAsync(path, "Accept", "application/json").join();
    assertEquals(200, response.statusCode(), () -> path + ": " + response.body());
    return JSON.readTree(response.body());
  }

  private static int port(String protocol) {
    return ConfigProvider.getConfig().getValue("muster." + protocol + ".port", int.class);
  }

  @Override
  public void close() {
    client.close();
    try {
      zooKeeper.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
