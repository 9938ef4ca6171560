package dev.muster.protocol.rest.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.access.identity.Identity;
import dev.muster.config.ConfigLimits;
import dev.muster.config.change.HarmRule;
import dev.muster.config.change.Rename;
import dev.muster.config.change.request.ChangePipeline.ReviewMode;
import dev.muster.config.change.request.Submission;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Renaming;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.rest.TokensOnly;
import dev.muster.service.Call;
import dev.muster.service.Caller;
import dev.muster.service.Policy;
import dev.muster.service.config.transfer.ChangeOptions;
import dev.muster.service.config.transfer.ChangeService;
import dev.muster.service.config.transfer.Transfer;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests renames and the deletion of folders, on a node that has tokens and a master key. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class FolderChangesTest extends AccessFixture {
  private String namespace;

  @Inject ReplicatedStore store;
  @Inject Policy policy;
  @Inject ChangeService changes;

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
        .body("releases.release", contains(3, 2, 1))
        .body("releases.formerName", contains(null, "old/db.yaml", "old/db.yaml"));
    as(heir).get(url("/configs/new/db.yaml?release=1")).then().statusCode(403);
    as(heir).get(url("/diff/new/db.yaml?from=1")).then().statusCode(403);
    post(heir, "/history/new/db.yaml?rollback=1").statusCode(403);
    post(heir, "/rollback/new/db.yaml?release=1").statusCode(403);
    as(heir).get(url("/history/old/db.yaml")).then().statusCode(403);
    as(heir).get(url("/configs/old/db.yaml?release=1")).then().statusCode(403);
    as(admin)
        .get("/api/v1/audit?subject=namespaces/" + namespace + "/configs/old")
        .then()
        .body("records.action", hasItem("config.rename"))
        .body(containsString("\"to\":\"new\""));
  }

  @Test
  void aRenamedItemHasOneHistoryAndKeepsItsDates() {
    put("a.yaml?secret=true", "password: first");
    put("a.yaml", "password: second");
    String dates = "items.collect { [it.created, it.modified] }";
    List<Object> before = as(admin).get(url("/configs")).path(dates);
    post(admin, "/rename/a.yaml?to=b.yaml").statusCode(200);

    as(admin).get(url("/configs")).then().body(dates, equalTo(before));
    as(admin)
        .get(url("/diff/b.yaml?from=1"))
        .then()
        .body("unified", containsString("-password: first"))
        .body("from.formerName", equalTo("a.yaml"));
    post(admin, "/history/a.yaml?rollback=1").body("code", equalTo("inapplicable-change"));
    post(admin, "/history/b.yaml?rollback=1").statusCode(200).body("release", equalTo(4));
    assertEquals("password: first", as(admin).get(url("/configs/b.yaml")).asString());
  }

  @Test
  void releasesWhoseNumbersAreTakenCanBePagedComparedAndRestored() {
    put("b.yaml", "of: b");
    as(admin).delete(url("/configs/b.yaml")).then().statusCode(200);
    put("a.yaml", "pool: 1");
    put("a.yaml", "pool: 2");
    post(admin, "/rename/a.yaml?to=b.yaml").statusCode(200);

    int next = as(admin).get(url("/history/b.yaml?limit=2")).path("next");
    List<Integer> rest =
        as(admin).get(url("/history/b.yaml?before=" + next)).path("releases.release");
    assertEquals(List.of(2, 1), rest.subList(1, 3));
    int first = rest.getFirst();
    as(admin).get(url("/configs/b.yaml?release=-x")).then().statusCode(400);
    assertEquals("of: b", as(admin).get(url("/configs/b.yaml?release=1")).asString());
    assertEquals("pool: 1", as(admin).get(url("/configs/b.yaml?release=" + first)).asString());
    as(admin).get(url("/diff/b.yaml?from=" + first)).then().body(containsString("-pool: 1"));
    post(admin, "/rollback/b.yaml?release=" + first).statusCode(200);
    assertEquals("pool: 1", as(admin).get(url("/configs/b.yaml")).asString());
  }

  @Test
  void noFormerNameShowsASecretFromTheResponseOn() {
    put("old/a.yaml", "password: hunter2");
    put("old/reused.yaml", "password: hunter2");
    post(admin, "/rename/old?to=new").statusCode(200);
    put("old/reused.yaml", "another: item");
    String reader = token("read", "read");

    for (String name : List.of("a.yaml", "reused.yaml")) {
      put("new/" + name + "?secret=true", "password: hunter2");
      as(reader).get(url("/configs/old/" + name + "?release=1")).then().statusCode(403);
      as(reader).get(url("/diff/old/" + name + "?from=1&to=2")).then().statusCode(403);
    }
    as(reader)
        .get(url("/changes?diff=true"))
        .then()
        .statusCode(200)
        .body(not(containsString("hunter2")));
    as(reader).get(url("/configs/old/reused.yaml?release=3")).then().statusCode(200);
  }

  @Test
  void includesAreRewrittenIfTheCallerMayEditThem() {
    put("old/db.yaml", "db: prod");
    put("cart.yaml", "muster.include: old/db.yaml");
    post(token("read,publish", "read,publish"), "/rename/old?to=new")
        .statusCode(403)
        .body(not(containsString("cart")));
    post(admin, "/rename/old?to=new&dryRun=true&diff=true")
        .body("steps.unified", hasItem(containsString("+muster.include: new/db.yaml")));
    post(admin, "/rename/old?to=new").statusCode(200).body("replaced", equalTo(1));
  }

  @Test
  void theLoserOfTwoRenamesGetsAConflict() {
    put("a.yaml", "a: 1");
    // A request cannot be paused after its plan, so the loser takes the service's two steps itself.
    State state = store.linearizable().join();
    var renaming = new Renaming("a.yaml", "loser.yaml");
    var call = new Call(policy, new Caller(Identity.ANYONE, "127.0.0.1", "", null, Map.of()));
    var options = new ChangeOptions(false, false, ReviewMode.NEVER, null);
    Submission planned =
        changes.prepare(
            call,
            state,
            namespace,
            Rename.changes(state, namespace, renaming),
            Origin.DIRECT.withRenaming(renaming),
            "",
            HarmRule.NONE,
            options);

    post(admin, "/rename/a.yaml?to=winner.yaml").statusCode(200);

    var loser = changes.submit(call, planned, Transfer.Source.of(""), options);
    var loss =
        assertThrows(MusterException.class, () -> loser.await().atMost(Duration.ofMinutes(1)));
    assertEquals(ErrorCode.REVISION_CONFLICT, loss.code());
    assertEquals(List.of("winner.yaml"), items());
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
    post(admin, "/rename/old?to=strict/old")
        .statusCode(422)
        .body("code", equalTo("schema-violation"));
    for (String to : List.of("same", "new")) {
      post(admin, "/rename/old?dryRun=true&to=" + to)
          .statusCode(200)
          .body("warnings", not(hasItem(containsString("schema"))));
    }
    post(admin, "/rename/old/a.yaml?to=a.yaml&dryRun=true")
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
  void undoingAFoldersDeletionBringsItsSecretsBack() {
    put("old/a.yaml", "a: 1");
    put("old/db.yaml?secret=true", "password: first");
    put("old/db.yaml", "password: second");
    String revision = post(admin, "/delete-folder/old").extract().header("Muster-Revision");

    post(admin, "/rollback?revision=" + revision).statusCode(200);

    assertEquals("password: second", as(admin).get(url("/configs/old/db.yaml")).asString());
    as(token("read", "read")).get(url("/configs/old/db.yaml")).then().statusCode(403);
  }

  @Test
  void aNewExtensionIsNotSaidToLoseAgainstTheOldOne() {
    put("cart.yml", "a: 1");
    var renamed = post(admin, "/rename/cart.yml?to=cart.yaml").statusCode(200).extract();
    assertEquals(List.of(), renamed.jsonPath().getList("warnings"));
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
