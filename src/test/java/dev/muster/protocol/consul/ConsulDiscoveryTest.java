package dev.muster.protocol.consul;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.muster.cluster.Await;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.protocol.rest.Http;
import dev.muster.service.discovery.ServiceView;
import dev.muster.service.watch.WaitingCalls;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.replicated.ReplicatedStore;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@QuarkusTest
class ConsulDiscoveryTest {
  private static final String REGISTER = "agent/service/register";
  private static final String WEB = "{'ID':'w','Name':'web','Port':80,'Check':{'TTL':'5m'}}";
  private static final String HEALTH = "health/service/web";

  @Inject WaitingCalls waiting;
  @Inject ReplicatedStore store;

  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  @AfterEach
  void deregister() {
    put("catalog/deregister", "{'Node':'127.0.0.1'}");
  }

  @Test
  @DisabledOnOs(value = OS.MAC, disabledReason = "127.0.0.2 is not a local address")
  void keepsEqualIdsFromTwoHostsApart() throws IOException {
    put(REGISTER, WEB);
    putFromSecondHost(REGISTER, WEB);
    putFromSecondHost("agent/check/pass/service:w", "");
    assertEquals(List.of("w", "w"), json(HEALTH).getList("Service.ID"));
    assertEquals(List.of("127.0.0.2"), json(HEALTH + "?passing").getList("Node.Address"));
    assertEquals(
        List.of("127.0.0.2", "127.0.0.1"), json(HEALTH + "?near=127.0.0.2").getList("Node.Node"));
    putFromSecondHost("agent/service/deregister/w", "");
    assertEquals(List.of("127.0.0.1"), json(HEALTH).getList("Node.Address"));
  }

  @Test
  void aDeregistrationFromAnotherHostNamesTheNode() {
    put(
        "catalog/register",
        "{'Node':'db-1','Address':'10.0.0.1','Service':{'ID':'my db','Service':'db'}}");
    String elsewhere = refusedDeregistration("my db");
    assertTrue(
        elsewhere.contains("node db-1") && elsewhere.contains("catalog/deregister"), elsewhere);
    assertEquals(
        "Unknown service ID \"db\" on node 127.0.0.1.", refusedDeregistration("db").strip());
    put("catalog/deregister", "{'Node':'db-1','ServiceID':'my db'}");
    assertEquals(List.of(), json("catalog/service/db").getList("Node"));
  }

  private String refusedDeregistration(String id) {
    return RestAssured.put(path("agent/service/deregister/" + id))
        .then()
        .statusCode(404)
        .extract()
        .asString();
  }

  @Test
  @DisabledOnOs(value = OS.MAC, disabledReason = "127.0.0.2 is not a local address")
  void aRestartAtANewClientAddressReplacesItsRegistration() throws IOException {
    String service = "{'ID':'w','Name':'web','Address':'10.0.0.5','Port':80}";
    for (String client : List.of("127.0.0.2", "127.0.0.3", "127.0.0.1")) {
      putFrom(client, REGISTER, service);
      assertEquals(List.of(client), json(HEALTH).getList("Node.Node"));
    }
  }

  @Test
  @DisabledOnOs(value = OS.MAC, disabledReason = "127.0.0.2 is not a local address")
  void aReplacementKeepsItsTrafficUntilItsFirstProbeEnds() throws IOException {
    // The target answers only the first probe. The others hang until the test has ended.
    try (var target = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      target.setSoTimeout(30_000);
      String service =
          "{'ID':'w','Name':'web','Address':'127.0.0.1','Port':%d,'Check':{'HTTP':'/%s',"
              + "'Interval':'1s','Timeout':'60s'}}";
      putFromSecondHost(REGISTER, service.formatted(target.getLocalPort(), "first"));
      try (Socket probe = target.accept()) {
        Http.readUntil(probe, "\r\n\r\n");
        Http.write(probe, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
        awaitStatuses("passing");
      }

      put(REGISTER, service.formatted(target.getLocalPort(), "second"));

      assertEquals(List.of("127.0.0.1"), json(HEALTH + "?passing").getList("Node.Node"));
    }
  }

  @Test
  void theServiceListWakesWhenARegistrationChanges() {
    put(REGISTER, WEB);
    put("catalog/register", "{'Node':'127.0.0.1','Address':'127.0.0.1','NodeMeta':{'a':'b'}}");
    for (String query : List.of("catalog/services", "catalog/services?node-meta=a:b")) {
      for (Runnable change :
          List.<Runnable>of(
              () -> put(REGISTER, "{'ID':'x','Name':'web','Port':81}"),
              () -> put(REGISTER, "{'ID':'x','Name':'web','Port':82}"),
              () -> put("agent/service/deregister/x", ""))) {
        var list = startBlockingQuery(query);
        change.run();
        assertEquals("{\"web\":[]}", list.orTimeout(30, TimeUnit.SECONDS).join().body().strip());
      }
    }
  }

  @Test
  void indexTracksOnlyItsServiceAndNeverDecreases() {
    var created = startBlockingQuery(HEALTH);
    put(REGISTER, WEB);
    assertEquals(List.of("w"), JsonPath.from(created.join().body()).getList("Service.ID"));
    put("agent/check/pass/service:w", "");
    long index = index(get(HEALTH));
    put("agent/check/pass/service:w", "");
    put(REGISTER, WEB);
    put(REGISTER, "{'Name':'other'}");
    assertEquals(index, index(get(HEALTH + "?wait=20ms&index=" + index)));
    assertEquals(index, index(get(HEALTH + "?index=" + Long.MAX_VALUE)));

    var emptied = startBlockingQuery(HEALTH);
    put("agent/service/deregister/w", "");
    assertEquals("[]", emptied.join().body().strip());
    assertTrue(index(emptied.join()) > index);
    // Deletes the empty service, as the leader eventually does.
    store
        .submit(
            new Command.Transact(
                List.of(), List.of(new Change.Delete(InstanceKey.servicePath(namespace, "web")))))
        .join();
    assertTrue(index(get(HEALTH)) >= index(emptied.join()));
  }

  @Test
  void watchersOfALargeServiceWaitThroughHiddenChangesAndGetTheSameList() {
    String large =
        "{'ID':'w%d','Name':'web','Meta':{'a':'P','b':'P','c':'P','d':'P'}}"
            .replace("P", "p".repeat(500));
    IntStream.range(0, 40).forEach(i -> put(REGISTER, large.formatted(i)));
    assertTrue(ServiceView.at(store.local(), namespace, "web").isLarge());
    String query = path(HEALTH + "?passing&index=" + index(get(HEALTH)));
    Await.until("earlier queries have ended", () -> waiting.count() == 0);
    var watchers = Stream.generate(() -> Http.getAsync(query)).limit(10).toList();
    Await.until("all queries wait", () -> waiting.count() == watchers.size());

    put(REGISTER, WEB); // It is critical, and so not listed.
    put("agent/service/deregister/w0", "");

    String expected = get(HEALTH + "?passing").body();
    assertEquals(39, JsonPath.from(expected).getList("Service.ID").size());
    watchers.forEach(watcher -> assertEquals(expected, watcher.join().body()));
  }

  @Test
  void serviceListAndHashQueriesWaitThroughHealthChanges() {
    put(REGISTER, WEB);
    var list = startBlockingQuery("catalog/services");
    String hash = json("agent/service/w").getString("ContentHash");
    var definition = Http.getAsync(path("agent/service/w?hash=" + hash));
    Await.until("both queries wait", () -> waiting.count() == 2);
    put("agent/check/pass/service:w", "");
    put(REGISTER, "{'ID':'w','Name':'web','Tags':['new']}");
    assertEquals(List.of("new"), JsonPath.from(list.join().body()).getList("web"));
    assertEquals(List.of("new"), JsonPath.from(definition.join().body()).getList("Tags"));
  }

  @Test
  void sharesInstancesWithTheRestApi() {
    put(
        REGISTER,
        "{'ID':'w','Name':'web','Address':'127.0.0.2','Port':80,'Meta':{'zone':'a'},'Check':{'TTL':'5m'}}");
    put("agent/service/maintenance/w?enable=true&reason=upgrade", "");
    JsonPath instance = rest("GET", "127.0.0.1:w", "");
    assertEquals("a", instance.getString("zone"));
    assertEquals("critical", instance.getString("health"));
    assertTrue(instance.getBoolean("draining"));
    assertEquals(
        Map.of("zone", "a", "consul.node", "127.0.0.1", "consul.maintenance", "upgrade"),
        instance.getMap("metadata"));

    rest(
        "PUT",
        "native",
        "{'address':'127.0.0.3','port':81,'version':'2','metadata':{'consul.tags':'[','consul.checks':'7'}}");
    JsonPath passing = json(HEALTH + "?passing");
    assertEquals(List.of("native"), passing.getList("Service.ID"));
    assertEquals(Map.of("version", "2"), passing.getMap("[0].Service.Meta"));
    assertEquals(List.of("serfHealth", "service:native"), passing.getList("[0].Checks.CheckID"));
    assertEquals(Set.of("w"), json("agent/services").getMap("").keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsTheFieldsThatDecideRouting(boolean catalog) {
    String service =
        """
        {'Name':'web','SocketPath':'/run/web','Locality':{'Region':'eu','Zone':'eu-1'},'Connect':{'Native':true},
         'Ports':[{'Name':'Admin_UI','Port':9090},{'Name':'http','Port':8080,'Default':true}]}\
        """;
    if (catalog) {
      put(
          "catalog/register",
          "{'Node':'n','Address':'127.0.0.2','TaggedAddresses':{'wan':'127.0.0.3'},'Service':"
              + service
              + "}");
    } else {
      put(REGISTER, service);
    }
    JsonPath found = json(HEALTH);
    assertEquals(8080, found.getInt("[0].Service.Port"));
    assertEquals(
        List.of(
            Map.of("Name", "Admin_UI", "Port", 9090, "Default", false),
            Map.of("Name", "http", "Port", 8080, "Default", true)),
        found.getList("[0].Service.Ports"));
    assertEquals("/run/web", found.getString("[0].Service.SocketPath"));
    assertEquals("eu-1", found.getString("[0].Service.Locality.Zone"));
    assertTrue(found.getBoolean("[0].Service.Connect.Native"));
    assertEquals(
        catalog ? "127.0.0.3" : "127.0.0.1", found.getString("[0].Node.TaggedAddresses.wan"));
    assertEquals(List.of(9090, 8080), json("catalog/service/web").getList("[0].ServicePorts.Port"));

    JsonPath instance = rest("GET", (catalog ? "n" : "127.0.0.1") + ":web", "");
    assertEquals(8080, instance.getInt("port"));
    assertEquals(List.of("http"), instance.getList("ports.name"));
    assertEquals("eu-1", instance.getString("zone"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Datacenter", "Partition", "PeerName"})
  void rejectsACatalogRegistrationForElsewhere(String field) {
    var response =
        send(
            "PUT",
            path("catalog/register"),
            "{'Node':'n','Address':'127.0.0.2','" + field + "':'other'}");
    assertEquals(400, response.statusCode());
    assertTrue(response.body().contains(field), response.body());
  }

  @Test
  void aCheckNamesTheFieldsThatItIgnores() {
    put(REGISTER, "{'Name':'web','Check':{'TCP':':1','Interval':'1h','TCPUseTLS':true}}");
    assertTrue(json("health/checks/web").getString("[0].Notes").contains("TCPUseTLS"));
    put("agent/service/deregister/web", "");
  }

  @Test
  void anHttpCheckSendsWhatConsulSends() throws IOException {
    String token = "Bearer " + "t".repeat(700);
    var expected = List.of("text/plain, text/*, */*", "Consul Health Check", token);
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          var headers =
              Stream.of("Accept", "User-Agent", "Authorization")
                  .map(exchange.getRequestHeaders()::getFirst);
          exchange.sendResponseHeaders(headers.toList().equals(expected) ? 200 : 406, -1);
          exchange.close();
        });
    server.start();
    try {
      put(
          REGISTER,
          "{'Name':'web','Port':%d,'Check':{'HTTP':'/','Interval':'1s','Header':{'Authorization':['%s']}}}"
              .formatted(server.getAddress().getPort(), token));
      awaitStatuses("passing");
    } finally {
      deregister();
      server.stop(0);
    }
  }

  @Test
  void aHeartbeatReplacesTheOutputAFewTimes() {
    put(REGISTER, WEB);
    for (int i = 0; i < 7; i++) {
      put("agent/check/pass/service:w?note=" + i, "");
      assertEquals("" + Math.min(i, 5), json("health/checks/web").getString("[0].Output"));
    }
    put("agent/check/warn/service:w?note=slow", "");
    assertEquals("slow", json("health/checks/web").getString("[0].Output"));
  }

  @Test
  void preservesIdsAndTagsThatMusterDoesNotAllow() {
    String longTag = "€".repeat(700);
    put(
        REGISTER,
        "{'id':'_a/b c','NAME':'web','meta':null,'check':{},'x':1,'tags':['z','a,b','','"
            + longTag
            + "']}");
    assertEquals(List.of("z", "a,b", "", longTag), json("agent/service/_a/b%20c").getList("Tags"));
    assertEquals(List.of("_a/b c"), json(HEALTH + "?tag=a,b").getList("Service.ID"));
  }

  @Test
  @DisabledOnOs(value = OS.MAC, disabledReason = "127.0.0.2 is not a local address")
  void runsHttpTcpAndGrpcChecks() throws IOException {
    var health = new HealthStatusManager();
    Server grpc =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.2", 0))
            .addService(health.getHealthService())
            .build()
            .start();
    try {
      put(
          REGISTER,
          """
          {'Name':'web','Port':%d,'Checks':[{'HTTP':'/q/health/live','Interval':'1s'},
            {'TCP':'127.0.0.2:%d','Interval':'1s'},{'GRPC':'127.0.0.2:%<d','Interval':'1s'}]}
          """
              .formatted(RestAssured.port, grpc.getPort()));
      awaitStatuses("passing", "passing", "passing");
      assertEquals(List.of("http", "tcp", "grpc"), json("health/checks/web").getList("Type"));
      health.enterTerminalState();
      awaitStatuses("passing", "passing", "critical");
    } finally {
      deregister();
      grpc.shutdownNow();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'Check':{'Args':['true'],'Interval':'1s'} | not supported
          'Check':{'HTTP':'/'}                      | Interval
          'Check':{'TTL':'5'}                       | TTL
          'Check':{'TTL':'5s','Status':'fine'}      | Status
          'Meta':{'consul.node':'other'}            | Meta
          'Kind':'connect-proxy'                    | not supported
          'Port':70000                              | port
          'Ports':[{'Name':'a','Port':1}]           | Default
          'Ports':[{'Port':1,'Default':true}]       | Name
          'Port':2,'Ports':[{'Name':'a','Port':1,'Default':true}] | Port
          'Namespace':'other'                       | Namespace
          'Partition':'other'                       | Partition
          """)
  void rejectsInvalidServices(String fields, String cause) {
    var response = send("PUT", path(REGISTER), "{'Name':'web'," + fields + "}");
    assertEquals(4, response.statusCode() / 100, response.body());
    assertTrue(response.body().contains(cause), response.body());
    assertEquals(List.of(), json(HEALTH).getList(""));
  }

  private void awaitStatuses(String... statuses) {
    Await.until(
        Arrays.toString(statuses),
        () -> json("health/checks/web").getList("Status").equals(List.of(statuses)));
  }

  private CompletableFuture<HttpResponse<String>> startBlockingQuery(String query) {
    Await.until("earlier queries have ended", () -> waiting.count() == 0);
    String separator = query.contains("?") ? "&" : "?";
    var response = Http.getAsync(path(query + separator + "index=" + index(get(query))));
    Await.until("the query waits", () -> waiting.count() == 1);
    return response;
  }

  private void putFromSecondHost(String endpoint, String body) throws IOException {
    putFrom("127.0.0.2", endpoint, body);
  }

  private void putFrom(String client, String endpoint, String body) throws IOException {
    try (Socket socket =
        new Socket("127.0.0.1", RestAssured.port, InetAddress.getByName(client), 0)) {
      Http.write(
          socket,
          "PUT %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(path(endpoint), body.length(), body.replace('\'', '"')));
      String head = Http.readUntil(socket, "\r\n\r\n");
      assertTrue(head.startsWith("HTTP/1.1 200"), head);
    }
  }

  private static long index(HttpResponse<String> response) {
    return response.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
  }

  private String path(String endpoint) {
    return "/ns/" + namespace + "/v1/" + endpoint;
  }

  private JsonPath rest(String method, String id, String body) {
    return JsonPath.from(
        ok(send(
                method,
                Http.API + "/namespaces/" + namespace + "/services/web/instances/" + id,
                body))
            .body());
  }

  private JsonPath json(String endpoint) {
    return JsonPath.from(get(endpoint).body());
  }

  private HttpResponse<String> get(String endpoint) {
    return ok(Http.getAsync(path(endpoint)).join());
  }

  private void put(String endpoint, String body) {
    ok(send("PUT", path(endpoint), body));
  }

  private static HttpResponse<String> send(String method, String path, String body) {
    return Http.sendAsync(method, path, body.replace('\'', '"'), "Content-Type", "application/json")
        .join();
  }

  private static HttpResponse<String> ok(HttpResponse<String> response) {
    assertEquals(2, response.statusCode() / 100, response.body());
    return response;
  }
}
