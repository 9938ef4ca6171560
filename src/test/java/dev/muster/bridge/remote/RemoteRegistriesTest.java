package dev.muster.bridge.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.bridge.BridgeConnector;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.discovery.instance.Port;
import dev.muster.outbound.RecordingProxy;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteServer;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.vertx.core.json.Json;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks each client's contract against Muster's own adapter for that protocol. The tests in {@code
 * compatibility} use the real Consul and Eureka.
 */
@QuarkusTest
class RemoteRegistriesTest {
  /** Its main port is none of the ports that Eureka shows, and Consul rejects its metadata key. */
  private static final Instance NATIVE =
      new Instance(
          "127.0.0.2",
          8080,
          List.of(new Port("https", 8443, "https")),
          3,
          "eu-1",
          null,
          "1.2",
          new TreeSet<>(List.of("blue")),
          new TreeMap<>(Map.of("team.name", "a&b=c")));

  @Inject BridgeConnector connector;

  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
  }

  private RemoteRegistry open(BridgeSettings.Type type) {
    return open(
        type, "/ns/" + namespace + (type == BridgeSettings.Type.CONSUL ? "" : "/" + type.text()));
  }

  private RemoteRegistry open(BridgeSettings.Type type, String path) {
    return connector.registry(
        BridgeSettings.of(type, "http://127.0.0.1:" + RestAssured.port + path), "");
  }

  private static RemoteInstance copy(RemoteRegistry registry, String service, Health health) {
    Instance marked = new OriginMark("muster", "shop", "old", "b1", 1, "d1").addTo(NATIVE);
    return new RemoteInstance(
        registry.serviceName(service), registry.copyIds("a", marked).get(0), marked, health, "");
  }

  private static List<String> summary(List<RemoteInstance> instances) {
    return instances.stream()
        .map(each ->
            String.join(
                " ",
                each.service(),
                each.id(),
                OriginMark.endpoint(each.instance()),
                each.health().text(),
                String.valueOf(OriginMark.of(each.instance()))))
        .toList();
  }

  private void send(String method, String path, String body) {
    var response =
        Http.sendAsync(
                method,
                "/ns/" + namespace + path,
                body.replace('\'', '"'),
                "Content-Type",
                "application/json")
            .join();
    assertEquals(2, response.statusCode() / 100, response.body());
  }

  /** Registers an instance of "cart" at the address of {@link #NATIVE}. */
  private void register(BridgeSettings.Type type) {
    switch (type) {
      case CONSUL ->
          send(
              "PUT",
              "/v1/catalog/register",
              "{'Node':'n 1','Address':'127.0.0.2','NodeMeta':{'rack':'r'},'Service':{'ID':'a/1','Service':'cart',"
                  + "'Port':8080,'Tags':['b','a,c'],'Meta':{'zone':'z'},'Weights':{'Passing':4,'Warning':2}}}");
      case EUREKA ->
          send(
              "POST",
              "/eureka/apps/CART",
              "{'instance':{'instanceId':'a','app':'CART','hostName':'h','ipAddr':'127.0.0.2','port':8080,"
                  + "'securePort':{'$':8443,'@enabled':true},'vipAddress':'v','lastDirtyTimestamp':'7',"
                  + "'metadata':{'zone':'z','weight':'4'}}}");
      case NACOS ->
          send(
              "POST",
              "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.2&port=8080&weight=0.5&metadata=zone=z",
              "");
      default -> throw new IllegalArgumentException(type.text());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSUL", "EUREKA", "NACOS"})
  void listsAnOriginalAsTheAdapterStoresIt(BridgeSettings.Type type) {
    register(type);
    RemoteInstance listed = open(type).list().instances().get(0);
    var stored =
        RestAssured.get(
                Http.API + "/namespaces/{ns}/services/{service}/instances/{id}",
                namespace,
                listed.service(),
                listed.id())
            .then()
            .statusCode(200)
            .extract()
            .jsonPath();
    Instance instance = listed.instance();
    assertEquals(stored.getMap("metadata"), instance.metadata());
    assertEquals(
        List.of(
            stored.getString("address"),
            stored.getInt("port"),
            stored.getInt("weight"),
            stored.getString("zone")),
        List.of(
            instance.address(),
            instance.port(),
            instance.weight(),
            String.valueOf(instance.zone())));
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSUL", "EUREKA", "NACOS"})
  void listsUpdatesAndRemovesACopy(BridgeSettings.Type type) {
    RemoteRegistry registry = open(type);
    for (Health health : List.of(Health.PASSING, Health.CRITICAL, Health.PASSING)) {
      RemoteInstance copy = copy(registry, "SHOP@@my$20Cart", health);
      registry.put(copy);
      registry.renew(registry.list().instances().get(0));
      assertEquals(summary(List.of(copy)), summary(registry.list().instances()));
    }
    RemoteInstance listed = registry.list().instances().get(0);
    registry.remove(listed);
    registry.remove(listed);
    registry.renew(listed);
    assertEquals(List.of(), registry.list().instances());
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSUL", "EUREKA", "NACOS"})
  void leavesAnInstanceAloneThatRegisteredSinceTheListing(BridgeSettings.Type type) {
    RemoteRegistry registry = open(type);
    RemoteInstance copy = copy(registry, "cart", Health.CRITICAL);
    registry.put(copy);
    RemoteInstance listed = registry.list().instances().get(0);
    register(type);
    List<RemoteInstance> originals =
        registry.list().instances().stream()
            .filter(each -> OriginMark.of(each.instance()) == null)
            .toList();
    assertEquals(List.of(Health.PASSING), originals.stream().map(RemoteInstance::health).toList());
    registry.put(copy);
    registry.remove(listed);
    assertEquals(originals, registry.list().instances());
  }

  /** Opens Muster's Nacos API through a proxy that hides the other version. */
  private RemoteRegistry openNacos(RecordingProxy proxy) {
    var settings =
        BridgeSettings.of(BridgeSettings.Type.NACOS, proxy.url() + "/ns/" + namespace + "/nacos");
    return connector.registry(settings, "");
  }

  @Test
  void copiesInstancesWithNacos3() throws IOException {
    try (var proxy = new RecordingProxy("http://127.0.0.1:" + RestAssured.port, "/v1/")) {
      RemoteRegistry registry = openNacos(proxy);
      assertEquals(List.of(), registry.list().instances());
      for (Health health : List.of(Health.PASSING, Health.CRITICAL)) {
        RemoteInstance copy = copy(registry, "SHOP@@cart", health);
        registry.put(copy);
        registry.renew(registry.list().instances().get(0));
        assertEquals(summary(List.of(copy)), summary(registry.list().instances()));
      }
      registry.remove(registry.list().instances().get(0));
      register(BridgeSettings.Type.NACOS);
      assertEquals(open(BridgeSettings.Type.NACOS).list(), registry.list());
      // Only the first listing and the first write try v1, and no copy looks edited.
      assertEquals(
          2, proxy.requests.stream().filter(each -> each.matches(".*(/v1/|/batch).*")).count());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/", "/v3/"})
  void leavesANacosInstanceAloneThatInheritsTheEditOfACopy(String missing) throws IOException {
    try (var proxy = new RecordingProxy("http://127.0.0.1:" + RestAssured.port, missing)) {
      RemoteRegistry registry = openNacos(proxy);
      registry.list();
      registry.put(copy(registry, "cart", Health.PASSING));
      // The console saves all metadata that it shows.
      String instance = "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.2&port=8080";
      var shown = RestAssured.get("/ns/" + namespace + instance).jsonPath().getMap("metadata");
      send("PUT", instance + RemoteServer.encode("&weight=7&metadata=%s", Json.encode(shown)), "");
      register(BridgeSettings.Type.NACOS);
      RemoteInstance disguised = registry.list().instances().get(0);
      assertNotNull(OriginMark.of(disguised.instance()));

      registry.remove(disguised);
      Instance real = registry.list().instances().get(0).instance();
      assertNull(OriginMark.of(real));
      assertEquals(7, real.weight());
    }
  }

  /** The edit and the real instance both equal the copy in all that an operator can see. */
  @ParameterizedTest
  @CsvSource({"put, /v1/", "remove, /v1/", "put, /v3/", "remove, /v3/"})
  void leavesANacosInstanceAloneThatInheritsAnEditWithoutChanges(String write, String missing)
      throws IOException {
    try (var proxy = new RecordingProxy("http://127.0.0.1:" + RestAssured.port, missing)) {
      RemoteRegistry registry = openNacos(proxy);
      registry.list();
      registry.put(copy(registry, "cart", Health.PASSING));
      String instance = "/nacos/v1/ns/instance?serviceName=cart&ip=127.0.0.2&port=8080";
      var shown = RestAssured.get("/ns/" + namespace + instance).jsonPath().getMap("metadata");
      send("PUT", instance + RemoteServer.encode("&weight=3&metadata=%s", Json.encode(shown)), "");
      send("POST", instance, "");
      RemoteInstance disguised = registry.list().instances().get(0);
      assertNotNull(OriginMark.of(disguised.instance()));
      assertEquals("", disguised.handle(), "The listing cannot reveal this edit");

      if (write.equals("put")) {
        registry.put(copy(registry, "cart", Health.CRITICAL));
      } else {
        registry.remove(disguised);
      }
      List<RemoteInstance> listed = registry.list().instances();
      assertEquals(List.of(Health.PASSING), listed.stream().map(RemoteInstance::health).toList());
      assertNull(OriginMark.of(listed.get(0).instance()));
    }
  }

  @Test
  void detectsThatAListedEurekaInstanceIsGone() {
    RemoteRegistry registry = open(BridgeSettings.Type.EUREKA);
    register(BridgeSettings.Type.EUREKA);
    RemoteInstance listed = registry.list().instances().get(0);
    assertFalse(registry.isGone(listed));
    send("DELETE", "/eureka/apps/CART/a", "");
    assertTrue(registry.isGone(listed));
    registry.put(copy(registry, "cart", Health.PASSING));
    assertTrue(registry.isGone(listed));
  }

  private static RemoteInstance copyOf(Instance original) {
    Instance marked = new OriginMark("muster", "shop", "old", "b1", 1, "d1").addTo(original);
    return new RemoteInstance("cart", "a", marked, Health.PASSING, "");
  }

  @Test
  void recognizesAConsulCopyWithoutAPort() {
    RemoteRegistry registry = open(BridgeSettings.Type.CONSUL);
    RemoteInstance copy = copyOf(Instance.of("127.0.0.2", 0));
    registry.put(copy);
    assertEquals(summary(List.of(copy)), summary(registry.list().instances()));
  }

  @Test
  void rejectsAConsulCopyThatWouldBeListedAsAnOriginal() {
    RemoteRegistry registry = open(BridgeSettings.Type.CONSUL);
    RemoteInstance copy = copyOf(NATIVE.withMetadata("consul.no-port", "true"));
    assertThrows(RemoteRegistry.RejectedCopyException.class, () -> registry.put(copy));
    assertEquals(List.of(), registry.list().instances());
  }

  @ParameterizedTest
  @ValueSource(strings = {"consul", "0$$$2fx", "0$$.."})
  void rejectsAConsulCopyOfAReservedOrUnreadableService(String service) {
    RemoteRegistry registry = open(BridgeSettings.Type.CONSUL);
    assertThrows(
        RemoteRegistry.RejectedCopyException.class,
        () -> registry.put(copy(registry, service, Health.PASSING)));
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSUL", "EUREKA", "NACOS"})
  void aWrongUrlIsNotAnEmptyRegistry(BridgeSettings.Type type) {
    assertThrows(RemoteException.class, () -> open(type, Http.API + "/other").list());
  }
}
