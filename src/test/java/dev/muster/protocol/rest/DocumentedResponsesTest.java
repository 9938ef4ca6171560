package dev.muster.protocol.rest;

import static dev.muster.protocol.rest.StrictApiDocument.JSON;
import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.protocol.rest.coordination.CoordinationRequests;
import dev.muster.protocol.rest.session.SessionSecrets;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Validates real responses against the OpenAPI document. */
@QuarkusTest
class DocumentedResponsesTest extends LongPollTestBase {
  private static final String NS = "/api/v1/namespaces/{namespace}";
  private static final String SERVICE = NS + "/services/{service}";
  private static final String INSTANCE = SERVICE + "/instances/{id}";

  private StrictApiDocument strict;

  @BeforeEach
  void fetchDocument() throws IOException {
    strict = StrictApiDocument.of(StrictApiDocument.fetch());
  }

  private static RequestSpecification json(String body) {
    return given().contentType("application/json").body(body);
  }

  /** Asserts that the response succeeded and matches the operation's schema. */
  private Response assertDocumented(String method, String path, Response response)
      throws IOException {
    String type = response.contentType().replaceAll(";.*", "");
    JsonNode described =
        strict
            .root()
            .path("paths")
            .path(path)
            .path(method)
            .path("responses")
            .path(Integer.toString(response.statusCode()))
            .path("content")
            .path(type)
            .path("schema");
    String name = method + " " + path + ": " + response.statusCode() + " " + response.asString();
    assertTrue(response.statusCode() < 300 && described instanceof ObjectNode, name);
    assertEquals(
        Set.of(),
        strict.validate((ObjectNode) described, JSON.readTree(response.asByteArray())),
        name);
    return response;
  }

  @Test
  void configurationsMatchDocumentedResponses() throws IOException {
    String ns = "/api/v1/namespaces/documented-configs";
    assertDocumented("put", NS, given().put(ns));
    assertDocumented("get", NS, given().get(ns));
    assertDocumented("get", "/api/v1/namespaces", given().get("/api/v1/namespaces"));
    assertDocumented("get", "/api/v1/namespaces", given().get("/api/v1/namespaces?counts=true"));
    assertDocumented(
        "put",
        NS + "/configs/{item}",
        given()
            .config(Http.EXACT_CONTENT_TYPE)
            .contentType("application/yaml")
            .body("a: 1".getBytes(UTF_8))
            .put(ns + "/configs/a.yaml"));
    assertDocumented("get", NS + "/configs", given().get(ns + "/configs?content=true"));
    assertDocumented("get", NS + "/metadata/{item}", given().get(ns + "/metadata/a.yaml"));
    assertDocumented(
        "get", NS + "/properties/{item}", given().get(ns + "/properties/a.yaml?key=a"));
    assertDocumented("get", NS + "/history", given().get(ns + "/history"));
    assertDocumented(
        "get", "/api/v1/changes", given().get("/api/v1/changes?namespace=documented-configs"));
    assertDocumented("get", NS + "/history/{item}", given().get(ns + "/history/a.yaml"));
    assertDocumented("get", NS + "/diff/{item}", given().get(ns + "/diff/a.yaml?rows=true"));
    assertDocumented("get", NS + "/effective/{app}", given().get(ns + "/effective/a"));
    assertDocumented("get", NS + "/effective/{app}", given().get(ns + "/effective/a?as=flat"));
    assertDocumented("get", NS + "/applications", given().get(ns + "/applications"));
    assertDocumented("post", NS + "/restarts/pause", given().post(ns + "/restarts/pause"));
    assertDocumented("get", NS + "/restarts", given().get(ns + "/restarts"));
    assertDocumented("get", NS + "/adoption", given().get(ns + "/adoption"));
    assertDocumented("get", NS + "/keys", given().get(ns + "/keys?key=a"));
    assertDocumented("get", NS + "/keys", given().get(ns + "/keys?prefix=a"));
    given()
        .header("Muster-Client", "documented-listener")
        .header("If-None-Match", "\"1\"")
        .get(ns + "/configs/a.yaml");
    Response listeners =
        assertDocumented("get", NS + "/listeners/{item}", given().get(ns + "/listeners/a.yaml"));
    assertNotNull(listeners.path("subscribers[0].kind"));
    Response listened = assertDocumented("get", NS + "/listeners", given().get(ns + "/listeners"));
    assertNotNull(listened.path("items[0].name"));
    String clients = "/api/v1/clients";
    Response client =
        assertDocumented("get", clients, given().get(clients + "?search=documented-listener"));
    assertNotNull(client.path("clients[0].some[0].item"));
    assertDocumented(
        "post",
        NS + "/change-requests",
        json("{\"changes\":[{\"item\":\"a.yaml\",\"delete\":true}]}")
            .post(ns + "/change-requests"));
    assertDocumented("get", "/api/v1/change-requests", given().get("/api/v1/change-requests"));
    String rollout = ns + "/rollouts/a.yaml";
    assertDocumented("put", NS + "/rollouts/{item}", json("{\"a\":2}").put(rollout + "?percent=5"));
    assertDocumented("get", "/api/v1/rollouts", given().get("/api/v1/rollouts"));
    assertDocumented("delete", NS + "/rollouts/{item}", given().delete(rollout));
    assertDocumented("delete", NS + "/configs/{item}", given().delete(ns + "/configs/a.yaml"));
    assertDocumented("delete", NS, given().delete(ns + "?force=true"));
  }

  @Test
  void servicesMatchDocumentedResponses() throws IOException {
    String ns = "/api/v1/namespaces/documented-services";
    given().put(ns).then().statusCode(201);
    String service = ns + "/services/cart";
    String one = service + "/instances/cart-1";
    String body =
        "{\"address\":\"10.7.7.7\",\"port\":80,\"ports\":[{\"name\":\"grpc\",\"port\":81}],"
            + "\"zone\":\"a\",\"tags\":[\"v1\"],\"metadata\":{\"team\":\"shop\"},"
            + "\"ttlSeconds\":60,\"graceSeconds\":60}";
    assertDocumented("put", INSTANCE, json(body).put(one));
    assertDocumented(
        "put",
        INSTANCE + "/lease",
        json("{\"status\":\"warn\",\"output\":\"slow\"}").put(one + "/lease"));
    assertDocumented("get", INSTANCE, given().get(one));
    assertDocumented(
        "put",
        SERVICE,
        json("{\"owner\":\"o\",\"description\":\"d\",\"weights\":[{\"where\":\"v1\",\"weight\":2}]}")
            .put(service));
    assertDocumented("get", SERVICE, given().get(service));
    assertDocumented("get", SERVICE + "/instances", given().get(service + "/instances"));
    assertDocumented(
        "get", SERVICE + "/instances", given().get(service + "/instances?form=compact"));
    assertDocumented("get", NS + "/services", given().get(ns + "/services"));
    assertDocumented("get", "/api/v1/services", given().get("/api/v1/services?search=cart"));
    assertDocumented(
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
        assertDocumented("get", SERVICE + "/subscribers", given().get(service + "/subscribers"));
    assertNotNull(subscribers.path("subscribers[0].kind"));
    assertDocumented("put", INSTANCE + "/drain", given().put(one + "/drain"));
    assertDocumented("get", INSTANCE + "/drain", given().get(one + "/drain"));
    assertDocumented("delete", INSTANCE + "/drain", given().delete(one + "/drain"));
    String maintenance = "/api/v1/hosts/10.7.7.7/maintenance";
    assertDocumented(
        "get",
        "/api/v1/hosts/{address}/maintenance/preview",
        given().get(maintenance + "/preview"));
    assertDocumented(
        "put",
        "/api/v1/hosts/{address}/maintenance",
        json("{\"reason\":\"new disk\"}").put(maintenance));
    assertDocumented("get", INSTANCE, given().get(one));
    assertDocumented("get", SERVICE + "/instances", given().get(service + "/instances"));
    assertDocumented("get", "/api/v1/hosts", given().get("/api/v1/hosts"));
    assertDocumented("delete", "/api/v1/hosts/{address}/maintenance", given().delete(maintenance));
    assertDocumented("get", "/api/v1/zones", given().get("/api/v1/zones"));
    assertDocumented(
        "post",
        NS + "/instances",
        json("{\"renew\":[{\"service\":\"cart\",\"id\":\"cart-1\"},{\"id\":\"x\"}]}")
            .post(ns + "/instances"));
    assertDocumented("delete", INSTANCE, given().delete(one));
    assertDocumented("delete", SERVICE, given().delete(service));
  }

  @Test
  void sessionsAndNodesMatchDocumentedResponses() throws IOException {
    String sessions = "/api/v1/sessions";
    Response opened =
        assertDocumented("post", sessions, json("{\"ttlSeconds\":60}").post(sessions));
    String session = sessions + "/" + opened.path("id");
    String secret = opened.path("secret");
    String tree = "/api/v1/tree";
    assertDocumented(
        "put",
        tree + "/{path}",
        given()
            .header(SessionSecrets.HEADER, secret)
            .put(tree + "/documented/a?parents=true&session=" + opened.path("id")));
    assertDocumented("get", sessions, given().get(sessions));
    assertDocumented("get", sessions + "/{id}", given().get(session));
    assertDocumented(
        "put", sessions + "/{id}", given().header(SessionSecrets.HEADER, secret).put(session));
    assertDocumented("get", tree + "/{path}", given().get(tree + "/documented/a?stat=true"));
    assertDocumented("get", tree + "/{path}", given().get(tree + "/documented?children=true"));
    assertDocumented(
        "delete",
        sessions + "/{id}",
        given().header(SessionSecrets.HEADER, secret).delete(session));
    assertDocumented("delete", tree + "/{path}", given().delete(tree + "/documented"));
  }

  @Test
  void synchronizersMatchDocumentedResponses() throws IOException {
    String ns = "/api/v1/namespaces/documented-locks";
    given().put(ns).then().statusCode(201);
    CoordinationRequests.Client one = CoordinationRequests.Client.open();
    CoordinationRequests.Client two = CoordinationRequests.Client.open();
    checkSynchronizer(
        "locks/{lock}", "locks/{locks}/claims/{session}", ns + "/locks/", one, two, "{}");
    checkSynchronizer(
        "semaphores/{semaphore}",
        "semaphores/{semaphore}/claims/{session}",
        ns + "/semaphores/",
        one,
        two,
        "{\"permits\":1}");
    checkSynchronizer(
        "elections/{election}",
        "elections/{election}/candidates/{session}",
        ns + "/elections/",
        one,
        two,
        "{}");
    String candidate = ns + "/elections/x/candidates/" + one.id();
    one.request().put(candidate).then().statusCode(200);
    assertDocumented(
        "put",
        NS + "/elections/{election}/candidates/{session}/proclamation",
        one.request("{\"address\":\"a\",\"data\":[1]}").put(candidate + "/proclamation"));
    assertDocumented("get", NS + "/elections/{election}", given().get(ns + "/elections/x"));
    assertDocumented("get", "/api/v1/audit/acts", given().get("/api/v1/audit/acts?limit=1"));
    assertDocumented("get", "/api/v1/audit", given().get("/api/v1/audit?limit=9"));
    assertDocumented("get", "/api/v1/audit/check", given().get("/api/v1/audit/check"));
  }

  /** Runs a lock, semaphore or election named x through create, claim, wait, release and delete. */
  private void checkSynchronizer(
      String path,
      String claim,
      String base,
      CoordinationRequests.Client one,
      CoordinationRequests.Client two,
      String settings)
      throws IOException {
    String x = base + "x";
    String claims = x + claim.substring(claim.indexOf('}') + 1).replace("{session}", "");
    assertDocumented("put", NS + "/" + path, json(settings).put(x));
    assertDocumented("put", NS + "/" + claim, one.request().put(claims + one.id()));
    assertDocumented("put", NS + "/" + claim, two.request().put(claims + two.id() + "?stay=true"));
    assertDocumented("get", NS + "/" + claim, given().get(claims + two.id()));
    assertDocumented("get", NS + "/" + path, given().get(x));
    String all = path.substring(0, path.indexOf('/'));
    assertDocumented("get", NS + "/" + all, given().get(base.substring(0, base.length() - 1)));
    assertDocumented("delete", NS + "/" + claim, given().delete(claims + one.id() + "?force=true"));
    two.request().delete(claims + two.id()).then().statusCode(200);
    assertDocumented("delete", NS + "/" + path, given().delete(x));
  }

  @Test
  void recipesMatchDocumentedResponses() throws IOException {
    String ns = "/api/v1/namespaces/documented-recipes";
    given().put(ns).then().statusCode(201);
    Response opened = given().post("/api/v1/sessions");
    String session = opened.path("id");
    String secret = opened.path("secret");
    String counter = NS + "/counters/{counter}";
    assertDocumented("put", counter, json("{\"value\":3}").put(ns + "/counters/c"));
    assertDocumented("post", counter, json("{\"add\":3}").post(ns + "/counters/c"));
    assertDocumented("get", counter, given().get(ns + "/counters/c"));
    assertDocumented("get", NS + "/counters", given().get(ns + "/counters"));
    assertDocumented("delete", counter, given().delete(ns + "/counters/c"));

    String queue = NS + "/queues/{queue}";
    String consumer = ns + "/queues/q/consumers/" + session;
    assertDocumented("post", queue + "/items", given().body("a").post(ns + "/queues/q/items"));
    given().body(new byte[] {(byte) 0xFF}).post(ns + "/queues/q/items").then().statusCode(201);
    Response taken =
        assertDocumented(
            "put",
            queue + "/consumers/{session}",
            given().header(SessionSecrets.HEADER, secret).put(consumer));
    assertDocumented("get", queue, given().get(ns + "/queues/q"));
    assertDocumented("get", NS + "/queues", given().get(ns + "/queues"));
    assertDocumented(
        "delete",
        queue + "/consumers/{session}",
        given()
            .header(SessionSecrets.HEADER, secret)
            .delete(consumer + "?token=" + taken.path("token")));
    assertDocumented(
        "put",
        queue + "/consumers/{session}",
        given().header(SessionSecrets.HEADER, secret).put(consumer));

    String group = NS + "/groups/{group}";
    String member = ns + "/groups/g/members/m";
    assertDocumented(
        "put",
        group + "/members/{id}",
        json("{\"session\":\"" + session + "\",\"data\":[1]}")
            .header(SessionSecrets.HEADER, secret)
            .put(member));
    assertDocumented("get", group + "/members/{id}", given().get(member));
    assertDocumented("get", group, given().get(ns + "/groups/g"));
    assertDocumented("get", NS + "/groups", given().get(ns + "/groups"));
    assertDocumented(
        "delete",
        group + "/members/{id}",
        given().header(SessionSecrets.HEADER, secret).delete(member));

    String barrier = NS + "/barriers/{barrier}";
    assertDocumented("put", barrier, given().put(ns + "/barriers/b"));
    assertDocumented("get", barrier, given().get(ns + "/barriers/b"));
    assertDocumented("get", NS + "/barriers", given().get(ns + "/barriers"));
    assertDocumented("delete", barrier, given().delete(ns + "/barriers/b"));

    String doubleBarrier = NS + "/double-barriers/{barrier}";
    String entered = ns + "/double-barriers/d/members/" + session;
    for (int members : new int[] {2, 1}) {
      assertDocumented(
          "put",
          doubleBarrier + "/members/{session}",
          json("{\"members\":" + members + "}").header(SessionSecrets.HEADER, secret).put(entered));
      assertDocumented("get", doubleBarrier, given().get(ns + "/double-barriers/d"));
      assertDocumented("get", NS + "/double-barriers", given().get(ns + "/double-barriers"));
      assertDocumented(
          "delete",
          doubleBarrier + "/members/{session}",
          given().header(SessionSecrets.HEADER, secret).delete(entered));
    }
  }

  @Test
  void clusterMatchesDocumentedResponses() throws IOException {
    String cluster = "/api/v1/cluster";
    assertDocumented("get", cluster, given().get(cluster));
    for (String part : List.of("/members", "/digest", "/settings")) {
      assertDocumented("get", cluster + part, given().get(cluster + part));
    }
    assertDocumented("get", cluster + "/nodes", given().get(cluster + "/nodes?digest=true"));
    assertDocumented("get", "/api/v1/ping", given().get("/api/v1/ping"));
  }
}
