package dev.muster.protocol.rest.access;

import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.empty;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.not;
import static org.hamcrest.Matchers.nullValue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes a secret {@code .env} file that a running process reads. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class SecretEnvFilePlanTest extends AccessFixture {
  private static final String MASK = "********";
  private static final String NEXT = "PASSWORD=hunter3\nSAME=hunter\nPOOL_SZIE=hunter5";
  private static final String LOSS = "Running processes of 'cart' lose the key POOL_SIZE.";
  private static final String KEYS = "applications.find { it.name == 'cart' }.keys";

  private String namespace;
  private String base;

  @BeforeEach
  void startTheProgram() {
    namespace = uniqueName("env");
    base = "/api/v1/namespaces/" + namespace;
    as(admin).put(base).then().statusCode(201);
    put(admin, "cart.env?secret=true", "PASSWORD=hunter2\nSAME=hunter\nPOOL_SIZE=hunter5");
    put(admin, "cart.properties", "port=1\nurl=db://${PASSWORD:none}");
    Await.that("the process and its read are recorded")
        .untilAsserted(() -> {
          as(admin)
              .header("Muster-Client", "cart@a")
              .get(base + "/effective/cart?envFiles=cart.env")
              .then()
              .statusCode(200);
          plan(admin, Map.of("cart.env", NEXT)).body("warnings", contains(LOSS));
        });
  }

  @AfterEach
  void deleteNamespace() {
    as(admin).delete(base + "?force=true").then().statusCode(200);
  }

  @Test
  void aPlanNamesTheKeysAndMasksEveryValueThatDependsOnTheSecret() {
    plan(admin, Map.of("cart.env", NEXT, "cart.properties", "port=2\nurl=db://${PASSWORD:none}"))
        .body(KEYS + ".key", contains("PASSWORD", "POOL_SIZE", "POOL_SZIE", "port", "url"))
        .body(KEYS + ".before", equalTo(Arrays.asList(MASK, MASK, null, "1", MASK)))
        .body(KEYS + ".after", equalTo(Arrays.asList(MASK, null, MASK, "2", MASK)));
  }

  @Test
  void aWriteWarnsOfTheLostKey() {
    put(admin, "cart.env", NEXT).body("warnings", contains(LOSS));
  }

  @Test
  void aKeyThatMovesToAnotherLayerIsNotLost() {
    plan(admin, Map.of("cart.env", NEXT, "cart.properties", "port=1\nurl=db\nPOOL_SIZE=5"))
        .body(not(containsString("Running processes")));
  }

  @Test
  void aCallerWithoutRevealLearnsNoKey() {
    String publisher = tokenWithGrant("read,publish", "/namespaces/" + namespace);

    plan(publisher, Map.of("cart.env", NEXT)).body(KEYS, empty()).body(not(containsString("POOL")));
    put(publisher, "cart.env", NEXT).body("warnings", nullValue());
  }

  private ValidatableResponse plan(String token, Map<String, String> contents) {
    List<Map<String, String>> changes =
        contents.entrySet().stream()
            .map(entry -> Map.of("item", entry.getKey(), "content", entry.getValue()))
            .toList();
    return as(token)
        .contentType(ContentType.JSON)
        .body(Map.of("changes", changes))
        .post(base + "/change-requests?dryRun=true")
        .then()
        .statusCode(200)
        .body(not(containsString("hunter")));
  }

  private ValidatableResponse put(String token, String target, String text) {
    return as(token)
        .body(text)
        .put(base + "/configs/" + target)
        .then()
        .body("revision", not(nullValue()));
  }
}
