package dev.muster.protocol.rest.audit;

import static dev.muster.protocol.rest.audit.AuditProbe.ITEM;
import static dev.muster.protocol.rest.audit.AuditProbe.JSON;
import static dev.muster.protocol.rest.audit.AuditProbe.SECRET;
import static dev.muster.protocol.rest.audit.AuditProbe.resource;
import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.access.identity.Identity;
import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.http.Authenticator;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.protocol.rest.audit.AuditProbe.Credential;
import dev.muster.protocol.rest.audit.AuditProbe.Effects;
import dev.muster.protocol.rest.audit.AuditProbe.Request;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.config.ConfigService;
import dev.muster.service.config.DirectWrite;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.PublishService;
import dev.muster.service.watch.ReadOptions;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.RestAssured;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls every route of the OpenAPI document, and checks that the audit log names each item that the
 * call has changed or revealed. A new route that writes must succeed and leave a record, for which
 * it may need a line in {@link #SAMPLES}.
 */
@QuarkusTest
@TestProfile(TokensOnly.class)
class AuditCoverageTest {
  private static final String PASSWORD = "correct horse battery";
  private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");
  private static final AtomicInteger NAMES = new AtomicInteger();

  /** Applications' routine traffic and reads with a body. These need no record of their own. */
  private static final Pattern ROUTINE =
      Pattern.compile(
          "/api/v1/(poll|sessions.*|namespaces/\\{namespace}/("
              + "(barriers|double-barriers|counters|elections|groups|locks|queues|semaphores"
              + "|reports|processes|diff|effective|instances|region/instances)(/.*)?|restarts/\\{app}/consent"
              + "|services/\\{service}/(instances/\\{id}(/lease)?|subscribers/.*)))");

  /** These need other servers or a running incident, so the record of a failure is enough. */
  private static final Set<String> MAY_FAIL =
      Set.of(
          """
          transferLeadership addClusterMember promoteClusterMember removeClusterMember \
          putBridge previewBridge syncBridge deleteBridge supersedeNamespace resumeNamespace \
          putSource previewSource syncSource notifySource deleteSource testWebhook \
          endBake undoTimelineEntry dismissOutage endProtection endProtectionOfZone changePassword \
          continueApplicationRestarts resendWebhookDelivery\
          """
              .split(" ", -1));

  /**
   * An operation, its query and body, and the operation that must come first. A body is downloaded
   * from the path after {@code @}.
   */
  private static final Map<String, List<String>> SAMPLES = new HashMap<>();

  static {
    """
    putRole | | {"grants":[]} |
    deleteRole | | | putRole
    signIn | | {"token":"{adminToken}"} |
    createToken | | {"name":"{token}","roles":["reader"]} |
    deleteToken | | | createToken
    putUser | | {"roles":["reader"]} |
    deleteUser | | | putUser
    setClusterSettings | | {"dataBudgetBytes":{budget}} |
    beginMaintenance | | {"reason":"a"} |
    endMaintenance | | | beginMaintenance
    deleteNamespace | force=true | |
    putConfig | | a: 3 |
    patchConfig | | {"a":3} |
    putMetadata | | {"owner":"a"} |
    getProperty | key=a | |
    putProperty | key=a | 3 |
    deleteProperty | key=a | |
    diffReleases | from=1&to=2 | |
    diffConfig | | a: 3 |
    pollConfigs | | {"content":true,"items":[{"namespace":"{namespace}","name":"{item}","revision":0}]} |
    findKeys | key=a | |
    search | q=a | |
    rollBackConfig | rollback=1 | |
    rollBackWithPlan | release=1 | |
    rollBackChange | revision={revision} | |
    renameConfigs | to=renamed.yml | |
    importConfigs | | @/namespaces/{origin}/export |
    restoreNamespace | | @/cluster/backup |
    copyConfigs | from={origin} | |
    promoteConfigs | from={origin} | {"items":[{"name":"{item}"},{"name":"new.yml"}]} |
    createChangeRequest | | {"changes":[{"item":"{item}","content":"a: 4"},{"item":"c.yml","content":"a: 4"}]} |
    replaceChangeRequest | | {"changes":[{"item":"d.yml","content":"a: 5"}]} | createChangeRequest
    withdrawChangeRequest | | | createChangeRequest
    advanceChangeRequest | action=publish | | createChangeRequest
    putRollout | clients=canary | a: 6 |
    changeRollout | promote | | putRollout
    dropRollout | | | putRollout
    putSchema | | {"type":"object"} |
    deleteSchema | | | putSchema
    putPrometheus | | {"url":"{url}"} |
    deletePrometheus | | | putPrometheus
    putWebhook | | {"url":"{url}"} |
    deleteWebhook | | | putWebhook
    retryWebhook | | | putWebhook
    putService | | {"owner":"a"} |
    deleteService | | | putService
    putWeights | | {"weights":[]} | putService
    registerInstance | | {"address":"127.0.0.1","port":80} |
    drainInstance | | | registerInstance
    undrainInstance | | | drainInstance
    continueRestarts | | | pauseRestarts
    deleteNode | | | writeNode
    """
        .lines()
        .map(line -> List.of(line.split(" ?\\| ?", -1)))
        .forEach(cells -> SAMPLES.put(cells.get(0), cells.subList(1, 4)));
  }

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject ReplicatedStore store;
  @Inject AuditLog auditLog;
  @Inject Policy policy;
  @Inject ConfigService configs;
  @Inject PublishService publisher;

  private AuditProbe probe;
  private final Map<String, Route> routes = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>();
  private final List<String> cleanup = new ArrayList<>();
  private String namespace = "";

  private record Route(String id, String method, String template, String type) {
    boolean needsRecord() {
      return !Set.of("GET", "HEAD").contains(method)
          && !ROUTINE.matcher(template).matches()
          && !id.equals("signOut");
    }
  }

  enum SignIn {
    BEARER_TOKEN,
    TOKEN_COOKIE,
    PASSWORD_COOKIE
  }

  @BeforeEach
  void readRoutes() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    probe = new AuditProbe(store, Files.readString(file).strip());
    var me = new Request("GET", Http.API + "/access/me", "text/plain", "");
    Await.until(
        "the admin token is valid",
        () -> probe.send(probe.admin(), "192.0.2.8", me).statusCode() == 200);
    JsonNode document = JSON.readTree(given().get("/q/openapi?format=json").asByteArray());
    for (var path : document.path("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        String id = operation.getValue().path("operationId").asText();
        var types = operation.getValue().at("/requestBody/content").fieldNames();
        String type = types.hasNext() ? types.next() : "text/plain";
        String method = operation.getKey().toUpperCase(Locale.ROOT);
        routes.put(id, new Route(id, method, path.getKey(), type));
      }
    }
    routes.remove("");
  }

  @AfterEach
  void cleanUp() {
    cleanup.forEach(this::deleteIfPresent);
    DenialBudget.reset(auditLog);
  }

  private void deleteIfPresent(String path) {
    probe.send(probe.admin(), "192.0.2.8", new Request("DELETE", Http.API + path, "a/b", ""));
  }

  private Credential credential(SignIn signIn) {
    if (signIn == SignIn.BEARER_TOKEN) {
      return probe.admin();
    }
    if (signIn == SignIn.TOKEN_COOKIE) {
      return signIn("token", "admin", "{\"token\":\"" + probe.adminToken() + "\"}");
    }
    String name = "coverage-user-" + NAMES.incrementAndGet();
    String password = "\"password\":\"" + PASSWORD + "\"}";
    probe.require("PUT", "/access/users/" + name, "{\"roles\":[\"admin\"]," + password);
    cleanup.add("/access/users/" + name);
    return signIn("user", name, "{\"name\":\"" + name + "\"," + password);
  }

  private static Credential signIn(String kind, String who, String body) {
    String cookie =
        given()
            .contentType("application/json")
            .body(body)
            .post(Http.API + "/access/session")
            .cookie(Authenticator.COOKIE);
    return new Credential(kind, who, "Cookie", Authenticator.COOKIE + "=" + cookie);
  }

  private String createNamespace() {
    String name = "coverage-" + NAMES.incrementAndGet();
    probe.require("PUT", "/namespaces/" + name, "{}");
    cleanup.add("/namespaces/" + name + "?force=true");
    return name;
  }

  private void put(String into, String item, String content) {
    probe.require("PUT", "/namespaces/" + into + "/configs/" + item, content);
  }

  /** Starts a new namespace, whose main item has two releases. */
  private void prepare(String query, String content) {
    namespace = createNamespace();
    put(namespace, "web/other.yml", "b: 1");
    put(namespace, ITEM + query, "a: 1");
    put(namespace, ITEM + query, content);
    variables.put("revision", Long.toString(store.local().revision()));
    variables.put("budget", Long.toString(store.local().settings().dataBudgetBytes()));
    variables.put("adminToken", probe.adminToken());
    variables.put("url", "http://127.0.0.1:" + RestAssured.port + "/q/health/live");
    variables.putAll(Map.of("item", ITEM, "target", ITEM, "app", "web", "number", "1"));
    variables.put("address", "192.0.2.99");
  }

  private String expand(String text) {
    return VARIABLE
        .matcher(text)
        .replaceAll(name -> variables.getOrDefault(name.group(1), namespace));
  }

  private Request request(Route route) {
    List<String> sample = SAMPLES.getOrDefault(route.id, List.of("", "", ""));
    String template =
        route.id.equals("deleteFolder") ? route.template.replace("{item}", "web") : route.template;
    String body = sample.get(1).isEmpty() && route.type.endsWith("json") ? "{}" : sample.get(1);
    String query = sample.get(0).isEmpty() ? "" : "?" + sample.get(0);
    String path = expand(template + query);
    if (!body.startsWith("@")) {
      return new Request(route.method, path, route.type, expand(body));
    }
    var archive = probe.download(expand(body.substring(1)));
    put(namespace, ITEM, "a: since the archive");
    return new Request(route.method, path, route.type, archive);
  }

  private void runPrerequisites(Route route) {
    Route first = routes.get(SAMPLES.getOrDefault(route.id, List.of("", "", "")).get(2));
    if (first != null) {
      runPrerequisites(first);
      var response = probe.send(probe.admin(), "192.0.2.8", request(first));
      assertEquals(2, response.statusCode() / 100, first.id + ": " + response.body());
    }
  }

  /** Returns what is wrong with the records of a route that writes. */
  private static List<String> faultsOfWrite(Route route, Credential credential, Effects effects) {
    List<String> faults = effects.faults();
    if (!effects.succeeded() && !MAY_FAIL.contains(route.id)) {
      faults.add("needs a sample that succeeds: " + effects.response().body());
    }
    if (effects.records().isEmpty()) {
      faults.add("has no record");
    }
    // These two authenticate by their body.
    if (!Set.of("signIn", "notifySource").contains(route.id)) {
      faults.addAll(wrongIdentities(credential, effects));
    }
    return faults;
  }

  private static List<String> wrongIdentities(Credential credential, Effects effects) {
    return effects.records().stream()
        .filter(record ->
            !record.path("who").asText().equals(credential.who())
                || !record.path("kind").asText().equals(credential.kind()))
        .map(record -> "has another identity in " + record)
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void everyWriteIsRecordedWithItsItems(SignIn signIn) throws IOException {
    Credential credential = credential(signIn);
    String origin = createNamespace();
    put(origin, ITEM, "a: 7");
    put(origin, "new.yml", "a: 7");
    variables.put("origin", origin);
    cleanup.add("/hosts/192.0.2.99/maintenance");
    List<String> faults = new ArrayList<>();
    Set<String> changing = new TreeSet<>();
    for (String id : new TreeSet<>(routes.keySet())) {
      Route route = routes.get(id);
      if (route.needsRecord()) {
        prepare("", "a: 2\nc: 2");
        runPrerequisites(route);
        Effects effects = probe.observe(credential, namespace, request(route));
        faultsOfWrite(route, credential, effects).forEach(fault -> faults.add(id + " " + fault));
        if (!effects.changed().isEmpty()) {
          changing.add(id);
          assertEquals(Set.of(), difference(effects.named(false), effects.changed()), id);
        }
      }
    }
    assertEquals("", String.join("\n", faults));
    String expected =
        """
        putConfig patchConfig deleteConfig putProperty putMetadata rollBackConfig rollBackChange \
        importConfigs copyConfigs promoteConfigs restoreNamespace createChangeRequest \
        advanceChangeRequest changeRollout dropRollout deleteNamespace\
        """;
    assertEquals(Set.of(), difference(Set.of(expected.split(" ", -1)), changing));
  }

  private static Set<String> difference(Set<String> all, Set<String> others) {
    Set<String> rest = new TreeSet<>(all);
    rest.removeAll(others);
    return rest;
  }

  @ParameterizedTest
  @EnumSource
  void everyOtherRouteRecordsWhatItReveals(SignIn signIn) throws IOException {
    Credential credential = credential(signIn);
    prepare("?secret=true", SECRET);
    probe.require("PUT", expand("/namespaces/{namespace}/rollouts/{item}?clients=a"), SECRET + "b");
    List<String> faults = new ArrayList<>();
    Set<String> revealing = new TreeSet<>();
    for (String id : new TreeSet<>(routes.keySet())) {
      Route route = routes.get(id);
      if (!route.needsRecord() && !Set.of("signOut", "openSession").contains(id)) {
        Effects effects = probe.observe(credential, namespace, request(route));
        effects.faults().forEach(fault -> faults.add(id + " " + fault));
        if (!effects.revealed().isEmpty()) {
          revealing.add(id);
          faults.addAll(wrongIdentities(credential, effects));
        }
      }
    }
    assertEquals("", String.join("\n", faults));
    String expected =
        "getConfig getProperty diffReleases diffConfig getEffective getRollout getConfigSnapshot"
            + " getStandbySnapshot pollConfigs";
    assertEquals(Set.of(), difference(Set.of(expected.split(" ", -1)), revealing));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          PUT | /ns/{namespace}/v1/kv/{item} | a: 3 | 1
          DELETE | /ns/{namespace}/v1/kv/web?recurse | '' | 2
          PUT | /ns/{namespace}/v1/txn | [{"KV":{"Verb":"set","Key":"a"}},{"KV":{"Verb":"delete-tree","Key":"web/o"}},{"KV":{"Verb":"get","Key":"{item}"}}] | 2
          POST | /nacos/v1/cs/configs?tenant={namespace}&group=DEFAULT_GROUP&dataId=a.txt&content=a | '' | 1
          DELETE | /nacos/v1/cs/configs?tenant={namespace}&group=web&dataId=other.yml | '' | 1
          """)
  void writesOfOtherProtocolsNameTheirItems(String method, String path, String body, int items)
      throws IOException {
    prepare("?secret=true", SECRET);
    var request = new Request(method, expand(path), "text/plain", expand(body));
    Effects effects = probe.observe(probe.admin(), namespace, request);
    assertEquals(items, effects.changed().size(), effects.response().body());
    assertEquals(effects.changed(), effects.named(false));
    assertEquals(effects.revealed(), effects.named(true));
  }

  /** This server has no TLS or identity provider, so these calls start behind authentication. */
  @ParameterizedTest
  @EnumSource(Identity.Kind.class)
  void everyKindOfIdentityIsRecorded(Identity.Kind kind) throws IOException {
    prepare("?secret=true", SECRET);
    var identity = new Identity(kind, "jane", List.of(Identity.ADMIN_ROLE));
    var caller = new Caller(identity, AuditProbe.newAddress(), "", "an-application", Map.of());
    var key = new ItemKey(namespace, ITEM);
    Duration timeout = Duration.ofSeconds(60);
    configs
        .release(new Call(policy, caller), key, 2, ReadOptions.LINEARIZABLE)
        .await()
        .atMost(timeout);
    publisher
        .delete(new Call(policy, caller), new DirectWrite(key, new Precondition.None()))
        .await()
        .atMost(timeout);
    assertEquals(
        List.of("config.delete", "secret.reveal"),
        actions("who=jane&subject=" + resource(namespace, ITEM)));
  }

  private List<String> actions(String query) throws IOException {
    return probe.records(query).stream().map(record -> record.path("action").asText()).toList();
  }

  /** Reads a secret three times from one address, and returns how many records that adds. */
  private int recordsOfReads(Credential credential, String from, String path, String... headers)
      throws IOException {
    int before = actions("from=" + from).size();
    var read = new Request("GET", expand(Http.API + "/namespaces/{namespace}" + path), "a/b", "");
    for (int i = 0; i < 3; i++) {
      assertEquals(200, probe.send(credential, from, read, headers).statusCode());
    }
    return actions("from=" + from).size() - before;
  }

  @ParameterizedTest
  @CsvSource({"/configs/{item}", "/effective/web"})
  void recordsEachRevealOfAPersonAndEachVersionOfAProgram(String path) throws IOException {
    prepare("?secret=true", SECRET);
    Credential token = probe.admin();
    String from = AuditProbe.newAddress();
    assertEquals(1, recordsOfReads(token, from, path));
    put(namespace, "unrelated.txt", "a");
    assertEquals(0, recordsOfReads(token, from, path));
    assertEquals(1, recordsOfReads(token, AuditProbe.newAddress(), path));
    put(namespace, ITEM, "a: rotated");
    assertEquals(1, recordsOfReads(token, from, path));
    assertEquals(1, recordsOfReads(token, from, "/configs/{item}?release=1"));
    assertEquals(1, recordsOfReads(token, from, "/configs/{item}?release=2"));
    assertEquals(0, recordsOfReads(token, from, "/configs/unrelated.txt"));

    assertEquals(3, recordsOfReads(token, from, path, "User-Agent", "muster-cli"));
    assertEquals(3, recordsOfReads(credential(SignIn.TOKEN_COOKIE), from, path));
  }

  @Test
  void recordsAnErrorThatMayQuoteASecret() throws IOException {
    prepare("?secret=true", SECRET);
    String path = expand(Http.API + "/namespaces/{namespace}/properties/{item}?key=missing");
    Effects effects = probe.observe(probe.admin(), namespace, new Request("GET", path, "a/b", ""));
    assertEquals(404, effects.response().statusCode());
    assertEquals(Set.of(resource(namespace, ITEM)), effects.named(true));
  }

  @Test
  void theChecksFailWithoutARecordOrItsItems() throws IOException {
    prepare("?secret=true", SECRET);
    Credential admin = probe.admin();
    for (String id : List.of("getEffective", "createChangeRequest")) {
      Effects effects = probe.observe(admin, namespace, request(routes.get(id)));
      assertEquals(List.of(), effects.faults());
      effects.records().forEach(record -> ((ObjectNode) record).remove("items"));
      assertEquals(1, effects.faults().size(), id);
    }
    Route unaudited = routes.get("registerInstance");
    Effects effects = probe.observe(admin, namespace, request(unaudited));
    assertEquals(List.of("has no record"), faultsOfWrite(unaudited, admin, effects));
    assertTrue(new Route("new", "POST", "/api/v1/namespaces/{namespace}/new", "").needsRecord());
  }
}
