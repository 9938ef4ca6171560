package dev.muster.protocol.rest.config.review;

import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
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
    as(admin).body("muster.include: db.yaml").put(namespace + "/configs/cart.yaml").then().statusCode(201);
    String cart = token("cart-" + name, "read", "/namespaces/" + name + "/configs");
    as(cart).header("Muster-Client", "cart@a").get(namespace + "/effective/cart").then().statusCode(200);
    Await.until("the process is recorded", () -> as(admin).get(namespace + "/applications/cart").asString().contains("cart@a"));
  }

  @Test
  void aRefusalNamesNoApplicationOrFileThatTheCallerMayNotSee() {
    String owner = token("db-" + name, "publish", "/namespaces/" + name + "/configs/db.yaml");
    as(owner).delete(namespace + "/configs/db.yaml").then().statusCode(409)
        .body("harms[0].applications", empty())
        .body("detail", containsString("an application"))
        .body(not(containsString("cart")));
  }

  @Test
  void aLockoutIsABreakAndTheAuditLogKeepsWhatWasAllowed() {
    String item = namespace + "/configs/db.yaml";
    as(admin).body("host: db2").put(item + "?secret=true").then().statusCode(409)
        .body("harms[0].harm", equalTo("break"))
        .body("detail", containsString("The token 'cart-" + name + "' lacks reveal:"));

    as(admin).body("host: db2").put(item + "?secret=true&allow=break").then().statusCode(200);
    as(admin).get(Http.API + "/audit?subject=" + item.substring(Http.API.length() + 1)).then()
        .body(containsString("\"allow\":\"break\""));
  }
}
