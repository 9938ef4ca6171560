package dev.muster.protocol.rest.config.review;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what a refusal tells each caller, lockouts, and the audit log, with access control on. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class HarmAndAccessTest extends ReviewFixture {
  private String name = "";

  @BeforeEach
  void runCart() {
    name = namespace.substring(namespace.lastIndexOf('/') + 1);
    setReviewPolicy("{\"approvals\": 0}").statusCode(200);
    as(admin).body("host: db1").put(namespace + "/configs/db.yaml").then().statusCode(201);
    as(admin)
        .body("muster.include: db.yaml")
        .put(namespace + "/configs/cart.yaml")
        .then()
        .statusCode(201);
    String cart = token("cart-" + name, "read", "/namespaces/" + name + "/configs");
    as(cart)
        .header("Muster-Client", "cart@a")
        .get(namespace + "/effective/cart")
        .then()
        .statusCode(200);
    Await.until(
        "the process is recorded",
        () -> as(admin).get(namespace + "/applications/cart").asString().contains("cart@a"));
  }

  @Test
  void aRefusalNamesNoApplicationOrFileThatTheCallerMayNotSee() {
    String owner = token("db-" + name, "publish", "/namespaces/" + name + "/configs/db.yaml");
    as(owner)
        .delete(namespace + "/configs/db.yaml")
        .then()
        .statusCode(409)
        .body("harms[0].applications", empty())
        .body("detail", containsString("an application"))
        .body(not(containsString("cart")));
  }

  @Test
  void aLockoutIsABreakAndTheAuditLogKeepsWhatWasAllowed() {
    String item = namespace + "/configs/db.yaml";
    as(admin)
        .body("host: db2")
        .put(item + "?secret=true")
        .then()
        .statusCode(409)
        .body("harms[0].harm", equalTo("break"))
        .body("detail", containsString("The token 'cart-" + name + "' lacks reveal:"));

    as(admin).body("host: db2").put(item + "?secret=true&allow=break").then().statusCode(200);
    as(admin)
        .get(Http.API + "/audit?subject=" + item.substring(Http.API.length() + 1))
        .then()
        .body(containsString("\"allow\":\"break\""));
  }

  @Test
  void onlyItsOwnRollbackBringsASecretBack() {
    String secret = namespace + "/configs/till-prod.yaml";
    int point = as(admin).body("password: old").put(secret + "?secret=true").path("revision");
    String rollback = namespace + "/rollback?to=" + point;
    as(admin).body("a: 2").put(namespace + "/configs/till.yaml").then().statusCode(201);
    as(admin).post(rollback + "&dryRun=true").then().statusCode(200);
    int rotation = as(admin).body("password: new").put(secret).path("revision");

    as(admin).post(namespace + "/rollback?dryRun=true&revision=" + rotation).then().statusCode(200);
    for (String scope : List.of("", "&app=till")) {
      as(admin)
          .post(rollback + scope)
          .then()
          .statusCode(409)
          .body("allow", equalTo("secret"))
          .body("harms[0].items", contains("till-prod.yaml"));
    }
    as(admin).post(rollback + "&allow=secret").then().statusCode(200);
    assertEquals("password: old", read("till-prod.yaml"));
  }
}
