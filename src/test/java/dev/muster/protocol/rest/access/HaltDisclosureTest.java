package dev.muster.protocol.rest.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who sees the keys that a halt names. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class HaltDisclosureTest extends AccessFixture {
  private String address;
  private String base;

  @BeforeEach
  void createNamespace() {
    address = "/namespaces/" + uniqueName("halts");
    base = "/api/v1" + address;
    as(admin).put(base).then().statusCode(201);
    write("/configs/till.yml", "pool: 1");
  }

  @Test
  void aTeamSeesOnlyTheKeysOfItsOwnFiles() {
    write("/configs/vault.yml", "door: 1");
    var plan = Map.of("steps", "50:1h,100", "failures", 1);
    var changes =
        List.of(
            Map.of("item", "till.yml", "content", "pool: 2", "rollout", plan),
            Map.of("item", "vault.yml", "content", "door: 2", "rollout", plan));
    as(admin)
        .contentType(ContentType.JSON)
        .body(Map.of("changes", changes))
        .post(base + "/change-requests")
        .then()
        .statusCode(201);
    as(admin).post(base + "/change-requests/1?action=publish").then().statusCode(200);
    reject("till.yml", "a");
    reject("vault.yml", "b");

    assertTrue(
        why(admin).endsWith("`pool` in till.yml. The change edits `door` in vault.yml."),
        why(admin));
    String shown = why(tokenWithGrant("read", address + "/configs/till.yml"));
    assertTrue(
        shown.matches(".*See the log of a around \\S+ The change edits `pool` in till.yml."),
        shown);
  }

  @Test
  void theKeysOfASecretAreNotNamed() {
    write("/configs/till.yml?secret=true", "pool: 1");
    write("/rollouts/till.yml?clients=a", "hunter2: 1");
    reject("till.yml", "a");
    assertTrue(why(admin).endsWith("The change edits till.yml."), why(admin));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theTimelineKeepsTheKeysUntilTheItemIsSecretOrPurged(boolean isPurged) {
    write("/rollouts/till.yml?clients=a", "pool: 2");
    reject("till.yml", "a");
    String why = why(admin);
    as(admin).delete(base + "/rollouts/till.yml").then().statusCode(200);
    assertEquals(why, as(admin).get(base + "/changes").path("changes[0].why"));
    assertTrue(why.contains("`pool`"), why);

    if (isPurged) {
      as(admin).delete(base + "/history/till.yml").then().statusCode(200);
    } else {
      write("/configs/till.yml?secret=true", "pool: 1");
    }
    String timeline = as(admin).get(base + "/changes").asString();
    assertTrue(timeline.contains("See the log") && !timeline.contains("pool"), timeline);
  }

  private void reject(String item, String client) {
    int revision = as(admin).get(base + "/rollouts/" + item).path("rollout.revision");
    as(admin)
        .header("Muster-Client", client)
        .put(base + "/reports/" + item + "?failed=no&revision=" + revision)
        .then()
        .statusCode(200);
  }

  private String why(String token) {
    String path = base + "/rollouts/till.yml";
    Await.until("the halt", () -> "halted".equals(as(token).get(path).path("rollout.state")));
    return as(token).get(path).path("rollout.why");
  }

  private void write(String path, String content) {
    var response =
        as(admin)
            .contentType("application/yaml")
            .body(content.getBytes(StandardCharsets.UTF_8))
            .put(base + path);
    assertTrue(response.statusCode() < 300, response::asString);
  }
}
