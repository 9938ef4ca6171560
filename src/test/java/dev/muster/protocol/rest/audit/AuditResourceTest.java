package dev.muster.protocol.rest.audit;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.endsWith;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.notNullValue;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.audit.AuditorsScript;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@QuarkusTest
@TestProfile(TokensOnly.class)
class AuditResourceTest {
  private static final String API = Http.API;
  private static final AtomicInteger NAMES = new AtomicInteger();

  /** Audited failures are limited per address, and other tests share this server. */
  private static final String CLIENT = "192.0.2.7";

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  private String admin;
  private String namespace;

  @BeforeEach
  void createNamespace() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token file exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    Await.until(
        "the admin token is accepted", () -> as(admin).get(API + "/access/me").statusCode() == 200);
    namespace = "audited-" + NAMES.incrementAndGet() + "-" + System.nanoTime();
    as(admin).put(API + "/namespaces/" + namespace).then().statusCode(201);
  }

  private static RequestSpecification anonymous() {
    return given().header("X-Forwarded-For", CLIENT);
  }

  private static RequestSpecification as(String token) {
    return anonymous().header("Authorization", "Bearer " + token);
  }

  private String item(String name) {
    return API + "/namespaces/" + namespace + "/configs/" + name;
  }

  private String subject(String name) {
    return "namespaces/" + namespace + "/configs/" + name;
  }

  /** Lists this namespace's records, newest first. */
  private ValidatableResponse records(String... filter) {
    RequestSpecification request =
        as(admin).queryParam("subject", "namespaces/" + namespace).queryParam("limit", 1_000);
    for (int i = 0; i < filter.length; i += 2) {
      request.queryParam(filter[i], filter[i + 1]);
    }
    return request.get(API + "/audit").then().statusCode(200).body("silentNodes", hasSize(0));
  }

  private String createReaderToken(String name) {
    return as(admin)
        .contentType(ContentType.JSON)
        .body("{\"name\":\"%s\",\"roles\":[\"reader\"]}".formatted(name))
        .post(API + "/access/tokens")
        .then()
        .statusCode(201)
        .extract()
        .path("token");
  }

  @Test
  void recordsTheOldAndTheNewWeightRules() {
    String service = API + "/namespaces/" + namespace + "/services/cart";
    for (int weight : List.of(5, 0)) {
      as(admin)
          .contentType(ContentType.JSON)
          .body("{\"weights\":[{\"where\":\"version=2\",\"weight\":" + weight + "}]}")
          .put(service + "/weights")
          .then()
          .statusCode(200);
    }
    as(admin).delete(service).then().statusCode(200);

    records()
        .body(
            "records.take(3).facts.weightsBefore",
            contains("0 for version=2", "5 for version=2", ""))
        .body("records.take(3).facts.weights", contains("", "0 for version=2", "5 for version=2"));
  }

  @Test
  void recordsCallerAuthorAndAddressButNotContent() {
    as(admin)
        .contentType("text/plain")
        .body("password=hunter2")
        .put(item("web/db.properties") + "?author=jane&message=rotated")
        .then()
        .statusCode(201);
    records()
        .body("records", hasSize(2))
        .body("records[0].who", equalTo("admin"))
        .body("records[0].kind", equalTo("token"))
        .body("records[0].author", equalTo("jane"))
        .body("records[0].message", equalTo("rotated"))
        .body("records[0].from", equalTo(CLIENT))
        .body("records[0].action", equalTo("config.put"))
        .body("records[0].subject", equalTo(subject("web/db.properties")))
        .body("records[0].outcome", equalTo("done"))
        .body("records[0].revision", notNullValue())
        .body("records[1].action", equalTo("namespace.put"))
        .body(not(containsString("hunter2")));
  }

  @Test
  void filtersByPartsOfNamesAndByDate() {
    as(admin).body("a: 1").put(item(namespace + "-Cart.yml")).then().statusCode(201);
    String query = API + "/audit?who=ADM&action=put&subject=" + namespace + "-cart.yml";
    String at =
        as(admin).get(query).then().body("records", hasSize(1)).extract().path("records[0].at");
    LocalDate day = OffsetDateTime.parse(at).toLocalDate();
    as(admin).get(query + "&since=" + day + "&until=" + day).then().body("records", hasSize(1));
    as(admin).get(query + "&since=" + day.plusDays(1)).then().body("records", hasSize(0));
    as(admin).get(query + "&until=" + day.minusDays(1)).then().body("records", hasSize(0));
  }

  @Test
  void recordsFailedAndDeniedRequests() {
    String name = namespace + "-reader";
    String reader = createReaderToken(name);
    as(reader).body("a=1").put(item("a.properties")).then().statusCode(403);
    as(admin).delete(item("missing")).then().statusCode(404);
    as(admin)
        .urlEncodingEnabled(false)
        .delete(item("missing") + "?author=%FF")
        .then()
        .statusCode(400);
    records("outcome", "refused")
        .body("records", hasSize(1))
        .body("records[0].who", equalTo(name))
        .body("records[0].code", equalTo("not-allowed"))
        .body("records[0].facts.why", containsString(name));
    records("outcome", "failed")
        .body("records", hasSize(2))
        .body("records[0].code", equalTo("invalid-parameter"))
        .body("records[1].code", equalTo("unknown-item"))
        .body("records[1].revision", nullValue());
  }

  private ValidatableResponse recordsOf(String subject) {
    return as(admin).get(API + "/audit?subject=" + subject).then().statusCode(200);
  }

  @Test
  void recordsGrantedAccess() {
    String name = namespace + "-given";
    createReaderToken(name);
    recordsOf("access/tokens/" + name)
        .body("records[0].action", equalTo("token.create"))
        .body("records[0].facts.roles", equalTo("reader"));
    recordsOf("access/tokens/admin")
        .body("records[-1].action", equalTo("token.create"))
        .body("records[-1].who", nullValue())
        .body("records[-1].facts.roles", equalTo("admin"));

    String role = "access/roles/" + name;
    as(admin)
        .contentType(ContentType.JSON)
        .body(
            "{\"grants\":[{\"verbs\":[\"write\",\"read\"],\"on\":\"/namespaces/a\"},"
                + "{\"verbs\":[\"read\"],\"on\":\"/namespaces/b\"}],"
                + "\"holders\":[\"dns:a.shop\",\"group:devs\"]}")
        .put(API + "/" + role)
        .then()
        .statusCode(201);
    recordsOf(role)
        .body("records[0].facts.grants", equalTo("read,write /namespaces/a; read /namespaces/b"))
        .body("records[0].facts.holders", equalTo("dns:a.shop; group:devs"));

    String user = "access/users/" + name;
    for (String password :
        List.of("new", "same")) { // A password is generated only for a user that has none.
      as(admin).contentType(ContentType.JSON).body("{\"roles\":[]}").put(API + "/" + user);
      recordsOf(user).body("records[0].facts.password", equalTo(password));
    }
  }

  /** A large role is accepted, and its audit facts are truncated. */
  @Test
  void truncatesFactsOfLargeRole() {
    String role = "access/roles/" + namespace + "-much";
    String item = "ä".repeat(500);
    List<String> grants =
        IntStream.range(0, 10)
            .mapToObj(i ->
                "{\"verbs\":[\"read\"],\"on\":\"/namespaces/%d/configs/%s\"}".formatted(i, item))
            .toList();
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"grants\":[" + String.join(",", grants) + "]}")
        .put(API + "/" + role)
        .then()
        .statusCode(201);
    recordsOf(role).body("records[0].facts.grants", endsWith("..."));
  }

  @Test
  void recordsReadsOnlyWhenDenied() {
    as(admin).get(item("x")).then().statusCode(404);
    anonymous().get(item("x")).then().statusCode(401);
    records().body("records", hasSize(1));
    as("muster_admin_" + "0".repeat(40)).get(item("x")).then().statusCode(401);
    records()
        .body("records", hasSize(2))
        .body("records[0].action", equalTo("read"))
        .body("records[0].code", equalTo("invalid-token"))
        .body("records[0].who", nullValue());
  }

  @Test
  void recordsSignInsWithoutTokenSecret() throws IOException {
    String name = namespace + "-browser";
    String token = createReaderToken(name);
    anonymous()
        .contentType(ContentType.JSON)
        .body("{\"token\":\"" + token + "\"}")
        .post(API + "/access/session")
        .then()
        .statusCode(200);
    as(admin)
        .get(API + "/audit?action=sign-in&who=" + name)
        .then()
        .body("records", hasSize(1))
        .body("records[0].outcome", equalTo("done"));
    as(admin).delete(API + "/access/tokens/" + token).then().statusCode(404);
    String secret = token.substring(token.length() - 40);
    for (String line : export()) {
      assertFalse(line.contains(secret), line);
    }
  }

  @Test
  void recordsUserOfFailedSignInWithoutPassword() throws IOException {
    String name = namespace + "-user";
    String guess = "correct horse battery";
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"roles\":[]}")
        .put(API + "/access/users/" + name)
        .then()
        .statusCode(201);
    anonymous()
        .contentType(ContentType.JSON)
        .body("{\"name\":\"" + name + "\",\"password\":\"" + guess + "\"}")
        .post(API + "/access/session")
        .then()
        .statusCode(403);
    as(admin)
        .get(API + "/audit?action=sign-in&outcome=refused")
        .then()
        .body("records[0].facts.user", equalTo(name));
    for (String line : export()) {
      assertFalse(line.contains(guess), line);
    }
  }

  @Test
  void documentedScriptVerifiesExport(@TempDir Path directory) throws Exception {
    List<String> lines = new ArrayList<>(export());
    String output = AuditorsScript.run(directory, lines);
    assertTrue(output.contains("looked at {'local': "), output);
    assertFalse(output.contains("broken"), output);
    lines.remove(lines.size() / 2);
    assertTrue(AuditorsScript.run(directory, lines).contains("local is broken between"));
  }

  /** The log has gaps if an earlier test run was killed. {@code AuditIT} checks those. */
  @Test
  void reportsUnbrokenChain() {
    as(admin)
        .get(API + "/audit/check")
        .then()
        .statusCode(200)
        .body("nodes", hasSize(1))
        .body("nodes[0].node", equalTo("local"))
        .body("nodes[0].first", equalTo(1))
        .body("nodes[0].fault", nullValue())
        .body("nodes.every { it.intact == it.gaps.isEmpty() }", equalTo(true))
        .body("silentNodes", hasSize(0));
  }

  private List<String> export() {
    return as(admin)
        .get(API + "/audit/export")
        .then()
        .statusCode(200)
        .header("Content-Type", "application/x-ndjson")
        .extract()
        .asString()
        .lines()
        .toList();
  }

  @Test
  void recordsAllConcurrentPublishes() {
    List<Integer> statuses =
        IntStream.range(0, 200)
            .parallel()
            .mapToObj(i -> as(admin).body("a=" + i).put(item("many/" + i)).statusCode())
            .distinct()
            .toList();
    assertEquals(List.of(201), statuses);
    records("action", "config.put").body("records", hasSize(200)).body("next", nullValue());
  }

  @Test
  void continuesFromCursor() {
    for (int i = 0; i < 3; i++) {
      as(admin).body("a").put(item("paged/" + i)).then().statusCode(201);
    }
    String first =
        as(admin)
            .get(API + "/audit?limit=2&action=config.put&subject=/" + subject("paged"))
            .then()
            .body("records", hasSize(2))
            .body("records[0].subject", equalTo(subject("paged/2")))
            .extract()
            .path("next");
    as(admin)
        .get(
            API
                + "/audit?limit=2&action=config.put&subject=/"
                + subject("paged")
                + "&cursor="
                + first)
        .then()
        .body("records", hasSize(1))
        .body("records[0].subject", equalTo(subject("paged/0")));
  }

  /** The write is applied even though the client disconnects. */
  @Test
  void recordsRequestOfDisconnectedClient() throws IOException {
    try (Socket socket = Http.connect()) {
      Http.write(
          socket,
          "PUT "
              + item("left")
              + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer "
              + admin
              + "\r\nContent-Length: 1\r\n\r\na");
    }
    Await.until(
        "the write is audited",
        () -> records("action", "config").extract().<List<Object>>path("records").size() == 1);
  }

  @Test
  void rejectsInvalidFiltersAndUnauthorizedCallers() {
    for (String query :
        List.of(
            "since=yesterday",
            "until=2027-02-30",
            "outcome=good",
            "kind=sso",
            "cursor=abc",
            "whom=x")) {
      as(admin).get(API + "/audit?" + query).then().statusCode(400);
    }
    as(admin).get(API + "/audit/export?node=n9").then().statusCode(400);
    as(createReaderToken(namespace + "-curious")).get(API + "/audit").then().statusCode(403);
  }
}
