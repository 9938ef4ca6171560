package dev.muster.kubernetes;

import static dev.muster.kubernetes.Shop.CORE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests bridges against a real API server and controller manager, with the chart's permissions.
 * {@code KubernetesRolloutIT} in {@code compatibility/eureka} checks how fast pods leave traffic.
 */
@Tag("release")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesBridgeIT {
  private static final Duration WITHIN = Duration.ofSeconds(90);
  private static final MusterClient CLIENT = new MusterClient(WITHIN);
  private static final String NAMESPACE = "/api/v1/namespaces/default";
  private static final String BRIDGE = NAMESPACE + "/bridges/k8s";
  private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices";
  private static final String IMPORT = "bridge.namespaces[0].name=shop";
  private static final String CHECKSUM = "/metadata/annotations/muster.dev~1checksum";

  @TempDir static Path home;
  private static Shop shop;
  private static ApiServer api;
  private static TcpRelay relay;
  private static Path tokenFile;
  private static MusterProcess muster;

  @BeforeAll
  static void start() throws Exception {
    shop = new Shop(home, Path.of(Program.CHART));
    api = shop.apiServer();
    relay = new TcpRelay(api.uri().getPort());
    tokenFile = home.resolve("token");
    muster =
        new MusterProcess(
                "n1", home.resolve("data"), Path.of("target", "cluster-logs", "KubernetesBridgeIT"))
            .set("muster.outbound.allow", "127.0.0.1/32")
            .set("muster.secrets.keys", "test:" + Base64.getEncoder().encodeToString(new byte[32]))
            .set("muster.kubernetes.api-server", "https://127.0.0.1:" + relay.port())
            .set("muster.kubernetes.ca-file", api.caFile().toString())
            .set("muster.kubernetes.token-file", tokenFile.toString())
            .start();
    shop.start();
    Files.writeString(tokenFile, shop.token(""));
    muster.awaitReady();
    CLIENT.putJson(muster.uri(), NAMESPACE, Map.of()).expect(200, 201);
    await(
        () -> get("/api/v1/cluster/settings"),
        settings -> settings.toString().matches("(?i).*kubernetes.bridge.*"));
  }

  @AfterEach
  void deleteBridge() throws IOException {
    CLIENT.delete(muster.uri(), BRIDGE).expect(200, 202, 404);
    await(() -> CLIENT.get(muster.uri(), BRIDGE).status(), status -> status == 404);
  }

  @AfterAll
  static void stop() throws IOException {
    muster.close();
    relay.close();
    shop.close();
  }

  @Test
  void importsTheEndpointsOfSelectedServices() throws Exception {
    shop.createService("cart");
    shop.createService("other");
    shop.createPod("other", "other-1", "10.244.1.9");
    shop.createPod("cart", "cart-1", "10.244.1.1");
    shop.createPod("cart", "cart-2", "10.244.1.2");
    await(() -> api.get(SLICES).toString(), slices -> slices.contains("other-1"));
    Map<String, Object> settings = shop.bridgeSettings();
    settings.put("labelSelector", "app=cart");
    CLIENT.putJson(muster.uri(), BRIDGE, settings).expect(201);
    awaitTraffic("cart", "cart-1", "cart-2");
    assertEquals(List.of(), ids("other", ""));

    JsonNode instance = get(NAMESPACE + "/services/cart/instances/cart-1");
    assertEquals("10.244.1.1", instance.path("address").asText());
    assertEquals("eu-1a", instance.path("zone").asText());
    Map<String, Integer> ports =
        instance
            .path("ports")
            .valueStream()
            .collect(
                Collectors.toMap(
                    port -> port.path("name").asText(), port -> port.path("port").asInt()));
    assertEquals(Map.of("http", 8080, "grpc", 9090), ports);

    api.setPodStatus("shop", "cart-2", "10.244.1.2", false);
    awaitTraffic("cart", "cart-1");
    assertEquals(List.of("cart-1", "cart-2"), ids("cart", ""));
    api.setPodStatus("shop", "cart-2", "10.244.1.2", true);
    awaitTraffic("cart", "cart-1", "cart-2");

    register("cart", "self", "10.244.1.1");
    await(() -> ids("cart", ""), List.of("cart-2", "self")::equals);
    CLIENT.delete(muster.uri(), NAMESPACE + "/services/cart/instances/self").expect(200, 204);
    awaitTraffic("cart", "cart-1", "cart-2");

    api.send("DELETE", CORE + "services/cart", "");
    // The garbage collector, which would delete the Service's slices, does not run.
    api.send("DELETE", SLICES + "?labelSelector=app%3Dcart", "");
    await(() -> ids("cart", ""), List::isEmpty);
  }

  /**
   * The controller orders a slice's ports by a hash, so some of these Services list them reversed.
   */
  @Test
  void readsServicesOnceTheRoleOfTheLastReleaseIsExtended() throws Exception {
    for (int i = 0; i < 8; i++) {
      api.send(
          "POST",
          CORE + "services",
          """
          metadata: {name: rpc-%d, labels: {team: rpc}}
          spec: {selector: {app: rpc}, ports: [{name: grpc, port: 900%1$d}, {name: metrics, port: 9090}]}
          """
              .formatted(i));
    }
    api.send(
        "POST",
        CORE + "services",
        """
        metadata: {name: db, labels: {team: rpc}}
        spec: {type: ExternalName, externalName: db.example., ports: [{port: 5432}]}
        """);
    shop.createPod("rpc", "rpc-1", "10.244.3.1");
    api.send("PATCH", CORE + "pods/rpc-1", "{\"metadata\": {\"labels\": {\"version\": \"2\"}}}");
    String role = "/apis/rbac.authorization.k8s.io/v1/namespaces/shop/roles/muster.muster.bridge";
    String rules = "{\"rules\": %s}".formatted(api.get(role).path("rules"));
    api.send("PATCH", role, rules.replace(",\"services\"", ""));
    try {
      putBridge(Map.of("labelSelector", "team=rpc"));
      JsonNode status =
          await(KubernetesBridgeIT::status, each -> each.path("imported").asInt() == 8);
      assertEquals("incomplete", status.path("state").asText());
      assertTrue(problems().contains("list and watch services"), status::toString);
    } finally {
      api.send("DELETE", role, ""); // Helm does not take back the fields that others have set.
      shop.grant(IMPORT);
    }
    awaitState("synced");

    boolean isReversed = false;
    for (int i = 0; i < 8; i++) {
      JsonNode instance = get(NAMESPACE + "/services/rpc-" + i + "/instances/rpc-1");
      assertEquals(9000 + i, instance.path("port").asInt());
      assertEquals("2", instance.path("version").asText());
      assertEquals("2", instance.at("/metadata/version").asText());
      assertEquals("rpc", instance.at("/metadata/team").asText());
      JsonNode slice = api.get(SLICES + "?labelSelector=kubernetes.io/service-name%3Drpc-" + i);
      isReversed |= slice.at("/items/0/ports/0/name").asText().equals("metrics");
    }
    assertTrue(isReversed, "the slices alone would have sufficed");
    assertEquals(5432, get(NAMESPACE + "/services/db/instances/db.example").path("port").asInt());
  }

  @Test
  void unreadyOrTerminatingPodLeavesTrafficHoweverItRegistered() throws Exception {
    String address = "10.244.2.1";
    List<String> services = List.of("by-rest", "by-eureka", "by-consul", "by-nacos");
    shop.createService("pay");
    shop.createPod("pay", "pay-1", address);
    shop.createPod("pay", "pay-2", "10.244.2.2");
    putBridge(Map.of("labelSelector", "app=pay"));
    awaitTraffic("pay", "pay-1", "pay-2");
    register("by-rest", "neighbour", "10.244.2.2");
    registerByEveryProtocol(address);
    awaitPass("pay", "pay-2", "10.244.2.2");
    assertEquals(5, inTraffic(services).size());

    api.setPodStatus("shop", "pay-1", address, false);
    await(() -> inTraffic(services), List.of("neighbour")::equals);
    JsonNode listed =
        CLIENT
            .get(muster.uri(), "/eureka/apps/BY-EUREKA/self", "Accept", "application/json")
            .json();
    assertEquals("STARTING", listed.at("/instance/status").asText());
    api.setPodStatus("shop", "pay-1", address, true);
    await(() -> inTraffic(services), ids -> ids.size() == 5);

    api.send("DELETE", CORE + "pods/pay-1", "");
    awaitTraffic("pay", "pay-2");
    await(() -> inTraffic(services), List.of("neighbour")::equals);
    CLIENT
        .put(muster.uri(), NAMESPACE + "/services/by-rest/instances/self/lease", "")
        .expect(200, 404);
    registerByEveryProtocol(address);
    assertEquals(List.of("neighbour"), inTraffic(services));

    api.send("DELETE", CORE + "pods/pay-1?gracePeriodSeconds=0", "");
    await(() -> ids("by-rest", ""), List.of("neighbour")::equals);
    registerByEveryProtocol(address);
    await(() -> inTraffic(services), List.of("neighbour")::equals);

    shop.createPod("pay", "pay-3", address);
    awaitTraffic("pay", "pay-2", "pay-3");
    register("reused", "new", address);
    awaitPass("pay", "pay-2", "10.244.2.2");
    assertEquals(List.of("new"), ids("reused", "?health=passing"));
    assertEquals(List.of("neighbour"), inTraffic(services));
  }

  @Test
  void fillsConfigMapsAndSecrets() throws Exception {
    shop.grant(IMPORT + ",bridge.namespaces[0].configMaps=true,bridge.namespaces[0].secrets=true");
    publish("cart.properties", "pool=1\nregion=none");
    publish("cart-eu.properties", "region=eu");
    publish("vault.properties", "user=app");
    publish("vault-prod.properties?secret=true", "password=hunter2");
    String page = Files.readString(Path.of("docs/guides/kubernetes-bridge.md"));
    int start = page.indexOf("apiVersion: v1\nkind: ConfigMap");
    api.send("POST", CORE + "configmaps", page.substring(start, page.indexOf("```", start)));
    createObject("configmaps", "plain", "cart", "");
    createObject("configmaps", "json", "cart", "muster.dev/key: a.json");
    createObject("configmaps", "env", "cart", "muster.dev/key: a.env");
    createObject("configmaps", "vault", "vault", "muster.dev/profiles: prod");
    JsonNode secret = createObject("secrets", "vault", "vault", "muster.dev/profiles: prod");
    JsonNode unlabelled = api.send("POST", CORE + "configmaps", "metadata: {name: unlabelled}");

    putBridge(Map.of("labelSelector", "app=none", "configMaps", true));
    awaitValue("configmaps/cart", "application.yaml", "region: \"?eu");
    awaitValue("configmaps/json", "a.json", "\"region\" ?: ?\"none\"");
    awaitValue("configmaps/env", "a.env", "REGION=.?none");
    assertFalse(
        awaitValue("configmaps/vault", "application.properties", "user=app")
            .toString()
            .contains("hunter2"));
    JsonNode status =
        await(
            KubernetesBridgeIT::status, each -> each.path("problems").toString().contains("vault"));
    assertFalse(status.toString().contains("hunter2"));
    assertEquals(secret, api.get(CORE + "secrets/vault"));

    JsonNode before = awaitValue("configmaps/plain", "application.properties", "pool=1");
    publish("cart.properties", "pool=2");
    JsonNode after = awaitValue("configmaps/plain", "application.properties", "pool=2");
    assertNotEquals(before.at(CHECKSUM), after.at(CHECKSUM));
    assertEquals("kept", after.at("/data/own").asText());
    assertEquals(2, after.path("data").size());
    api.send(
        "PATCH", CORE + "configmaps/plain", "{\"data\": {\"application.properties\": \"edited\"}}");
    assertEquals(
        after.at(CHECKSUM),
        awaitValue("configmaps/plain", "application.properties", "pool=2").at(CHECKSUM));

    putBridge(Map.of("labelSelector", "app=none", "configMaps", true, "secrets", true));
    awaitValue("secrets/vault", "application.properties", "password=hunter2");
    assertFalse(api.get(CORE + "configmaps").toString().contains("hunter2"));
    assertEquals(unlabelled, api.get(CORE + "configmaps/unlabelled"));
  }

  @Test
  void reportsEachObjectThatItMustNotOrCannotFill() throws Exception {
    shop.grant(IMPORT + ",bridge.namespaces[0].configMaps=true");
    String admission = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
    api.send(
        "POST",
        admission + "ies",
        """
        metadata: {name: frozen}
        spec:
          matchConstraints:
            resourceRules:
              - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps], resourceNames: [a-frozen]}
          validations: [{expression: "false", reason: Forbidden}]
        """);
    api.send(
        "POST",
        admission + "ybindings",
        "metadata: {name: frozen}\nspec: {policyName: frozen, validationActions: [Deny]}");
    publish("application.yaml", "shared: true");
    publish(
        "till.yaml",
        "lanes: 1\n---\nspring.config.activate.on-cloud-platform: kubernetes\nlanes: 2");
    publish("gate.yaml", "open: true");
    createObject("configmaps", "a-frozen", "till", "");
    createObject("configmaps", "foreign", "gate", "");
    createObject("configmaps", "misspelt", "tilll", "");
    JsonNode taken =
        createObject(
            "configmaps",
            "taken",
            "till",
            "muster.dev/bridge: default/k8s, muster.dev/cluster: other");
    createObject("configmaps", "till", "till", "");
    await(
        () -> api.tryPatch(CORE + "configmaps/a-frozen?dryRun=All", "{\"data\": {\"a\": \"b\"}}"),
        accepted -> !accepted);

    putBridge(
        Map.of("labelSelector", "app=none", "configMaps", true, "applications", List.of("til*")));
    awaitValue("configmaps/till", "application.properties", "lanes=2");
    for (String expected :
        List.of(
            "a-frozen: Kubernetes forbids",
            "foreign: The bridge's 'applications'",
            "misspelt: Muster knows no application tilll",
            "taken: The bridge default/k8s of another")) {
      await(KubernetesBridgeIT::problems, all -> all.contains(expected));
    }
    assertEquals(taken, api.get(CORE + "configmaps/taken"));
    assertEquals(1, api.get(CORE + "configmaps/foreign").path("data").size());
    assertTrue(get("/api/v1/audit?action=bridge.fill").toString().contains("shop/till"));

    api.send(
        "PATCH",
        CORE + "configmaps/taken",
        "{\"metadata\": {\"annotations\": {\"muster.dev/bridge\": null}}}");
    awaitValue("configmaps/taken", "application.properties", "lanes=2");
    for (String name : List.of("a-frozen", "foreign", "misspelt", "taken", "till")) {
      api.send("DELETE", CORE + "configmaps/" + name, "");
    }
    CLIENT
        .delete(muster.uri(), NAMESPACE + "/configs/application.yaml?allow=drop")
        .expect(200, 204);
  }

  @Test
  void reportsAMissingPermissionUntilItIsGranted() throws Exception {
    shop.grant(IMPORT);
    putBridge(Map.of("labelSelector", "app=none", "secrets", true));
    String error = awaitState("failing").path("error").asText();
    assertTrue(error.matches("(?is)(?=.*secrets).*(403|forbidden).*"), error);
    shop.grant(IMPORT + ",bridge.namespaces[0].secrets=true");
    awaitState("synced");
  }

  /**
   * While the bridge cannot reach the API server, a pod that has registered itself is deleted,
   * another pod is created, and the token rotates. This test is last, because it changes the
   * server's options.
   */
  @Order(Integer.MAX_VALUE)
  @Test
  void catchesUpAfterARestartAndAnExpiredWatch() throws Exception {
    String anchor = "/api/v1/namespaces/muster/secrets";
    api.send("POST", anchor, "metadata: {name: anchor}");
    Files.writeString(
        tokenFile, shop.token("--bound-object-kind=Secret --bound-object-name=anchor"));
    shop.createService("mail");
    shop.createPod("mail", "mail-1", "10.244.4.1");
    putBridge(Map.of("labelSelector", "app in (mail,job)"));
    awaitTraffic("mail", "mail-1");
    shop.createService("job");
    shop.createPod("job", "job-1", "10.244.4.9");
    awaitTraffic("job", "job-1");
    register("job", "self", "10.244.4.9");
    awaitPass("mail", "mail-1", "10.244.4.1");

    relay.refuse(true);
    try {
      api.send("DELETE", anchor + "/anchor", "");
      Files.writeString(tokenFile, shop.token(""));
      api.restart("--watch-cache=false --etcd-compaction-interval=2s");
      assertFalse(awaitState("failing").path("error").asText().isEmpty());
      await(
          () -> get(NAMESPACE + "/services/mail/instances/mail-1"), pod -> pod.has("unreachable"));
      assertFalse(status().has("retainedUntilMillis"));
      assertEquals(List.of("mail-1"), ids("mail", "?health=passing"));
      api.send("DELETE", CORE + "pods/job-1?gracePeriodSeconds=0", "");
      shop.createPod("mail", "mail-2", "10.244.4.2");
    } finally {
      relay.refuse(false);
    }
    awaitTraffic("mail", "mail-1", "mail-2");
    awaitTraffic("job");
    awaitState("synced");

    // The server now forgets its history at once, so it responds to the next watch with 410 Gone.
    String lists = "apiserver_request_total.*resource=.pods.,scope=.namespace.*verb=.LIST";
    long listed = api.count(lists);
    Await.that("the bridge lists again")
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> api.count(lists) > listed);
    api.send("DELETE", CORE + "pods/mail-1", "");
    awaitTraffic("mail", "mail-2");
    awaitState("synced");
  }

  @Test
  void idleBridgeOfTenThousandEndpointsWritesNothing() throws Exception {
    for (int slice = 0; slice < 10; slice++) {
      String endpoint = "{addresses: [10.%d.%%d.%%d]}".formatted(100 + slice);
      api.send(
          "POST",
          SLICES,
          """
          metadata: {name: big-%d, labels: {app: big, kubernetes.io/service-name: big-%1$d}}
          addressType: IPv4
          ports: [{name: http, port: 8080}]
          endpoints: %s
          """
              .formatted(
                  slice,
                  IntStream.range(0, 1_000)
                      .mapToObj(i -> endpoint.formatted(i / 250, i % 250 + 1))
                      .toList()));
    }
    putBridge(Map.of("labelSelector", "app=big"));
    await(KubernetesBridgeIT::status, status -> status.path("imported").asInt() == 10_000);
    // The services' histories follow the import, in a batch a second.
    AtomicLong lastApplied = new AtomicLong();
    Await.that("the histories are written")
        .during(Duration.ofSeconds(6))
        .atMost(WITHIN)
        .until(() -> lastApplied.getAndSet(applied()) == lastApplied.get());

    // Events that change no instance must not cause a write. The leader may commit one clock entry.
    long applied = applied();
    AtomicInteger events = new AtomicInteger();
    Await.that("the log does not grow")
        .during(Duration.ofSeconds(5))
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          api.send(
              "PATCH",
              SLICES + "/big-0",
              "{\"metadata\": {\"annotations\": {\"n\": \"%d\"}}}"
                  .formatted(events.incrementAndGet()));
          return applied() <= applied + 1;
        });
    assertEquals("synced", status().path("state").asText());

    api.send("DELETE", SLICES + "/big-9", "");
    await(KubernetesBridgeIT::status, status -> status.path("imported").asInt() == 9_000);
    assertTrue(applied() > applied);
    api.send("DELETE", SLICES + "?labelSelector=app%3Dbig", "");
  }

  /** Stores a bridge that uses the pod's service account. */
  private static void putBridge(Map<String, Object> options) throws IOException {
    Map<String, Object> settings = new HashMap<>(options);
    settings.putAll(Map.of("type", "kubernetes", "remoteNamespace", "shop"));
    CLIENT.putJson(muster.uri(), BRIDGE, settings).expect(200, 201);
  }

  private static void register(String service, String id, String address) throws IOException {
    CLIENT
        .putJson(
            muster.uri(),
            NAMESPACE + "/services/" + service + "/instances/" + id,
            Map.of("address", address, "port", 8080, "ttlSeconds", 3_600))
        .expect(200, 201);
  }

  /** No lease of these registrations ends during the tests. */
  private static void registerByEveryProtocol(String address) throws IOException {
    register("by-rest", "self", address);

    CLIENT
        .send(
            muster.uri(),
            "POST",
            "/eureka/apps/BY-EUREKA",
            """
            {"instance": {"instanceId": "self", "app": "BY-EUREKA", "hostName": "pay-1", "ipAddr": "%s",
             "status": "UP", "port": {"$": 8080, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"},
             "leaseInfo": {"durationInSecs": 3600}}}
            """
                .formatted(address),
            "Content-Type",
            "application/json")
        .expect(204);
    CLIENT
        .putJson(
            muster.uri(),
            "/v1/agent/service/register",
            Map.of(
                "Name",
                "by-consul",
                "Address",
                address,
                "Port",
                8080,
                "Check",
                Map.of("TTL", "1h", "Status", "passing")))
        .expect(200);
    CLIENT
        .send(
            muster.uri(),
            "POST",
            "/nacos/v1/ns/instance?serviceName=by-nacos&port=8080&ip="
                + address
                + "&metadata=%7B%22preserved.heart.beat.timeout%22:%223600000%22%7D",
            null)
        .expect(200);
  }

  private static void publish(String item, String content) throws IOException {
    CLIENT.put(muster.uri(), NAMESPACE + "/configs/" + item, content).expect(200, 201);
  }

  /** Creates a ConfigMap or Secret for an application, with a key of its own. */
  private static JsonNode createObject(
      String resource, String name, String application, String annotation) throws Exception {
    return api.send(
        "POST",
        CORE + resource,
        "metadata: {name: %s, labels: {muster.dev/application: %s}, annotations: {%s}}\ndata: {own: kept}"
            .formatted(name, application, annotation));
  }

  /** Waits until the key's value contains the pattern, and returns the object. */
  private static JsonNode awaitValue(String object, String key, String pattern) {
    return await(
        () -> api.get(CORE + object),
        json -> {
          String stored = json.path("data").path(key).asText();
          String value =
              object.startsWith("secrets")
                  ? new String(Base64.getDecoder().decode(stored), UTF_8)
                  : stored;
          return value.matches("(?s).*" + pattern + ".*");
        });
  }

  /** Toggles a pod's readiness, to wait until the bridge has seen everything that came before. */
  private static void awaitPass(String service, String pod, String address) throws Exception {
    for (boolean isReady : List.of(false, true)) {
      api.setPodStatus("shop", pod, address, isReady);
      await(() -> ids(service, "?health=passing").contains(pod), listed -> listed == isReady);
    }
  }

  private static void awaitTraffic(String service, String... ids) {
    await(() -> ids(service, "?health=passing"), List.of(ids)::equals);
  }

  private static List<String> inTraffic(List<String> services) throws IOException {
    List<String> ids = new ArrayList<>();
    for (String service : services) {
      ids.addAll(ids(service, "?health=passing"));
    }
    return ids;
  }

  private static List<String> ids(String service, String query) throws IOException {
    return CLIENT
        .get(muster.uri(), NAMESPACE + "/services/" + service + "/instances" + query)
        .expect(200, 404)
        .json()
        .path("instances")
        .valueStream()
        .map(instance -> instance.path("id").asText())
        .sorted()
        .toList();
  }

  private static JsonNode awaitState(String state) {
    return await(KubernetesBridgeIT::status, status -> status.path("state").asText().equals(state));
  }

  private static JsonNode status() throws IOException {
    return get(BRIDGE).path("status");
  }

  private static String problems() throws IOException {
    return status()
        .path("problems")
        .valueStream()
        .map(each -> each.path("id").asText() + ": " + each.path("detail").asText())
        .collect(Collectors.joining("\n"));
  }

  private static long applied() throws IOException {
    return get("/q/health/ready").findValue("applied").asLong();
  }

  private static JsonNode get(String path) throws IOException {
    return CLIENT.get(muster.uri(), path).expect(200).json();
  }

  /** Waits for a matching value and returns it. A timeout quotes the last value and the bridge. */
  private static <T> T await(Callable<T> source, Predicate<T> matches) {
    AtomicReference<T> last = new AtomicReference<>();
    Await.until(
        WITHIN,
        () -> "another value than " + last + ". The bridge: " + describeBridge(),
        () -> {
          last.set(source.call());
          return matches.test(last.get());
        });
    return last.get();
  }

  private static String describeBridge() {
    try {
      return CLIENT.get(muster.uri(), BRIDGE).json().path("status").toString();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
