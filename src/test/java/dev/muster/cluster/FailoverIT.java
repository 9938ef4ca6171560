package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Tests what the consumers of every protocol get in one of two regions with a node each. */
@Tag("extended")
@Timeout(300)
class FailoverIT {
  private static final String OWN = "10.1.0.1";
  private static final String OTHER = "10.2.0.1";
  private static final String ALL = "?regions=all";
  private static final int DNS_PORT = Ports.free();
  private static final Pattern ADDRESS = Pattern.compile("10\\.[12]\\.0\\.[0-9]+");

  @TempDir private static Path directory;
  private static Region here;
  private static Region there;
  private static int tests;

  private final String namespace = "n" + ++tests;
  private final String cart = namespace + "/services/cart";
  private final String bridge = namespace + "/bridges/there";

  @BeforeAll
  static void start() {
    here = new Region(1, directory.resolve("here"));
    there = new Region(1, directory.resolve("there"));
    MusterProcess node = here.cluster.nodes().get(0);
    node.set("muster.dns.enabled", "true").set("muster.dns.port", "" + DNS_PORT);
    Region.start(here, there);
  }

  @AfterAll
  static void stop() {
    here.close();
    there.close();
  }

  @BeforeEach
  void join() {
    here.write("PUT", namespace, "{}");
    there.write("PUT", namespace, "{}");
    here.register(cart, "own", OWN);
    there.register(cart, "other", OTHER);
    here.write("PUT", bridge, "{'type':'muster','url':'%s'}".formatted(there.uri()));
    here.awaitAddresses(cart, ALL, OWN, OTHER);
    there.awaitAddresses(cart, ALL, OWN, OTHER);
  }

  private void drain(String method) {
    here.write(method, cart + "/instances/own/drain", "");
  }

  @Test
  void everyProtocolFailsOverAndBack() throws Exception {
    assertEveryProtocolRoutesTo(OWN);
    drain("PUT");
    assertEveryProtocolRoutesTo(OTHER);
    assertEquals(List.of(OWN), addresses(text("/api/v1/prometheus/sd?namespace=" + namespace)));
    drain("DELETE");
    assertEveryProtocolRoutesTo(OWN);
    assertEquals(List.of(OWN), here.addresses(cart, ""));
    JsonNode summary = here.get(namespace + "/services").at("/services/0");
    assertEquals(1, summary.path("instances").asInt());
    assertEquals(1, summary.path("remote").asInt());
  }

  private void assertEveryProtocolRoutesTo(String address) throws Exception {
    String prefix = "/ns/" + namespace;
    Map<String, Callable<String>> protocols =
        Map.of(
            "REST", () -> text("/api/v1/namespaces/" + cart + "/instances?form=compact"),
            "DNS", this::resolve,
            "Consul", () -> text(prefix + "/v1/health/service/cart?passing"),
            "Eureka", () -> upInEureka(prefix + "/eureka/apps"),
            "Nacos",
                () ->
                    text(
                        "/nacos/v1/ns/instance/list?serviceName=cart&healthyOnly=true&namespaceId="
                            + namespace),
            "ZooKeeper", this::readZooKeeper);
    for (var protocol : protocols.entrySet()) {
      assertEquals(List.of(address), addresses(protocol.getValue().call()), protocol.getKey());
    }
  }

  private static List<String> addresses(String text) {
    return ADDRESS.matcher(text).results().map(MatchResult::group).distinct().sorted().toList();
  }

  private static String text(String path) throws IOException {
    return Region.HTTP.get(here.uri(), path).expect(200).text();
  }

  private static String upInEureka(String path) throws IOException {
    JsonNode all = Region.HTTP.get(here.uri(), path, "Accept", "application/json").json();
    return all.at("/applications/application/0/instance")
        .valueStream()
        .filter(instance -> instance.path("status").asText().equals("UP"))
        .toList()
        .toString();
  }

  private String resolve() throws IOException {
    var server = new InetSocketAddress(InetAddress.getLoopbackAddress(), DNS_PORT);
    Name name = Name.fromString("cart." + namespace + ".muster.");
    Message query = Message.newQuery(Record.newRecord(name, Type.A, DClass.IN));
    return new SimpleResolver(server).send(query).getSection(Section.ANSWER).toString();
  }

  private static ZooKeeperClient zooKeeper() throws IOException {
    return new ZooKeeperClient(
        new ZooKeeperRoute(here.cluster, here.cluster.nodes().get(0)), 30_000);
  }

  private String readZooKeeper() throws Exception {
    String path = "/services/" + namespace + "/cart";
    StringBuilder all = new StringBuilder();
    try (ZooKeeperClient zooKeeper = zooKeeper()) {
      for (String id : zooKeeper.client().getChildren(path, false)) {
        byte[] data = zooKeeper.client().getData(path + "/" + id, false, null);
        all.append(new String(data, StandardCharsets.UTF_8));
      }
    }
    return all.toString();
  }

  @Test
  void watchersLearnWhenAFailoverStartsAndEnds() throws Exception {
    String list = "/api/v1/namespaces/" + cart + "/instances";
    try (EventStream stream = new EventStream(here.uri().resolve(list + "?health=passing"), null)) {
      assertZooKeeperIsNotified(() -> drain("PUT"), true);
      assertEquals(List.of("created other", "deleted own"), next(stream, 2));
      assertZooKeeperIsNotified(() -> drain("DELETE"), false);
      assertEquals(List.of("changed own", "deleted other"), next(stream, 2));
    }
    Response before = Region.HTTP.get(here.uri(), list);
    here.write("PUT", cart, "{'failoverBelow':2}");
    Response after =
        Region.HTTP.get(here.uri(), list, "If-None-Match", before.etag(), "Prefer", "wait=20");
    assertEquals(List.of(OWN, OTHER), addresses(after.expect(200).text()));
    try (EventStream resumed = new EventStream(here.uri().resolve(list), "" + before.revision())) {
      assertEquals(List.of("created other", "service "), next(resumed, 2));
    }
  }

  /** Curator's caches read again only after a watch has fired, and only if the version differs. */
  private void assertZooKeeperIsNotified(Runnable change, boolean isEnabled) throws Exception {
    String service = "/services/" + namespace + "/cart";
    String other = service + "/other";
    try (ZooKeeperClient zooKeeper = zooKeeper()) {
      Stat children = new Stat();
      zooKeeper.client().getChildren(service, true, children);
      Stat data = zooKeeper.client().exists(other, true);
      change.run();
      zooKeeper.awaitEvent(EventType.NodeChildrenChanged, service);
      zooKeeper.awaitEvent(EventType.NodeDataChanged, other);
      Stat now = new Stat();
      zooKeeper.client().getChildren(service, false, now);
      assertNotEquals(children.getCversion(), now.getCversion());
      JsonNode instance =
          new ObjectMapper().readTree(zooKeeper.client().getData(other, false, now));
      assertEquals(isEnabled, instance.path("enabled").asBoolean());
      assertNotEquals(data.getVersion(), now.getVersion());
    }
  }

  private static List<String> next(EventStream stream, int count) throws IOException {
    List<String> events = new ArrayList<>();
    while (events.size() < count) {
      EventStream.Event event = stream.next();
      if (!event.type().equals("bookmark")) {
        String id = new ObjectMapper().readTree(event.data()).path("id").asText();
        events.add(event.type() + " " + id);
      }
    }
    return events;
  }

  @Test
  void instancesArriveWholeInBothDirections() throws IOException {
    for (Region from : List.of(here, there)) {
      Region to = from == here ? there : here;
      String id = from == here ? "own" : "other";
      String path = cart + "/instances/" + id;
      from.write(
          "PUT",
          path,
          ("{'address':'%s','ports':[{'name':'grpc','port':90,'protocol':'grpc'}],'weight':7,'zone':'a',"
                  + "'region':'r','version':'2','tags':['t'],'metadata':{'k':'ü\\\\'},'ephemeral':false}")
              .formatted(from == here ? OWN : OTHER));
      from.write("PUT", path + "/drain", "");
      Region.awaitEqual("the drain", true, () -> to.get(path).path("draining").asBoolean());
      JsonNode original = from.get(path);
      JsonNode copy = to.get(path);
      for (String field :
          List.of(
              "/ports",
              "/weight",
              "/zone",
              "/region",
              "/version",
              "/tags",
              "/metadata/k",
              "/health")) {
        assertEquals(original.at(field), copy.at(field), field);
      }
      assertTrue(copy.path("remote").asBoolean());
      from.write("PUT", cart, "{'weights':[{'where':'id=%s','weight':3}]}".formatted(id));
      Region.awaitEqual("the weight", 3, () -> to.get(path).path("weight").asInt());
    }
  }

  @Test
  void changesAreStreamedInsteadOfListedAgain() throws IOException {
    long before = listings();
    for (int i = 2; i < 6; i++) {
      there.register(cart, "more" + i, "10.2.0." + i);
      here.register(cart, "more-here" + i, "10.1.0." + i);
      for (Region region : List.of(here, there)) {
        Region.awaitEqual("the instances", 2 * i, () -> region.addresses(cart, ALL).size());
      }
    }
    assertTrue(listings() - before < 4, "fewer listings than changes");
  }

  private static long listings() throws IOException {
    return Region.HTTP
        .get(there.uri(), "/q/metrics")
        .expect(200)
        .text()
        .lines()
        .filter(line -> line.startsWith("http_server_requests_seconds_count{method=\"GET\""))
        .filter(line -> line.contains("/region/instances"))
        .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .reduce(Long::sum)
        .orElseThrow();
  }

  @Test
  void deletingTheBridgeRemovesItsCopiesOnBothSides() {
    here.write("DELETE", bridge, "");
    here.awaitAddresses(cart, ALL, OWN);
    there.awaitAddresses(cart, ALL, OTHER);
  }

  @Test
  void bridgeToItsOwnClusterFails() throws IOException {
    String self = namespace + "/bridges/self";
    here.write("PUT", self, "{'type':'muster','url':'%s'}".formatted(here.uri()));
    Region.awaitEqual("the bridge", "failing", () -> here.get(self).at("/status/state").asText());
    assertTrue(here.get(self).at("/status/error").asText().contains("own cluster"));
  }

  @Test
  void invalidExportsAreRejected() throws IOException {
    String path = namespace + "/region/instances";
    String export = "{'bridgeId':'%s','retainSeconds':9,'remove':[],'put':[%s]}";
    assertEquals("invalid-field", here.send("POST", path, export.formatted("a/b", "")).code());
    String id = "0123456789abcdef";
    here.send("POST", path, export.formatted(id, "null")).expect(400);

    for (String instance : List.of("{'address':'10.2.0.7','port':80}", "{}", "[1]", "'text'")) {
      Response response =
          here.send(
              "POST",
              path,
              export.formatted(
                  id,
                  "{'service':'cart','id':'x','kind':'original','health':'passing','drained':false,'instance':%s}"
                      .formatted(instance)));
      assertEquals(1, response.expect(200).json().path("problems").size(), instance);
    }
    assertEquals(List.of(OWN, OTHER), here.addresses(cart, ALL));
  }
}
