package dev.muster.examples.hello;

import static io.restassured.RestAssured.get;
import static io.restassured.RestAssured.given;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.is;

import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Test;

/** Runs against the server that Dev Services start. */
@QuarkusTest
class HelloTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final String muster = ConfigProvider.getConfig().getValue("muster.url", String.class);

  @Test
  void startsWithSeedAndAppliesUpdate() {
    get("/hello").then().body(is("Hello from Muster"));

    given()
        .contentType("application/yaml")
        .body("greeting: Hello again".getBytes(StandardCharsets.UTF_8))
        .put(muster + "/api/v1/namespaces/default/configs/hello.yaml")
        .then()
        .statusCode(200);

    await().atMost(TIMEOUT).untilAsserted(() -> get("/hello").then().body(is("Hello again")));
  }

  @Test
  void registersItself() {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            get(muster + "/api/v1/namespaces/default/services/hello/instances")
                .then()
                .body("instances.port", contains(RestAssured.port)));
  }
}
