package dev.muster.protocol.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.contract.ContractProtocol.Capability;
import dev.muster.protocol.contract.ProtocolClient.Reason;
import dev.muster.protocol.contract.ProtocolClient.RejectedException;
import dev.muster.protocol.http.HttpProtocol;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.arc.All;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import io.restassured.path.json.JsonPath;
import io.vertx.core.json.Json;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.jgroups.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that every protocol adapter applies the same policies. Fixtures use the REST API. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class AdapterContractTest {
  private static final String ITEM = "app.txt";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject AuditLog auditLog;
  @Inject @All List<HttpProtocol> httpProtocols;

  private final List<ProtocolClient> clients = new ArrayList<>();
  private String adminToken;
  private String namespace;
  private String base;

  static Stream<ContractProtocol> config() {
    return Stream.of(ContractProtocol.values()).filter(each -> each.has(Capability.CONFIG));
  }

  static Stream<ContractProtocol> watching() {
    return config().filter(each -> each != ContractProtocol.SPRING);
  }

  static Stream<ContractProtocol> writing() {
    return config().filter(each -> !each.onlyReadsConfig());
  }

  static Stream<ContractProtocol> discovery() {
    return Stream.of(ContractProtocol.values()).filter(each -> !each.onlyReadsConfig());
  }

  static Stream<ContractProtocol> routing() {
    return Stream.of(ContractProtocol.values()).filter(each -> each.has(Capability.ROUTING));
  }

  @BeforeEach
  void createNamespace() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    adminToken = Files.readString(file).trim();
    Await.until(
        "the admin token is valid", () -> send("GET", "/access/me", "").statusCode() == 200);
    namespace = "contract-" + UUID.randomUUID().toString().substring(0, 8);
    base = "/namespaces/" + namespace;
    admin("PUT", base, "");
    publish("v1");
  }

  @BeforeEach
  @AfterEach
  void resetDenialBudget() {
    DenialBudget.reset(auditLog);
  }

  @AfterEach
  void disconnect() {
    clients.forEach(ProtocolClient::close);
  }

  @ParameterizedTest
  @MethodSource("config")
  void deniesMissingAndInvalidTokens(ContractProtocol protocol) throws Exception {
    assertRejected(Reason.DENIED, () -> connect(protocol, null, "app").read(protocol.item(ITEM)));
    assertRejected(
        Reason.DENIED, () -> connect(protocol, "invalid", "app").read(protocol.item(ITEM)));
    assertEquals("v1", client(protocol, "read").read(protocol.item(ITEM)));
  }

  @ParameterizedTest
  @MethodSource("config")
  void deniesAndAuditsRequestsWithoutPermission(ContractProtocol protocol) throws Exception {
    ProtocolClient client = client(protocol, "lock");
    assertRejected(Reason.DENIED, () -> client.read(protocol.item(ITEM)));
    assertRejected(Reason.DENIED, () -> client.read(protocol.item("absent")));
    if (protocol.onlyReadsConfig()) {
      assertDenialsAudited("lock", 2);
      return;
    }
    assertRejected(Reason.DENIED, () -> client.write(ITEM, "v2"));
    assertRejected(Reason.DENIED, () -> client.describe("cart", "a"));
    assertDenialsAudited("lock", 4);
  }

  @ParameterizedTest
  @MethodSource("config")
  void roleChangesApplyToConnectedClients(ContractProtocol protocol) throws Exception {
    ProtocolClient client = client(protocol, "read");
    assertEquals("v1", client.read(protocol.item(ITEM)));
    putRole(roleName("read"), "lock");
    assertRejected(Reason.DENIED, () -> client.read(protocol.item(ITEM)));
  }

  @ParameterizedTest
  @MethodSource("watching")
  void revocationEndsReadsAndWatches(ContractProtocol protocol) throws Exception {
    ProtocolClient client = client(protocol, "read");
    var changed = client.watch(protocol.item(ITEM));
    admin("DELETE", "/access/tokens/" + roleName("read"), "");
    publish("v2");
    assertRejected(Reason.DENIED, () -> client.read(protocol.item(ITEM)));
    assertFalse(changed.get());
  }

  @ParameterizedTest
  @MethodSource("watching")
  void wakesWatchersOnChange(ContractProtocol protocol) throws Exception {
    ProtocolClient client = client(protocol, "read");
    var changed = client.watch(protocol.item(ITEM));
    assertFalse(changed.isDone());
    publish("v2");
    assertTrue(changed.get());
    assertEquals("v2", client.read(protocol.item(ITEM)));
  }

  @ParameterizedTest
  @MethodSource("config")
  void rateLimitsOnlyProtocolsThatCanReportIt(ContractProtocol protocol) throws Throwable {
    ProtocolClient client = client(protocol, "read");
    Executable burst =
        () -> {
          for (int i = 0; i < 100; i++) {
            assertEquals("v1", client.read(protocol.item(ITEM)));
          }
        };
    long originalLimit =
        admin("GET", "/cluster/settings", "").getLong("requestsPerSecond.identityReads");
    limitReads(1);
    try {
      if (protocol.has(Capability.RATE_LIMIT)) {
        assertRejected(Reason.THROTTLED, burst);
      } else {
        burst.execute();
      }
    } finally {
      limitReads(originalLimit);
    }
  }

  @ParameterizedTest
  @MethodSource("config")
  void returnsSecretsOnlyAsPlaintextAndWithReveal(ContractProtocol protocol) throws Exception {
    admin("PUT", base + "/configs/" + protocol.item("key.txt") + "?secret=true", "hunter2");
    assertRejected(Reason.DENIED, () -> client(protocol, "read").read(protocol.item("key.txt")));
    assertDenialsAudited("read", 1);
    ProtocolClient privileged = client(protocol, "read", "reveal");
    if (protocol.has(Capability.REVEAL)) {
      for (int poll = 0; poll < 3; poll++) {
        assertEquals("hunter2", privileged.read(protocol.item("key.txt")));
      }
      assertEquals(
          List.of(List.of(base.substring(1) + "/configs/" + protocol.item("key.txt"))),
          admin("GET", "/audit?action=reveal&subject=" + base, "").getList("records.items"));
    } else {
      assertRejected(Reason.DENIED, () -> privileged.read(protocol.item("key.txt")));
    }
  }

  @ParameterizedTest
  @MethodSource("config")
  void servesAndTracksCanariesOnlyForSelectedClients(ContractProtocol protocol) throws Exception {
    admin("PUT", base + "/rollouts/" + protocol.item(ITEM) + "?clients=canary", "v2");
    String token = createToken("read");
    boolean selects = protocol.has(Capability.ROLLOUTS);
    assertEquals("v1", connect(protocol, token, "stable").read(protocol.item(ITEM)));
    assertEquals(
        selects ? "v2" : "v1", connect(protocol, token, "canary").read(protocol.item(ITEM)));
    if (selects) {
      String path = base + "/reports/" + protocol.item(ITEM);
      Await.until(
          "both deliveries are recorded", () -> admin("GET", path, "").getInt("clients") == 2);
      JsonPath page = admin("GET", path, "");
      assertEquals(List.of("canary", "stable"), page.getList("reports.client"));
      assertEquals(
          List.of(page.getInt("ofRollout"), page.getInt("current")),
          page.getList("reports.revision"));
    }
  }

  @ParameterizedTest
  @MethodSource("writing")
  void cannotBypassReview(ContractProtocol protocol) throws Exception {
    assertBlocksWrites(protocol, Map.of("approvals", 1));
  }

  @ParameterizedTest
  @MethodSource("writing")
  void cannotBypassAFreeze(ContractProtocol protocol) throws Exception {
    Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    var freeze =
        Map.of(
            "from",
            now.minusSeconds(3_600).toString(),
            "until",
            now.plusSeconds(3_600).toString(),
            "reason",
            "release");
    assertBlocksWrites(protocol, Map.of("freezes", List.of(freeze)));
  }

  @ParameterizedTest
  @EnumSource(names = {"REST", "NACOS"})
  void auditsPublishing(ContractProtocol protocol) throws Exception {
    client(protocol, "publish").write(ITEM, "v2");
    String records = "/audit?who=" + roleName("publish");
    Await.until(
        "the write is audited", () -> !admin("GET", records, "").getList("records").isEmpty());
    JsonPath page = admin("GET", records, "");
    assertEquals(List.of("done"), page.getList("records.outcome"));
    assertEquals(base.substring(1) + "/configs/" + ITEM, page.getString("records[0].subject"));
  }

  @Test
  void otherSitesCannotEmbedAResponse() {
    String script = Http.API + base + "/configs/app.js";
    String[] headers = {"Authorization", "Bearer " + adminToken, "Content-Type", "text/javascript"};
    assertEquals(201, Http.sendAsync("PUT", script, "key = 1", headers).join().statusCode());
    List<String> paths = new ArrayList<>(List.of(script, "/q/metrics", "/unknown"));
    httpProtocols.forEach(protocol -> paths.add(protocol.basePath()));
    for (String path : paths) {
      for (var response :
          List.of(Http.getAsync(path, headers), Http.getAsync(path, "Accept", "*/*"))) {
        assertEquals(
            List.of("same-origin"),
            response.join().headers().allValues("Cross-Origin-Resource-Policy"),
            path);
      }
    }
  }

  @Test
  void storesNacosCipherItemsAsSecrets() throws Exception {
    client(ContractProtocol.NACOS, "publish").write("cipher-key.txt", "hunter2");
    assertRejected(
        Reason.DENIED, () -> client(ContractProtocol.REST, "read").read("cipher-key.txt"));
    assertEquals(
        "hunter2", client(ContractProtocol.NACOS, "read", "reveal").read("cipher-key.txt"));
  }

  private void assertBlocksWrites(ContractProtocol protocol, Map<String, ?> rule) throws Exception {
    ProtocolClient client = client(protocol, "read", "write", "publish");
    boolean publishes = protocol.has(Capability.PUBLISH);
    if (publishes) {
      client.write(ITEM, "v2");
    }
    admin("PUT", base, rule);
    assertRejected(publishes ? Reason.CONFLICT : Reason.DENIED, () -> client.write(ITEM, "v3"));
    assertEquals(publishes ? "v2" : "v1", client.read(protocol.item(ITEM)));
  }

  @ParameterizedTest
  @MethodSource("routing")
  void appliesWeightRules(ContractProtocol protocol) throws Exception {
    ProtocolClient client = clientOfTwoInstances(protocol);
    admin(
        "PUT",
        base + "/services/cart/weights",
        Map.of("weights", List.of(Map.of("where", "version=1", "weight", 0))));
    assertEquals(Set.of("127.0.0.2"), client.routableAddresses("cart"));
  }

  @ParameterizedTest
  @MethodSource("routing")
  void excludesDrainingInstances(ContractProtocol protocol) throws Exception {
    ProtocolClient client = clientOfTwoInstances(protocol);
    JsonPath drain = admin("PUT", base + "/services/cart/instances/i2/drain", "");
    assertEquals(Set.of("127.0.0.1"), client.routableAddresses("cart"));
    // The client had the instance. A REST client says so by its name, and is then a subscriber.
    assertEquals(false, drain.get("drained"), drain.prettify());
    boolean isRest = protocol == ContractProtocol.REST;
    assertEquals(List.of(isRest ? "poll" : "read"), drain.getList("unconfirmed.kind"));
    if (!isRest) {
      assertEquals(protocol.name().toLowerCase(Locale.ROOT), drain.get("unconfirmed[0].query"));
    }
  }

  @ParameterizedTest
  @EnumSource
  void everyProtocolFindsAnInstanceOfAnyOtherUntilItLeaves(Registrar registrar) throws Exception {
    // Keeps the service in existence.
    admin(
        "PUT", base + "/services/cart/instances/other", Map.of("address", "127.0.0.1", "port", 80));
    String reader = createToken("read");
    AutoCloseable registration = registrar.register(namespace, createToken("register"));
    try (registration) {
      awaitRoutes(reader, Set.of("127.0.0.1", Registrar.ADDRESS));
    }
    awaitRoutes(reader, Set.of("127.0.0.1"));
  }

  @ParameterizedTest
  @EnumSource
  void deniesAndAuditsRegistrationsWithoutPermission(Registrar registrar) throws Exception {
    assertRejected(Reason.DENIED, () -> registrar.register(namespace, createToken("read")));
    assertDenialsAudited("read", 1);
  }

  private void awaitRoutes(String token, Set<String> addresses) throws Exception {
    for (ContractProtocol protocol : routing().toList()) {
      ProtocolClient client = connect(protocol, token, "app");
      Await.until(
          protocol + " routes to " + addresses,
          () -> client.routableAddresses("cart").equals(addresses));
    }
  }

  private ProtocolClient clientOfTwoInstances(ContractProtocol protocol) throws Exception {
    for (String n : List.of("1", "2")) {
      admin(
          "PUT",
          base + "/services/cart/instances/i" + n,
          Map.of("address", "127.0.0." + n, "port", 80, "version", n));
    }
    ProtocolClient client = client(protocol, "read");
    assertEquals(Set.of("127.0.0.1", "127.0.0.2"), client.routableAddresses("cart"));
    return client;
  }

  @ParameterizedTest
  @MethodSource("discovery")
  void hidesHealthCheckHeadersFromReaders(ContractProtocol protocol) throws Exception {
    String instance = base + "/services/cart/instances/a";
    var check =
        Map.of(
            "id",
            "up",
            "type",
            "http",
            "path",
            "/q/health/live",
            "headers",
            Map.of("X-Key", "hunter2"));
    admin(
        "PUT",
        instance,
        Map.of("address", "127.0.0.1", "port", RestAssured.port, "checks", List.of(check)));
    assertTrue(send("GET", instance, "").body().contains("hunter2"));
    ProtocolClient client = client(protocol, "read");
    Await.until("the instance is listed", () -> client.describe("cart", "a").contains("127.0.0.1"));
    assertFalse(client.describe("cart", "a").contains("hunter2"));
    admin("DELETE", instance, "");
  }

  private static void assertRejected(Reason reason, Executable request) {
    RejectedException error = assertThrows(RejectedException.class, request);
    assertEquals(reason, error.reason, error.getMessage());
  }

  private void assertDenialsAudited(String verb, int count) throws Exception {
    Supplier<List<String>> outcomes =
        () -> admin("GET", "/audit?who=" + roleName(verb), "").getList("records.outcome");
    Await.until("the denials are audited", () -> outcomes.get().size() >= count);
    assertEquals(Collections.nCopies(count, "refused"), outcomes.get());
  }

  private ProtocolClient client(ContractProtocol protocol, String... verbs) throws IOException {
    return connect(protocol, createToken(verbs), "app");
  }

  private ProtocolClient connect(ContractProtocol protocol, @Nullable String token, String clientId)
      throws IOException {
    ProtocolClient client = protocol.connect(new ProtocolClient.Login(namespace, token, clientId));
    clients.add(client);
    return client;
  }

  /** Returns the name of the role and the token that have these verbs. */
  private String roleName(String... verbs) {
    return namespace + "-" + String.join("-", verbs);
  }

  private String createToken(String... verbs) {
    String name = roleName(verbs);
    putRole(name, verbs);
    return admin("POST", "/access/tokens", Map.of("name", name, "roles", List.of(name)))
        .getString("token");
  }

  private void putRole(String name, String... verbs) {
    admin(
        "PUT",
        "/access/roles/" + name,
        Map.of("grants", List.of(Map.of("verbs", verbs, "on", base))));
  }

  private void publish(String content) {
    Stream.of(ContractProtocol.values())
        .map(protocol -> protocol.item(ITEM))
        .distinct()
        .forEach(item -> admin("PUT", base + "/configs/" + item, content));
  }

  private void limitReads(long perSecond) {
    admin(
        "PUT",
        "/cluster/settings",
        Map.of("requestsPerSecond", Map.of("identityReads", perSecond)));
  }

  private JsonPath admin(String method, String path, Object body) {
    var response = send(method, path, body);
    assertEquals(2, response.statusCode() / 100, response.body());
    return JsonPath.from(response.body());
  }

  private HttpResponse<String> send(String method, String path, Object body) {
    String type = body instanceof String ? "text/plain" : "application/json";
    String content = body instanceof String text ? text : Json.encode(body);
    return Http.sendAsync(
            method,
            Http.API + path,
            content,
            "Authorization",
            "Bearer " + adminToken,
            "Content-Type",
            type)
        .join();
  }
}
