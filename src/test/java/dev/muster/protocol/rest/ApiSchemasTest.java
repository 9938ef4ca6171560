package dev.muster.protocol.rest;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchema;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion.VersionFlag;
import com.networknt.schema.ValidationMessage;
import dev.muster.protocol.rest.coordination.CoordinationRequests;
import dev.muster.protocol.rest.session.SessionSecrets;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The schemas of the OpenAPI document, by themselves and against what is really sent. */
@QuarkusTest
class ApiSchemasTest extends WaitingRequests {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SCHEMAS = "#/components/schemas/";
  private static final Set<String> METHODS = Set.of("get", "put", "post", "delete", "patch");
  private static final Set<String> STREAMS =
      Set.of(
          "listConfigs",
          "getConfig",
          "listServices",
          "listInstances",
          "getLock",
          "getElection",
          "getSemaphore",
          "getGroup",
          "readNode",
          "streamLease",
          "streamSession");
  private static final String NS = "/api/v1/namespaces/{namespace}";
  private static final String SERVICE = NS + "/services/{service}";
  private static final String INSTANCE = SERVICE + "/instances/{id}";

  private JsonNode document;
  private JsonNode strict;

  @BeforeEach
  void read() throws IOException {
    document = JSON.readTree(given().get("/q/openapi?format=json").asByteArray());
    strict = document.deepCopy();
    for (JsonNode schema : strict.path("components").path("schemas")) {
      close(schema);
    }
  }

  /** What is sent without being told is a fault as well. */
  private static void close(JsonNode schema) {
    if (schema instanceof ObjectNode object
        && schema.path("properties").isObject()
        && !schema.has("additionalProperties")) {
      object.put("additionalProperties", false);
    }
    schema.forEach(ApiSchemasTest::close);
  }


  private void eachOperation(BiConsumer<String, JsonNode> look) {
    document
        .path("paths")
        .properties()
        .forEach(
            path ->
                path.getValue()
                    .properties()
                    .forEach(
                        method -> {
                          if (METHODS.contains(method.getKey())) {
                            look.accept(method.getKey() + " " + path.getKey(), method.getValue());
                          }
                        }));
  }

  @Test
  void everyGoodAnswerHasASchema() {
    Set<String> streaming = new TreeSet<>();
    eachOperation(
        (name, operation) -> {
          for (Map.Entry<String, JsonNode> answer : operation.path("responses").properties()) {
            if (!answer.getKey().startsWith("2")) {
              continue;
            }
            JsonNode content = answer.getValue().path("content");
            assertFalse(content.isEmpty(), name + " has no response content");
            for (Map.Entry<String, JsonNode> type : content.properties()) {
              JsonNode schema = type.getValue().path("schema");
              assertFalse(schema.isEmpty(), name + " has no schema for " + type.getKey());
              assertFalse(schema.path("$ref").asText().endsWith("/HttpResult"), name);
            }
            if (content.has("text/event-stream")) {
              streaming.add(operation.path("operationId").asText());
              JsonNode events = content.path("text/event-stream").path("schema");
              assertTrue(events.path("description").asText().startsWith("Events: `"), name);
            }
          }
        });
    assertEquals(new TreeSet<>(STREAMS), streaming);
  }

  @Test
  void schemasAreOfWhatIsSentAndReferredTo() {
    Set<String> published = new TreeSet<>();
    document.path("components").path("schemas").fieldNames().forEachRemaining(published::add);
    for (String internal :
        List.of(
            "HttpResult",
            "Buffer",
            "ByteBuf",
            "Bytes",
            "ConsumerRoutingContext",
            "JsonNode",
            "JsonNodeType",
            "RoutingContext",
            "Uni")) {
      assertFalse(published.contains(internal), internal + " is published");
    }
    Set<String> referred = new TreeSet<>();
    refer(document, referred);
    assertEquals(published, referred);
    assertEquals(
        List.of(),
        published.stream().filter(name -> name.matches(".*\\d")).toList(),
        "two records share a name");
  }

  private static void refer(JsonNode node, Set<String> referred) {
    String ref = node.path("$ref").asText();
    if (ref.startsWith(SCHEMAS)) {
      referred.add(ref.substring(SCHEMAS.length()));
    }
    node.forEach(child -> refer(child, referred));
  }

  @Test
  void requestBodiesSayWhatTheyMustHave() throws IOException {
    String instance = "{'address':'10.0.0.1','port':80,'checks':[%s]}";
    valid("InstanceBody", "{'address':'10.0.0.1'}");
    valid(
        "InstanceBody",
        instance.formatted("{'id':'web','type':'http','scheme':'https','tls':{'verify':false}}"));
    valid("InstanceBody", instance.formatted("{'id':'db','type':'tcp','port':5432}"));
    valid("InstanceBody", instance.formatted("{'id':'r','type':'grpc','port':'grpc'}"));
    invalid("InstanceBody", "{'port':80}");
    invalid("InstanceBody", "{'address':'10.0.0.1','port':0}");
    invalid("InstanceBody", "{'address':'10.0.0.1','ttlSeconds':1}");
    invalid("InstanceBody", "{'address':'10.0.0.1','weight':10001}");
    invalid("InstanceBody", "{'address':'10.0.0.1','ports':[{'name':'grpc'}]}");
    invalid("InstanceBody", instance.formatted("{'id':'web','type':'udp'}"));
    invalid("InstanceBody", instance.formatted("{'type':'tcp'}"));
    invalid("InstanceBody", instance.formatted("{'id':'db','type':'tcp','path':'/'}"));
    valid("Heartbeat", "{'status':'warn'}");
    invalid("Heartbeat", "{'status':'ok'}");
    invalid("Heartbeat", "{'output':'well'}");
    valid("HistoryBody", "{'days':null}");
    invalid("HistoryBody", "{'days':0}");
    valid("BulkBody", "{'renew':[{'service':'a','id':'b','status':'fail'}]}");
    invalid("BulkBody", "{'register':[{'service':'a','id':'b'}]}");
    invalid("ServiceBody", "{'protectionThreshold':0}");
    invalid("ServiceBody", "{'weights':[{'where':'a=b'}]}");
    invalid("SettingsBody", "{}");
    invalid("Maintenance", "{}");
  }

  private void valid(String schema, String json) throws IOException {
    JsonNode body = JSON.readTree(json.replace('\'', '"'));
    assertEquals(Set.of(), faults(JSON.createObjectNode().put("$ref", SCHEMAS + schema), body));
  }

  private void invalid(String schema, String json) throws IOException {
    JsonNode body = JSON.readTree(json.replace('\'', '"'));
    assertFalse(
        faults(JSON.createObjectNode().put("$ref", SCHEMAS + schema), body).isEmpty(), json);
  }

  private Set<ValidationMessage> faults(ObjectNode schema, JsonNode json) {
    ObjectNode whole = schema.deepCopy();
    whole.set("components", strict.path("components"));
    JsonSchema compiled = JsonSchemaFactory.getInstance(VersionFlag.V202012).getSchema(whole);
    return compiled.validate(json);
  }


  private static RequestSpecification json(String body) {
    return given().contentType("application/json").body(body);
  }

  /** Asserts that the response succeeded and matches the operation's schema. */
  private Response documented(String method, String path, Response answer) throws IOException {
    String type = answer.contentType().replaceAll(";.*", "");
    JsonNode described =
        strict
            .path("paths")
            .path(path)
            .path(method)
            .path("responses")
            .path(Integer.toString(answer.statusCode()))
            .path("content")
            .path(type)
            .path("schema");
    String name = method + " " + path + ": " + answer.statusCode() + " " + answer.asString();
    assertTrue(answer.statusCode() < 300 && described instanceof ObjectNode, name);
    assertEquals(
        Set.of(), faults((ObjectNode) described, JSON.readTree(answer.asByteArray())), name);
    return answer;
  }

  @Test
  void configurationsAreAnsweredAsDocumented() throws IOException {
    String ns = "/api/v1/namespaces/documented-configs";
    documented("put", NS, given().put(ns));
    documented("get", NS, given().get(ns));
    documented("get", "/api/v1/namespaces", given().get("/api/v1/namespaces"));
    documented("get", "/api/v1/namespaces", given().get("/api/v1/namespaces?counts=true"));
    documented(
        "put",
        NS + "/configs/{item}",
        given()
            .config(Http.AS_IS)
            .contentType("application/yaml")
            .body("a: 1".getBytes(UTF_8))
            .put(ns + "/configs/a.yaml"));
    documented("get", NS + "/configs", given().get(ns + "/configs?content=true"));
    documented("get", NS + "/metadata/{item}", given().get(ns + "/metadata/a.yaml"));
    documented("get", NS + "/properties/{item}", given().get(ns + "/properties/a.yaml?key=a"));
    documented("get", NS + "/history", given().get(ns + "/history"));
    documented(
        "get", "/api/v1/changes", given().get("/api/v1/changes?namespace=documented-configs"));
    documented("get", NS + "/history/{item}", given().get(ns + "/history/a.yaml"));
    documented("get", NS + "/diff/{item}", given().get(ns + "/diff/a.yaml?rows=true"));
    documented("get", NS + "/effective/{app}", given().get(ns + "/effective/a"));
    documented("get", NS + "/effective/{app}", given().get(ns + "/effective/a?as=flat"));
    documented("get", NS + "/applications", given().get(ns + "/applications"));
    documented("get", NS + "/keys", given().get(ns + "/keys?key=a"));
    documented("get", NS + "/keys", given().get(ns + "/keys?prefix=a"));
    given()
        .header("Muster-Client", "documented-listener")
        .header("If-None-Match", "\"1\"")
        .get(ns + "/configs/a.yaml");
    Response listeners =
        documented("get", NS + "/listeners/{item}", given().get(ns + "/listeners/a.yaml"));
    assertNotNull(listeners.path("subscribers[0].kind"));
    Response listened = documented("get", NS + "/listeners", given().get(ns + "/listeners"));
    assertNotNull(listened.path("items[0].name"));
    String clients = "/api/v1/clients";
    Response client =
        documented("get", clients, given().get(clients + "?search=documented-listener"));
    assertNotNull(client.path("clients[0].some[0].item"));
    documented(
        "post",
        NS + "/change-requests",
        json("{\"changes\":[{\"item\":\"a.yaml\",\"delete\":true}]}")
            .post(ns + "/change-requests"));
    documented("get", "/api/v1/change-requests", given().get("/api/v1/change-requests"));
    String rollout = ns + "/rollouts/a.yaml";
    documented("put", NS + "/rollouts/{item}", json("{\"a\":2}").put(rollout + "?percent=5"));
    documented("get", "/api/v1/rollouts", given().get("/api/v1/rollouts"));
    documented("delete", NS + "/rollouts/{item}", given().delete(rollout));
    documented("delete", NS + "/configs/{item}", given().delete(ns + "/configs/a.yaml"));
    documented("delete", NS, given().delete(ns + "?force=true"));
  }

  @Test
  void servicesAreAnsweredAsDocumented() throws IOException {
    String ns = "/api/v1/namespaces/documented-services";
    given().put(ns).then().statusCode(201);
    String service = ns + "/services/cart";
    String one = service + "/instances/cart-1";
    String body =
        "{\"address\":\"10.7.7.7\",\"port\":80,\"ports\":[{\"name\":\"grpc\",\"port\":81}],"
            + "\"zone\":\"a\",\"tags\":[\"v1\"],\"metadata\":{\"team\":\"shop\"},"
            + "\"ttlSeconds\":60,\"graceSeconds\":60}";
    documented("put", INSTANCE, json(body).put(one));
    documented(
        "put",
        INSTANCE + "/lease",
        json("{\"status\":\"warn\",\"output\":\"slow\"}").put(one + "/lease"));
    documented("get", INSTANCE, given().get(one));
    documented(
        "put",
        SERVICE,
        json("{\"owner\":\"o\",\"description\":\"d\",\"weights\":[{\"where\":\"v1\",\"weight\":2}]}")
            .put(service));
    documented("get", SERVICE, given().get(service));
    documented("get", SERVICE + "/instances", given().get(service + "/instances"));
    documented("get", SERVICE + "/instances", given().get(service + "/instances?form=compact"));
    documented("get", NS + "/services", given().get(ns + "/services"));
    documented("get", "/api/v1/services", given().get("/api/v1/services?search=cart"));
    documented(
        "get",
        "/api/v1/prometheus/sd",
        given().get("/api/v1/prometheus/sd?namespace=documented-services"));
    given()
        .header("Muster-Client", "documented")
        .header("If-None-Match", "\"0\"")
        .get(service + "/instances")
        .then()
        .statusCode(200);
    Response subscribers =
        documented("get", SERVICE + "/subscribers", given().get(service + "/subscribers"));
    assertNotNull(subscribers.path("subscribers[0].kind"));
    documented("put", INSTANCE + "/drain", given().put(one + "/drain"));
    documented("get", INSTANCE + "/drain", given().get(one + "/drain"));
    documented("delete", INSTANCE + "/drain", given().delete(one + "/drain"));
    String maintenance = "/api/v1/hosts/10.7.7.7/maintenance";
    documented(
        "put",
        "/api/v1/hosts/{address}/maintenance",
        json("{\"reason\":\"new disk\"}").put(maintenance));
    documented("get", INSTANCE, given().get(one));
    documented("get", SERVICE + "/instances", given().get(service + "/instances"));
    documented("get", "/api/v1/hosts", given().get("/api/v1/hosts"));
    documented("delete", "/api/v1/hosts/{address}/maintenance", given().delete(maintenance));
    documented("get", "/api/v1/zones", given().get("/api/v1/zones"));
    documented(
        "post",
        NS + "/instances",
        json("{\"renew\":[{\"service\":\"cart\",\"id\":\"cart-1\"},{\"id\":\"x\"}]}")
            .post(ns + "/instances"));
    documented("delete", INSTANCE, given().delete(one));
    documented("delete", SERVICE, given().delete(service));
  }

  @Test
  void sessionsAndNodesAreAnsweredAsDocumented() throws IOException {
    String sessions = "/api/v1/sessions";
    Response opened = documented("post", sessions, json("{\"ttlSeconds\":60}").post(sessions));
    String session = sessions + "/" + opened.path("id");
    String secret = opened.path("secret");
    String tree = "/api/v1/tree";
    documented(
        "put",
        tree + "/{path}",
        given()
            .header(SessionSecrets.HEADER, secret)
            .put(tree + "/documented/a?parents=true&session=" + opened.path("id")));
    documented("get", sessions, given().get(sessions));
    documented("get", sessions + "/{id}", given().get(session));
    documented(
        "put", sessions + "/{id}", given().header(SessionSecrets.HEADER, secret).put(session));
    documented("get", tree + "/{path}", given().get(tree + "/documented/a?stat=true"));
    documented("get", tree + "/{path}", given().get(tree + "/documented?children=true"));
    documented(
        "delete",
        sessions + "/{id}",
        given().header(SessionSecrets.HEADER, secret).delete(session));
    documented("delete", tree + "/{path}", given().delete(tree + "/documented"));
  }

  @Test
  void synchronizersAreAnsweredAsDocumented() throws IOException {
    String ns = "/api/v1/namespaces/documented-locks";
    given().put(ns).then().statusCode(201);
    CoordinationRequests.Client one = CoordinationRequests.Client.open();
    CoordinationRequests.Client two = CoordinationRequests.Client.open();
    synchronizer("locks/{lock}", "locks/{locks}/claims/{session}", ns + "/locks/", one, two, "{}");
    synchronizer(
        "semaphores/{semaphore}",
        "semaphores/{semaphore}/claims/{session}",
        ns + "/semaphores/",
        one,
        two,
        "{\"permits\":1}");
    synchronizer(
        "elections/{election}",
        "elections/{election}/candidates/{session}",
        ns + "/elections/",
        one,
        two,
        "{}");
    String candidate = ns + "/elections/x/candidates/" + one.id();
    one.with().put(candidate).then().statusCode(200);
    documented(
        "put",
        NS + "/elections/{election}/candidates/{session}/proclamation",
        one.with("{\"address\":\"a\",\"data\":[1]}").put(candidate + "/proclamation"));
    documented("get", NS + "/elections/{election}", given().get(ns + "/elections/x"));
    documented("get", "/api/v1/audit/acts", given().get("/api/v1/audit/acts?limit=1"));
    documented("get", "/api/v1/audit", given().get("/api/v1/audit?limit=9"));
    documented("get", "/api/v1/audit/check", given().get("/api/v1/audit/check"));
  }

  /** Runs a lock, semaphore or election named x through create, claim, wait, release and delete. */
  private void synchronizer(
      String path,
      String claim,
      String base,
      CoordinationRequests.Client one,
      CoordinationRequests.Client two,
      String settings)
      throws IOException {
    String x = base + "x";
    String claims = x + claim.substring(claim.indexOf('}') + 1).replace("{session}", "");
    documented("put", NS + "/" + path, json(settings).put(x));
    documented("put", NS + "/" + claim, one.with().put(claims + one.id()));
    documented("put", NS + "/" + claim, two.with().put(claims + two.id() + "?stay=true"));
    documented("get", NS + "/" + claim, given().get(claims + two.id()));
    documented("get", NS + "/" + path, given().get(x));
    String all = path.substring(0, path.indexOf('/'));
    documented("get", NS + "/" + all, given().get(base.substring(0, base.length() - 1)));
    documented("delete", NS + "/" + claim, given().delete(claims + one.id() + "?force=true"));
    two.with().delete(claims + two.id()).then().statusCode(200);
    documented("delete", NS + "/" + path, given().delete(x));
  }

  @Test
  void recipesAreAnsweredAsDocumented() throws IOException {
    String ns = "/api/v1/namespaces/documented-recipes";
    given().put(ns).then().statusCode(201);
    Response opened = given().post("/api/v1/sessions");
    String session = opened.path("id");
    String secret = opened.path("secret");
    String counter = NS + "/counters/{counter}";
    documented("put", counter, json("{\"value\":3}").put(ns + "/counters/c"));
    documented("post", counter, json("{\"add\":3}").post(ns + "/counters/c"));
    documented("get", counter, given().get(ns + "/counters/c"));
    documented("get", NS + "/counters", given().get(ns + "/counters"));
    documented("delete", counter, given().delete(ns + "/counters/c"));

    String queue = NS + "/queues/{queue}";
    String consumer = ns + "/queues/q/consumers/" + session;
    documented("post", queue + "/items", given().body("a").post(ns + "/queues/q/items"));
    given().body(new byte[] {(byte) 0xFF}).post(ns + "/queues/q/items").then().statusCode(201);
    Response taken =
        documented(
            "put",
            queue + "/consumers/{session}",
            given().header(SessionSecrets.HEADER, secret).put(consumer));
    documented("get", queue, given().get(ns + "/queues/q"));
    documented("get", NS + "/queues", given().get(ns + "/queues"));
    documented(
        "delete",
        queue + "/consumers/{session}",
        given()
            .header(SessionSecrets.HEADER, secret)
            .delete(consumer + "?token=" + taken.path("token")));
    documented(
        "put",
        queue + "/consumers/{session}",
        given().header(SessionSecrets.HEADER, secret).put(consumer));

    String group = NS + "/groups/{group}";
    String member = ns + "/groups/g/members/m";
    documented(
        "put",
        group + "/members/{id}",
        json("{\"session\":\"" + session + "\",\"data\":[1]}")
            .header(SessionSecrets.HEADER, secret)
            .put(member));
    documented("get", group + "/members/{id}", given().get(member));
    documented("get", group, given().get(ns + "/groups/g"));
    documented("get", NS + "/groups", given().get(ns + "/groups"));
    documented(
        "delete",
        group + "/members/{id}",
        given().header(SessionSecrets.HEADER, secret).delete(member));

    String barrier = NS + "/barriers/{barrier}";
    documented("put", barrier, given().put(ns + "/barriers/b"));
    documented("get", barrier, given().get(ns + "/barriers/b"));
    documented("get", NS + "/barriers", given().get(ns + "/barriers"));
    documented("delete", barrier, given().delete(ns + "/barriers/b"));

    String twice = NS + "/double-barriers/{barrier}";
    String entered = ns + "/double-barriers/d/members/" + session;
    for (int members : new int[] {2, 1}) {
      documented(
          "put",
          twice + "/members/{session}",
          json("{\"members\":" + members + "}").header(SessionSecrets.HEADER, secret).put(entered));
      documented("get", twice, given().get(ns + "/double-barriers/d"));
      documented("get", NS + "/double-barriers", given().get(ns + "/double-barriers"));
      documented(
          "delete",
          twice + "/members/{session}",
          given().header(SessionSecrets.HEADER, secret).delete(entered));
    }
  }

  @Test
  void theClusterIsAnsweredAsDocumented() throws IOException {
    String cluster = "/api/v1/cluster";
    documented("get", cluster, given().get(cluster));
    for (String part : List.of("/members", "/digest", "/settings")) {
      documented("get", cluster + part, given().get(cluster + part));
    }
    documented("get", cluster + "/nodes", given().get(cluster + "/nodes?digest=true"));
    documented("get", "/api/v1/ping", given().get("/api/v1/ping"));
  }
}
