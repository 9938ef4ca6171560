package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the lists of a team with grants on its own folder, service and counter. Every name that it
 * must not learn contains "hidden", and such names sort before, between and after its own.
 */
@QuarkusTest
@TestProfile(TokensOnly.class)
class FilteredListsTest extends AccessFixture {
  private static final String API = "/api/v1";
  private static final List<String> OWN = List.of("cart/a.yaml", "cart/b.yaml");
  private static final List<String> ITEMS =
      List.of("a-hidden.yaml", "cart/a.yaml", "cart/b.yaml", "cart-hidden/x.yaml", "z-hidden.yaml");

  private String namespace;
  private String base;
  private String role;
  private String team;

  @BeforeEach
  void createNamespace() {
    namespace = uniqueName("teams");
    base = API + "/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    ITEMS.forEach(item -> publish(admin, item, "shared: 1\n" + item.replace("/", "-") + ": 1"));
    for (String service : List.of("a-hidden", "cart", "z-hidden")) {
      register(service);
    }
    role = uniqueName("team");
    grant("configs/cart", "services/cart", "counters/cart");
    team = tokenWithRole(role);
  }

  @Test
  void everyListHasOnlyTheTeamsEntriesAndSaysSo() {
    for (String item : ITEMS) {
      json("PUT", "/schemas/" + item, "{}");
      propose(item);
      as(admin)
          .contentType("application/yaml")
          .body("shared: 2".getBytes(StandardCharsets.UTF_8))
          .put(base + "/rollouts/" + item + "?percent=5")
          .then()
          .statusCode(201);
    }
    propose("cart/a.yaml", "z-hidden.yaml");
    for (String counter : List.of("a-hidden", "cart", "z-hidden")) {
      json("PUT", "/counters/" + counter, "{\"value\":1}");
    }
    List<String> newestFirst = List.of("cart/b.yaml", "cart/a.yaml");
    assertList(OWN, base + "/configs", "items.name");
    assertList(OWN, base + "/configs?prefix=cart", "items.name");
    assertList(OWN, base + "/configs?searchContent=shared&content=true", "items.name");
    assertList(OWN, base + "/history", "items.name");
    assertList(OWN, base + "/schemas", "schemas.target");
    assertList(OWN, base + "/rollouts", "rollouts.name");
    assertList(OWN, API + "/rollouts", "rollouts.rollout.name");
    assertList(OWN, API + "/change-requests", "requests.request.items.flatten()");
    assertList(OWN, API + "/search?q=shared", "items.item");
    assertList(newestFirst, base + "/change-requests", "requests.items.flatten()");
    assertList(newestFirst, API + "/changes", "changes.name");
    assertList(
        Collections.nCopies(2, newestFirst).stream().flatMap(List::stream).toList(),
        base + "/changes",
        "changes.items.name.flatten()");
    assertList(newestFirst, API + "/changes?namespace=" + namespace, "changes.name");
    assertList(List.of("cart-a.yaml", "cart-b.yaml", "shared"), base + "/keys?prefix=", "keys.key");
    assertList(List.of("cart"), base + "/services", "services.name");
    assertList(List.of("cart"), API + "/services", "services.name");
    assertList(List.of("cart"), base + "/counters", "counters.name");
    assertList(
        List.of("cart"), API + "/tree/config/" + namespace + "?children=true", "children.name");
    assertList(List.of(namespace), API + "/namespaces", "namespaces.name");
    assertList(List.of(), API + "/sources", "sources.namespace");
    as(team)
        .get(base + "/keys?key=shared")
        .then()
        .body("definitions.item", equalTo(OWN))
        .body(not(containsString("hidden")));
  }

  @Test
  void countsLeaveOutHiddenEntries() {
    as(team).get(base + "/services").then().body("total", equalTo(1));
    as(team)
        .get(API + "/tree/config?children=true")
        .then()
        .body("total", equalTo(1))
        .body("children.children", contains(1));
    as(team)
        .get(base + "?counts=true")
        .then()
        .body("items", equalTo(2))
        .body("services", equalTo(1))
        .body("bytes", nullValue())
        .body("filtered", equalTo(true));
    as(tokenWithGrant("admin", "/namespaces/" + namespace))
        .get(base + "?counts=true")
        .then()
        .body("items", equalTo(ITEMS.size()))
        .body("filtered", nullValue());
  }

  @Test
  void completeListsAreNotMarkedAndOtherVerbsListNothing() {
    as(team)
        .get(base + "/configs?prefix=cart/")
        .then()
        .header("Muster-Filtered", nullValue())
        .body("items.name", equalTo(OWN))
        .body("filtered", nullValue());
    as(tokenWithGrant("read", "/namespaces/" + namespace + "/configs/*"))
        .get(base + "/configs")
        .then()
        .body("items.name", equalTo(ITEMS))
        .body("filtered", nullValue());
    as(tokenWithGrant("publish", "/namespaces/" + namespace + "/configs/cart"))
        .get(base + "/configs")
        .then()
        .statusCode(403);
    as(team).get(base + "/locks").then().statusCode(403);
  }

  @Test
  void clientsAndListenersShowOnlyTheTeamsItemsAndServices() {
    String both = namespace + "-both";
    for (String path : ITEMS.stream().map(item -> "/configs/" + item).toList()) {
      as(admin)
          .header("Muster-Client", both)
          .header("If-None-Match", "\"0\"")
          .get(base + path)
          .then()
          .statusCode(200);
    }
    as(admin)
        .header("Muster-Client", "hidden-client")
        .header("If-None-Match", "\"0\"")
        .get(base + "/configs/z-hidden.yaml")
        .then()
        .statusCode(200);
    assertList(OWN, base + "/listeners", "items.name");
    assertList(List.of(both), API + "/clients", "clients.client");
    as(team)
        .get(API + "/clients")
        .then()
        .body("total", equalTo(1))
        .body("clients.follows", contains(2))
        .body("clients.behind", contains(2));
  }

  @Test
  void streamsLeaveOutHiddenEvents() throws IOException {
    try (Socket items = stream("/configs");
        Socket services = stream("/services")) {
      grant("configs/cart", "services/cart*");
      publish(admin, "new-hidden", "a: 1");
      register("new-hidden");
      publish(admin, "cart/new", "a: 1");
      register("cart2");
      String events = Http.readUntil(items, "cart/new") + Http.readUntil(services, "cart2");
      assertFalse(events.contains("hidden"), events);
    }
  }

  @Test
  void aLongPollIsFilteredByTheRolesAfterItsWait() {
    grant("configs");
    String etag = as(team).get(base + "/configs").header("ETag");
    var poll =
        Http.sendAsync(
            "GET",
            base + "/configs",
            "",
            "Authorization",
            "Bearer " + team,
            "If-None-Match",
            etag,
            "Prefer",
            "wait=30",
            "Muster-Client",
            namespace);
    Await.until(
        "the poll waits",
        () ->
            as(admin)
                .get(API + "/clients?search=" + namespace)
                .asString()
                .contains("\"connected\":true"));
    grant("configs/cart");
    publish(admin, "cart/a.yaml", "a: 2");
    String body = poll.join().body();
    assertTrue(body.contains("\"filtered\":true") && !body.contains("hidden"), body);
  }

  /** These are the requests of release 0.3.0, whose programs delete what a list lacks. */
  @Test
  void refusesTheRequestsOfProgramsThatCopyAList() {
    for (String read :
        List.of(
            "/configs?limit=1&consistency=linearizable", // muster sync
            "/configs?consistency=linearizable&limit=1000",
            "/configs?content=true&consistency=linearizable&limit=1000", // muster diff
            "/services?limit=1&consistency=linearizable", // A bridge to another region
            "/region/instances?consistency=linearizable",
            "/snapshot?prefixes=&versionOnly=false",
            "/export")) {
      assertEquals(403, as(team).get(base + read).statusCode(), read);
    }
    for (String read :
        List.of(
            "/ns/" + namespace + "/eureka/apps", API + "/prometheus/sd?namespace=" + namespace)) {
      assertEquals(403, as(team).get(read).statusCode(), read);
    }
    // muster apply --prune
    as(team)
        .contentType("application/zip")
        .body(new byte[] {'P', 'K', 5, 6})
        .post(base + "/import?format=directory&mode=mirror")
        .then()
        .statusCode(403);
    as(team)
        .get(base + "/configs?prefix=cart/&limit=1&consistency=linearizable")
        .then()
        .statusCode(200);
  }

  @Test
  void theTeamRollsBackItsOwnRevisionOnly() {
    long own = publish(team, "cart/a.yaml", "shared: 9");
    as(team)
        .post(base + "/rollback?revision=" + own)
        .then()
        .statusCode(200)
        .body(not(containsString("hidden")));
    as(team).get(base + "/configs/cart/a.yaml").then().body(containsString("shared: 1"));

    String request = "/change-requests/" + propose("cart/b.yaml", "z-hidden.yaml");
    assertDenied(as(team).get(base + request));
    assertDenied(as(team).post(base + request + "?action=publish"));
    as(admin).post(base + request + "?action=publish").then().statusCode(200);
    int mixed = as(team).get(base + "/history/cart/b.yaml").path("releases[0].revision");
    publish(admin, "z-hidden.yaml", "changed: again");
    assertDenied(as(team).post(base + "/rollback?revision=" + mixed));
    assertDenied(as(team).post(base + "/rollback?dryRun=true&revision=" + mixed));
  }

  @Test
  void aRollbackThatIncludesASharedFileNamesTheWayOn() {
    publish(admin, "cart/application.yml", "muster.include: z-hidden.yaml");
    long point = publish(admin, "z-hidden.yaml", "pool: 1");
    long own = publish(team, "cart/application.yml", "muster.include: z-hidden.yaml\nbad: 1");
    publish(admin, "z-hidden.yaml", "pool: 2");

    Response refused = as(team).post(base + "/rollback?app=cart&to=" + point);

    assertDenied(refused);
    refused.then().body("detail", containsString(namespace + " config undo REVISION"));
    as(team).post(base + "/rollback?revision=" + own).then().statusCode(200);
  }

  @Test
  void aMaintenanceNamesOnlyTheServicesThatTheCallerMayRead() {
    for (String service : List.of("cart", "z-hidden")) {
      json(
          "PUT", "/services/" + service + "/instances/i1", "{\"address\":\"10.7.1.1\",\"port\":1}");
    }
    String maintenance = API + "/hosts/10.7.1.1/maintenance";
    assertDenied(as(team).get(maintenance + "/preview"));
    putRole(
        role,
        """
        {"grants": [{"verbs": ["admin"], "on": "/hosts"},
                    {"verbs": ["read"], "on": "/namespaces/%s/services/cart"}]}\
        """
            .formatted(namespace));
    for (Response response :
        List.of(
            as(team).get(maintenance + "/preview"),
            as(team)
                .contentType("application/json")
                .body("{\"reason\":\"disk\"}")
                .put(maintenance))) {
      response
          .then()
          .body("warnings.size()", equalTo(2))
          .body("warnings[0]", containsString(namespace + "/cart "))
          .body(not(containsString("hidden")));
    }
    as(team).delete(maintenance).then().statusCode(200);
  }

  private static void assertDenied(Response response) {
    response.then().statusCode(403).body(not(containsString("hidden")));
  }

  /** Reads a list in pages of one, after an administrator's read that a cache could keep. */
  private void assertList(List<String> expected, String path, String field) {
    String first = path + (path.contains("?") ? "&" : "?") + "limit=1";
    assertNull(as(admin).get(first).then().statusCode(200).extract().path("filtered"), path);
    List<String> found = new ArrayList<>();
    String page = first;
    for (int i = 0; page != null && i < ITEMS.size(); i++) {
      Response response = as(team).get(page);
      assertEquals("true", response.header("Muster-Filtered"), page + response.asString());
      assertEquals(true, response.path("filtered"), page);
      found.addAll(response.path(field));
      Object next = response.path("next");
      String cursor =
          next instanceof String token
              ? new String(Base64.getUrlDecoder().decode(token), StandardCharsets.ISO_8859_1)
              : "";
      assertFalse((response.asString() + cursor).contains("hidden"), page + response.asString());
      page =
          next == null ? null : first + (next instanceof String ? "&cursor=" : "&before=") + next;
    }
    assertEquals(expected, found, path);
  }

  private Socket stream(String path) throws IOException {
    Socket socket = Http.connect();
    Http.write(
        socket,
        "GET %s HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\nAuthorization: Bearer %s\r\n\r\n"
            .formatted(base + path, team));
    String head = Http.readUntil(socket, "\n\n");
    assertTrue(head.contains("Muster-Filtered: true"), head);
    return socket;
  }

  private void grant(String... addresses) {
    List<String> grants = new ArrayList<>();
    for (String address : addresses) {
      grants.add(
          "{\"verbs\":[\"read\",\"publish\"],\"on\":\"/namespaces/%s/%s\"}"
              .formatted(namespace, address));
    }
    assertEquals(2, putRole(role, "{\"grants\":" + grants + "}").statusCode() / 100);
  }

  private long publish(String token, String item, String content) {
    Response response =
        as(token)
            .config(Http.EXACT_CONTENT_TYPE)
            .contentType("application/yaml")
            .body(content.getBytes(StandardCharsets.UTF_8))
            .put(base + "/configs/" + item);
    assertEquals(2, response.statusCode() / 100, response.asString());
    return response.jsonPath().getLong("revision");
  }

  private void register(String service) {
    json("PUT", "/services/" + service + "/instances/i1", "{\"address\":\"127.0.0.1\",\"port\":1}");
  }

  private int propose(String... items) {
    List<String> changes = new ArrayList<>();
    for (String item : items) {
      changes.add("{\"item\":\"%s\",\"content\":\"shared: 3\"}".formatted(item));
    }
    return json("POST", "/change-requests", "{\"changes\":" + changes + "}").path("number");
  }

  private Response json(String method, String path, String body) {
    Response response =
        as(admin).contentType(ContentType.JSON).body(body).request(method, base + path);
    assertEquals(2, response.statusCode() / 100, response.asString());
    return response;
  }
}
