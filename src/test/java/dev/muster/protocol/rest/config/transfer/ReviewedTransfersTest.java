package dev.muster.protocol.rest.config.transfer;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.hasSize;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.backup.BackupFormat;
import dev.muster.config.transfer.Zips;
import dev.muster.protocol.rest.Http;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.http.ContentType;
import io.restassured.path.json.JsonPath;
import io.restassured.response.ValidatableResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests dry runs, change requests and canaries for imports, copies, rollbacks and restores. */
@QuarkusTest
class ReviewedTransfersTest {
  private String namespace = "";
  private String url = "";

  @BeforeEach
  void createNamespace() {
    namespace = Http.createNamespace();
    url = Http.API + "/namespaces/" + namespace;
  }

  private ValidatableResponse post(String path) {
    return given().post(url + path).then();
  }

  private ValidatableResponse post(String path, byte[] body) {
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("application/octet-stream")
        .body(body)
        .post(url + path)
        .then();
  }

  private ValidatableResponse get(String path) {
    return given().get(url + path).then();
  }

  private void configure(String json) {
    given().contentType(ContentType.JSON).body(json).put(url).then().statusCode(200);
  }

  private void approveAndPublish(int number) {
    post("/change-requests/" + number + "?action=approve&version=1&author=bob").statusCode(200);
    post("/change-requests/" + number + "?action=publish").statusCode(200);
  }

  @Test
  void identicalFilesAreUnchanged() {
    given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType("text/x-yaml")
        .queryParams("labels", "for.zone=a", "owner", "team-web")
        .body("timeout: 1")
        .put(Http.itemPath(namespace, "web+zone-a.yaml"))
        .then()
        .statusCode(201);
    String key = "/ns/" + namespace + "/v1/kv/raw.json";
    given().body("{not json").put(key + "?flags=42").then().statusCode(200);

    post("/import?mode=mirror", Zips.of("web+zone-a.yaml", "timeout: 1", "raw.json", "{not json"))
        .statusCode(200)
        .body("unchanged", equalTo(2));
    post("/import", Zips.of("web+zone-a.yaml", "timeout: 2", "raw.json", "{}"))
        .body("replaced", equalTo(2))
        .body("steps[0].metadata.field", contains("contentType"))
        .body("steps[1].metadata", nullValue());

    given().get(key).then().body("[0].Flags", equalTo(42));
    get("/metadata/web+zone-a.yaml")
        .body("owner", equalTo("team-web"))
        .body("labels", equalTo(Map.of("for.zone", "a")));
  }

  @Test
  void aDryRunNamesWhatTheRealRunFailsWith() {
    byte[] archive = Zips.of("a.yaml", "a: 1");
    configure(
        """
        {"approvals": 1, "freezes": [
          {"from": "2020-01-01T00:00:00Z", "until": "2999-01-01T00:00:00Z", "reason": "sale"}]}\
        """);
    post("/import?dryRun=true", archive)
        .statusCode(200)
        .body("opensRequest", equalTo(false))
        .body("blockers.code", contains("review-needed", "frozen"));
    post("/import", archive)
        .statusCode(409)
        .body("code", equalTo("review-needed"))
        .body("detail", containsString("review=auto"));
    post("/import?dryRun=true&review=auto", archive)
        .statusCode(200)
        .body("opensRequest", equalTo(true))
        .body("blockers", empty())
        .body("warnings", contains(containsString("frozen")));
    get("/change-requests").body("requests", empty());
  }

  @Test
  void aCopyBecomesARequestWithACanary() {
    String staging = Http.createNamespace();
    Http.put(staging, "shop.yaml", "pool: 2");
    Http.put(staging, "new.txt", "new");
    Http.put(namespace, "shop.yaml", "pool: 1");
    Http.put(namespace, "old.txt", "old");
    configure("{\"approvals\": 1}");

    post("/copy?mode=mirror&author=ann&steps=5:10m,100&failures=2&from=" + staging)
        .statusCode(202)
        .body("request", equalTo(1))
        .body("steps.canary", contains(true, true, true))
        .body("steps.result", contains(nullValue(), nullValue(), nullValue()))
        .body("skipped", empty())
        .body("warnings", empty())
        .body("applications[0].keys[0].after", equalTo("2"));
    post("/change-requests/1?action=approve&version=1&author=ann")
        .body("code", equalTo("own-change-request"));
    get("/change-requests/1")
        .body("changes[1].rollout.failures", equalTo(2))
        .body("applications.name", contains("shop"));
    approveAndPublish(1);

    get("/rollouts/shop.yaml").statusCode(200);
    get("/configs/shop.yaml").body(equalTo("pool: 1"));
    get("/configs/new.txt").statusCode(404);
    get("/configs/old.txt").statusCode(200);
  }

  @Test
  void rejectsInconsistentParameters() {
    for (String query :
        List.of("review=maybe", "steps=5:10m", "steps=x", "where=a", "steps=100&review=never")) {
      post("/import?" + query, Zips.of("a", "1"))
          .statusCode(400)
          .body("code", equalTo("invalid-parameter"));
    }
  }

  @Test
  void aRollbackBecomesARequest() {
    Http.put(namespace, "a.txt", "1\n");
    Http.put(namespace, "a.txt", "2\n");
    configure("{\"approvals\": 1}");
    post("/history/a.txt?rollback=1").statusCode(409);
    post("/rollback/a.txt?release=9&dryRun=true").body("code", equalTo("unknown-release"));
    given()
        .header("If-Match", "\"1\"")
        .post(url + "/rollback/a.txt?release=1&review=auto")
        .then()
        .statusCode(412);
    post("/rollback/a.txt?release=1&dryRun=true&diff=true")
        .statusCode(200)
        .body("blockers.code", contains("review-needed"))
        .body("steps[0].unified", containsString("-2\n+1\n"));

    post("/rollback/a.txt?release=1&review=auto").statusCode(202).body("request", equalTo(1));
    get("/change-requests/1").body("changes[0].rollback", equalTo(1));
    approveAndPublish(1);

    get("/history/a.txt").body("releases[0].action", equalTo("rolled-back"));
  }

  @Test
  void aReviewedRestorePostponesSettingsAndKeepsTheApprovals() {
    Http.put(namespace, "a.txt", "saved");
    byte[] backup = backupOfNamespace();
    Http.put(namespace, "a.txt", "broken");
    configure("{\"approvals\": 1, \"description\": \"later\"}");

    post("/restore?review=auto", backup)
        .statusCode(202)
        .body("warnings", hasItem(containsString("Repeat the restore")));
    get("").body("approvals", equalTo(1));
    approveAndPublish(1);

    get("/configs/a.txt").body(equalTo("saved"));
    post("/restore?review=auto", backup)
        .statusCode(200)
        .body("unchanged", equalTo(1))
        .body("warnings", hasItem(containsString("Not restored (approvals: 1 -> 0)")))
        .body("warnings", hasItem(containsString("description: later -> ")));
    get("").body("approvals", equalTo(1));
  }

  /** Leaves out the other tests' data, which may exceed the limit of an upload. */
  private byte[] backupOfNamespace() {
    var part = new ByteArrayOutputStream();
    try (var all = given().get(Http.API + "/cluster/backup").asInputStream()) {
      BackupFormat.write(BackupFormat.read(all).extract(namespace, ""), part);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return part.toByteArray();
  }

  @Test
  void previewsAChangeRequest() {
    Http.put(namespace, "a.yaml", "a: 1\n");

    Function<String, ValidatableResponse> preview =
        content ->
            given()
                .contentType(ContentType.JSON)
                .body(
                    "{\"changes\": [{\"item\": \"a.yaml\", \"content\": \"%s\", \"owner\": \"ann\"}]}"
                        .formatted(content))
                .post(url + "/change-requests?dryRun=true&diff=true")
                .then();
    preview
        .apply("a: 2")
        .statusCode(200)
        .body("steps[0].unified", containsString("+a: 2"))
        .body("steps[0].metadata", hasItem(Map.of("field", "owner", "after", "ann")));
    preview.apply("a: [").statusCode(422).body("code", equalTo("invalid-content"));
    get("/change-requests").body("requests", empty());
  }

  @Test
  void listsAndReadsALargeRequestInBoundedPages() {
    String[] files = new String[2_000];
    for (int i = 0; i < files.length; i += 2) {
      files[i] = "docs/%03d.txt".formatted(i / 2);
      files[i + 1] = "x".repeat(3_000);
    }
    post("/import?review=always", Zips.of(files)).statusCode(202).body("created", equalTo(1_000));
    get("/change-requests")
        .body("requests[0].items", hasSize(32))
        .body("requests[0].itemCount", equalTo(1_000));

    List<String> names = new ArrayList<>();
    for (String after = ""; after != null; ) {
      JsonPath page = given().queryParam("after", after).get(url + "/change-requests/1").jsonPath();
      assertTrue(page.getList("changes").size() < 400);
      names.addAll(page.getList("changes.item"));
      after = page.getString("next");
    }
    assertEquals(1_000, Set.copyOf(names).size());
    assertEquals(1_000, names.size());

    approveAndPublish(1);
    post("/import", Zips.of(files)).body("unchanged", equalTo(1_000));
  }
}
