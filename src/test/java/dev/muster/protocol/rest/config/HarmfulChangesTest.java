package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.hasItem;
import static org.hamcrest.Matchers.lessThan;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.config.effective.EffectiveConfigTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class HarmfulChangesTest extends EffectiveConfigTestBase {
  private static final String DELETION =
      "{\"changes\": [{\"item\": \"shared/db.yaml\", \"delete\": true}]}";

  private ValidatableResponse send(String method, String target, String body) {
    String type =
        switch (method) {
          case "POST" -> "application/json";
          case "PATCH" -> "application/merge-patch+json";
          default -> "text/plain; charset=utf-8";
        };
    return given()
        .config(Http.EXACT_CONTENT_TYPE)
        .contentType(type)
        .body(body)
        .request(method, Http.API + "/namespaces/" + namespace + "/" + target)
        .then();
  }

  private void run(String application) {
    given()
        .header("Muster-Client", application + "@a")
        .get(path(application, ""))
        .then()
        .statusCode(200);
    Await.until(
        "the process is recorded",
        () ->
            send("GET", "applications/" + application, "")
                .extract()
                .asString()
                .contains(application + "@a"));
  }

  private void runCart() {
    put("shared/db.yaml", "host: db1");
    put("cart.yaml", "muster.include: shared/db.yaml\nurl: ${host}\n");
    run("cart");
  }

  private static ValidatableResponse assertRefused(ValidatableResponse response, String harm) {
    return response
        .statusCode(409)
        .body("code", equalTo("harmful-change"))
        .body("harms.harm", contains(harm))
        .body("allow", equalTo(harm))
        .body("detail", containsString("--allow " + harm));
  }

  private int latestRevision() {
    return send("GET", "changes", "").extract().path("changes[0].revision");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          break | DELETE | configs/shared/db.yaml?             | ''
          break | POST   | delete-folder/shared?               | ''
          break | PUT    | configs/shared/db.yaml?             | host: ${url}
          break | PUT    | properties/shared/db.yaml?key=host& | ${url}
          break | PATCH  | configs/shared/db.yaml?             | {"host": "${url}"}
          break | PUT    | rollouts/shared/db.yaml?percent=1&  | host: ${url}
          break | PUT    | configs/application.yaml?           | muster.include: missing.yaml
          drop  | DELETE | configs/cart.yaml?                  | ''
          drop  | POST   | rename/cart.yaml?to=basket.yaml&    | ''
          empty | PUT    | configs/cart.yaml?                  | '# Carturl: x'
          empty | PUT    | configs/cart.yaml?                  | ''
          empty | PUT    | configs/cart.yaml?                  | '  '
          empty | PUT    | rollouts/cart.yaml?percent=1&       | ''
          """)
  void aHarmIsRefusedUntilItIsNamed(String harm, String method, String target, String body) {
    runCart();
    int before = latestRevision();
    assertRefused(send(method, target + "author=ann", body), harm);
    assertRefused(send(method, target + "allow=shared", body), harm, "shared");
    assertEquals(before, latestRevision());

    send(method, target + "allow=" + harm, body).statusCode(lessThan(300));
    send("GET", "changes", "").body("changes[0].allowed", contains(harm));
  }

  private static void assertRefused(ValidatableResponse response, String harm, String allowed) {
    response
        .statusCode(409)
        .body("harms.harm", contains(harm))
        .body("allow", equalTo(harm + "," + allowed));
  }

  @Test
  void aRefusalNamesTheItemsTheApplicationsAndTheCause() {
    runCart();
    assertRefused(send("DELETE", "configs/shared/db.yaml", ""), "break")
        .body("harms[0].items", contains("shared/db.yaml"))
        .body("harms[0].applications", contains("cart"))
        .body("harms[0].detail", containsString("cart.yaml, line 1, includes 'shared/db.yaml'"));
    get("cart", "").statusCode(200);
    send("DELETE", "configs/shared/db.yaml?allow=all", "")
        .statusCode(400)
        .body("parameter", equalTo("allow"));
  }

  @Test
  void everyHarmNamesTheRunningApplicationsThatReadItsItems() {
    runCart();
    put("pay.yaml", "fee: 1");
    run("pay");
    assertRefused(send("PUT", "configs/shared/db.yaml", ""), "empty")
        .body("harms[0].applications", contains("cart"))
        .body("detail", containsString("running processes of 'cart'"));
  }

  @Test
  void nullIsNothingButANewEmptyFileIsNoHarm() {
    put("web/flags.json", "{\"a\": 1}");
    assertRefused(send("PATCH", "configs/web/flags.json", "null"), "empty");
    assertRefused(send("PUT", "configs/web/flags.json", "null\n"), "empty");
    assertRefused(send("PUT", "configs/web/flags.json", "{}"), "empty");
    send("PATCH", "configs/web/flags.json", "{\"a\": null}").statusCode(200);
    send("PUT", "configs/notes.txt", "").statusCode(201);
    send("PUT", "configs/notes.txt", "\n").statusCode(200);
  }

  @Test
  void aDryRunHasTheSameVerdictAndThePlan() {
    runCart();
    String source = Http.createNamespace();
    Http.put(source, "shared/db.yaml", "host: ${url}");
    for (String target : List.of("copy?from=" + source, "promote?from=" + source)) {
      String picks =
          target.startsWith("copy") ? "" : "{\"items\": [{\"name\": \"shared/db.yaml\"}]}";
      assertRefused(send("POST", target + "&dryRun=true", picks), "break")
          .body("transfer.steps.name", contains("shared/db.yaml"))
          .body("transfer.warnings", not(hasItem(containsString("fails"))));
      assertRefused(send("POST", target, picks), "break").body("transfer", nullValue());
      send("POST", target + "&dryRun=true&allow=break", picks).statusCode(200);
    }
    send("POST", "copy?allow=break&from=" + source, "")
        .statusCode(200)
        .body("replaced", equalTo(1));
  }

  @Test
  void everyWayInRefusesToDropAFile() {
    runCart();
    String source = Http.createNamespace();
    Http.put(source, "shared/db.yaml", "host: db1");
    Http.put(source, "settings/cart.yaml", "url: db1");
    Map<String, String> requests =
        Map.of(
            "copy?mode=mirror&from=" + source,
            "",
            "promote?from=" + source,
            "{\"items\": [{\"name\": \"cart.yaml\"}]}",
            "change-requests?author=ann",
            DELETION.replace("shared/db.yaml", "cart.yaml"));
    requests.forEach((target, body) -> {
      assertRefused(send("POST", target + "&dryRun=true", body), "drop");
      assertRefused(send("POST", target, body), "drop")
          .body("harms[0].items", contains("cart.yaml"))
          .body("harms[0].applications", contains("cart"));
      send("POST", target + "&dryRun=true&allow=drop", body).statusCode(200);
    });
  }

  @Test
  void aRequestIsCheckedWhenItOpensAndShowsWhatWasAllowed() {
    runCart();
    assertRefused(send("POST", "change-requests?author=ann&dryRun=true", DELETION), "break");
    assertRefused(send("POST", "change-requests?author=ann", DELETION), "break");
    send("POST", "change-requests?author=ann&allow=break", DELETION).statusCode(201);
    send("GET", "change-requests/1", "")
        .body("request.allowed", contains("break"))
        .body("blocked", nullValue());
    send("POST", "change-requests/1?action=publish", "").statusCode(200);
    send("GET", "changes", "").body("changes[0].allowed", contains("break"));
  }

  @Test
  void aRequestIsCheckedAgainWhenItIsPublished() {
    put("shared/db.yaml", "host: db1");
    send("POST", "change-requests?author=ann", DELETION).statusCode(201);
    runCart();
    send("GET", "change-requests/1", "")
        .body("blocked", equalTo("harmful-change"))
        .body("harms[0].applications", contains("cart"));
    assertRefused(send("POST", "change-requests/1?action=publish", ""), "break");
    send("POST", "change-requests/1?action=publish&allow=break", "").statusCode(200);
    send("GET", "change-requests/1", "").body("request.allowed", contains("break"));
  }

  @Test
  void aRolloutReplacesAColleaguesOnlyIfItNamesItsRevision() {
    put("cart.yaml", "a: 1");
    String target = "rollouts/cart.yaml?percent=1&author=";
    send("PUT", target + "ann", "a: 2").statusCode(201);
    assertRefused(send("PUT", target + "bob", "a: 3"), "overwrite");
    given()
        .header("If-Match", send("GET", "rollouts/cart.yaml", "").extract().header("ETag"))
        .body("a: 3")
        .put(Http.API + "/namespaces/" + namespace + "/" + target + "bob")
        .then()
        .statusCode(200);
  }

  @Test
  void aRebaseNamesTheValueThatItWouldDiscard() {
    put("cart.yaml", "a: 1");
    send(
            "POST",
            "change-requests?author=ann",
            "{\"changes\": [{\"item\": \"cart.yaml\", \"content\": \"a: 2\"}]}")
        .statusCode(201);
    put("cart.yaml", "a: 99");
    assertRefused(send("POST", "change-requests/1?action=rebase", ""), "overwrite")
        .body("detail", containsString("the key 'a'"));
    send("POST", "change-requests/1?action=rebase&allow=overwrite", "").statusCode(200);
  }

  @Test
  void oneApplicationsRollbackLeavesOthersAlone() {
    put("application.yaml", "host: db1");
    put("cart.yaml", "a: 1");
    String rollback = "rollback?app=cart&to=" + latestRevision();
    put("application.yaml", "host: db2");
    put("cart.yaml", "a: 2");
    send("POST", rollback + "&dryRun=true", "").statusCode(200); // Nobody shares the file yet.
    put("pay.yaml", "b: 1");

    assertRefused(send("POST", rollback, ""), "shared")
        .body("harms[0].items", contains("application.yaml"))
        .body("harms[0].applications", contains("pay"))
        .body("detail", containsString("--no-shared"));
    send("POST", rollback + "&shared=false", "")
        .statusCode(200)
        .body("steps.name", contains("cart.yaml"));
    send("POST", rollback + "&allow=shared", "")
        .statusCode(200)
        .body("steps.name", contains("application.yaml"));
  }

  @Test
  void aFreezeIsReportedBeforeAHarm() {
    put("cart.yaml", "a: 1");
    given()
        .contentType("application/json")
        .body(
            "{\"freezes\": [{\"from\": \"2020-01-01T00:00:00Z\", \"until\": \"2120-01-01T00:00:00Z\", \"reason\": \"sale\"}]}")
        .put(Http.API + "/namespaces/" + namespace)
        .then()
        .statusCode(200);
    send("PUT", "configs/cart.yaml", "").statusCode(409).body("code", equalTo("frozen"));
  }

  @Test
  void anotherProductsClientIsNotChecked() {
    runCart();
    given().delete("/v1/kv/shared/db.yaml?ns=" + namespace).then().statusCode(200);
    send("GET", "configs/shared/db.yaml", "").statusCode(404);
  }
}
