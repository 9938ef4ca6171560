package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.ConfigLimits;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests renames and the deletion of folders, on a node that has tokens and a master key. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class FolderChangesTest extends AccessFixture {
  private String namespace;

  @BeforeEach
  void createNamespace() {
    namespace = uniqueName("folders");
    as(admin).put(url("")).then().statusCode(201);
  }

  private String url(String path) {
    return "/api/v1/namespaces/" + namespace + path;
  }

  private void put(String item, String content) {
    var response =
        as(admin)
            .contentType("application/yaml")
            .body(content.getBytes(UTF_8))
            .put(url("/configs/" + item));
    assertEquals(2, response.statusCode() / 100, response::asString);
  }

  private ValidatableResponse post(String token, String path) {
    return as(token).post(url(path)).then();
  }

  private List<String> items() {
    return as(admin).get(url("/configs")).path("items.name");
  }

  /** Creates a token with some verbs on the folder "old", and others on "new". */
  private String token(String onOld, String onNew) {
    String role = uniqueName("role");
    String grant = "{\"verbs\":[\"%s\"],\"on\":\"/namespaces/%s/configs/%s\"}";
    putRole(
            role,
            "{\"grants\":[%s,%s]}"
                .formatted(
                    grant.formatted(onOld.replace(",", "\",\""), namespace, "old"),
                    grant.formatted(onNew.replace(",", "\",\""), namespace, "new")))
        .then()
        .statusCode(201);
    return tokenWithRole(role);
  }

  @Test
  void nobodyGainsAccessByARename() {
    put("old/db.yaml?secret=true", "password: first");
    put("old/db.yaml", "password: second");
    String all = "read,publish,reveal";
    for (String token :
        List.of(
            token("read,publish", all),
            token("publish,reveal", all),
            token("read,reveal", all),
            token(all, "read,reveal"))) {
      post(token, "/rename/old?to=new").statusCode(403);
      post(token, "/rename/old?to=new&dryRun=true").statusCode(403);
    }
    assertEquals(List.of("old/db.yaml"), items());

    String mover = token(all, "read,publish");
    post(mover, "/rename/old?to=new&dryRun=true&diff=true")
        .statusCode(200)
        .body(not(containsString("second")));
    post(mover, "/rename/old?to=new").statusCode(200).body("steps.secret", contains(true, true));
    as(mover).get(url("/configs/new/db.yaml")).then().statusCode(403);

    String heir = token("approve", all);
    assertEquals("password: second", as(heir).get(url("/configs/new/db.yaml")).asString());
    as(heir)
        .get(url("/history/new/db.yaml"))
        .then()
        .body("releases.renamedFrom", contains("old/db.yaml"));
    as(heir).get(url("/history/old/db.yaml")).then().statusCode(403);
    as(heir).get(url("/configs/old/db.yaml?release=1")).then().statusCode(403);
    as(admin)
        .get("/api/v1/audit?subject=namespaces/" + namespace + "/configs/old")
        .then()
        .body("records.action", hasItem("config.rename"))
        .body(containsString("\"to\":\"new\""));
  }

  @Test
  void aRenameAppliesOnlyThePlanOfItsDryRun() {
    put("old/a.yaml", "a: 1");
    String tag = post(admin, "/rename/old?to=new&dryRun=true").extract().header("ETag");
    put("old/b.yaml", "b: 1");
    as(admin).header("If-Match", tag).post(url("/rename/old?to=new")).then().statusCode(412);
    tag = post(admin, "/rename/old?to=new&dryRun=true").extract().header("ETag");
    put("other.yaml", "c: 1");
    as(admin).header("If-Match", tag).post(url("/rename/old?to=new")).then().statusCode(200);
  }

  @Test
  void schemasAndReviewsApplyAndWhatStaysBehindIsNamed() {
    put("old/a.yaml", "a: 1");
    schema("old", "a");
    schema("same", "a");
    schema("strict", "b");
    post(admin, "/rename/old?to=strict").statusCode(422).body("code", equalTo("schema-violation"));
    post(admin, "/rename/old?to=same&dryRun=true")
        .body("warnings", not(hasItem(containsString("schema"))));
    post(admin, "/rename/old?to=new&dryRun=true")
        .body("warnings", hasItem(containsString("schema of 'old'")));

    as(admin).contentType(ContentType.JSON).body("{\"approvals\": 1}").put(url(""));
    post(admin, "/rename/old?to=new").statusCode(409).body("code", equalTo("review-needed"));
    post(admin, "/delete-folder/old").statusCode(409).body("code", equalTo("review-needed"));
    post(admin, "/rename/old?to=new&review=auto").statusCode(202);
    post(admin, "/rename/old?to=same&dryRun=true")
        .body("warnings", hasItem(containsString("Change request 1 ")));
    assertEquals(List.of("old/a.yaml"), items());
  }

  private void schema(String folder, String required) {
    as(admin)
        .contentType(ContentType.JSON)
        .body("{\"required\": [\"" + required + "\"]}")
        .put(url("/schemas/" + folder + "?scope=prefix"))
        .then()
        .statusCode(201);
  }

  @Test
  void aDeletedFolderIsRestoredByOneRollback() {
    put("old/a.yaml", "a: 1");
    put("old/eu/b.yaml", "b: 1");
    put("older.yaml", "c: 1");
    post(token("read", "read,publish"), "/delete-folder/old").statusCode(403);
    post(admin, "/delete-folder/older.yaml").statusCode(404);
    String revision =
        post(token("read,publish", "read"), "/delete-folder/old")
            .statusCode(200)
            .extract()
            .header("Muster-Revision");
    assertEquals(List.of("older.yaml"), items());
    post(admin, "/rollback?revision=" + revision).statusCode(200);
    assertEquals(List.of("old/a.yaml", "old/eu/b.yaml", "older.yaml"), items());
  }

  @Test
  void aFolderThatIsTooLargeIsRefusedWhole() {
    importKeys("many/", ConfigLimits.FOLDER_ITEMS_MAX + 1);
    importKeys("long/" + "n".repeat(2_000), 200);
    importKeys("some/", ConfigLimits.REQUEST_ITEMS_MAX / 2 + 1);
    for (String path :
        List.of(
            "/delete-folder/many",
            "/rename/many?to=new",
            "/rename/long?to=new",
            "/rename/long?to=new&dryRun=true",
            "/rename/some?to=new&review=always")) {
      post(admin, path)
          .body("code", equalTo("limit-exceeded"))
          .body("detail", containsString("too large for one change"));
    }
    as(admin).get(url("/history?deleted=true")).then().body("items", empty());
    post(admin, "/rename/some?to=new").statusCode(200);
  }

  private void importKeys(String prefix, int count) {
    String keys =
        IntStream.range(0, count)
            .mapToObj(i -> "{\"key\":\"%s%d\",\"flags\":0,\"value\":\"MQ==\"}".formatted(prefix, i))
            .collect(Collectors.joining(",", "[", "]"));
    as(admin).contentType(ContentType.JSON).body(keys).post(url("/import")).then().statusCode(200);
  }
}
