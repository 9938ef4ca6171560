package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;

import dev.muster.cli.CliFixture;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.config.EncoderConfig;
import io.restassured.config.RestAssuredConfig;
import io.restassured.http.ContentType;
import io.restassured.response.ValidatableResponse;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Publishes files that are valid, but were damaged on their way: by curl, or by a web page. */
@QuarkusTest
class DamagedTextTest extends CliFixture {
  private static final String CURL = "application/x-www-form-urlencoded";
  private static final String PASTED = "server:\n  port:" + (char) 0xa0 + "8080\n";

  private ValidatableResponse put(String path, String type, String body) {
    var asIs =
        EncoderConfig.encoderConfig()
            .appendDefaultContentCharsetToContentTypeIfUndefined(false)
            .defaultContentCharset(UTF_8)
            .encodeContentTypeAs(type, ContentType.TEXT);
    return given()
        .config(RestAssuredConfig.config().encoderConfig(asIs))
        .contentType(type)
        .body(body)
        .put(api(path))
        .then();
  }

  @Test
  void refusesALineThatHasSwallowedTheOtherKeys() {
    String item = "/configs/cart.properties";
    put(item, CURL, "pool=5\ndb=prod\nzone=a\n").statusCode(201);
    put("/configs/cart.env", CURL, "export A=1\nB=2\n").statusCode(201);

    put(item, CURL, "pool=9db=prodzone=b")
        .statusCode(422)
        .body("detail", containsString("--data-binary"));
    put("/rollouts/cart.properties", CURL, "pool=9db=prodzone=b")
        .statusCode(422)
        .body("detail", containsString("--data-binary"));
    put("/configs/cart.env", CURL, "export A=3B=2").statusCode(422);
    put(item, "text/plain", "pool=9db=prodzone=b").statusCode(200);
  }

  @Test
  void acceptsAnOrdinaryLine() {
    String item = "/configs/cart.properties";
    put(item, CURL, "pool=5\ndb.pool=6\n").statusCode(201);
    put(item, CURL, "db.pool=7").statusCode(200);
    put(item, CURL, "db.pool=jdbc:h2?user=a&db.pool=1").statusCode(200);
    put("/configs/cart.yaml", CURL, "a: 1\nb: 2\n").statusCode(201);
    put("/configs/cart.yaml", CURL, "{a: 1, b: 3}").statusCode(200);
  }

  @Test
  void refusesANoBreakSpaceInAWriteAndInAFolder() throws IOException {
    put("/configs/cart.yaml", "application/yaml", PASTED)
        .statusCode(422)
        .body("detail", containsString("U+00A0"), "problems[0].line", equalTo(2));

    file("cart.yaml", PASTED);
    assertContains("U+00A0", exits(1, "apply", directory.toString(), "--dry-run").err());
  }

  @Test
  void aConsulClientMayWriteOneAndTheItemStaysEditable() {
    given()
        .body(PASTED.getBytes(UTF_8))
        .put("/ns/" + namespace + "/v1/kv/cart.yaml")
        .then()
        .statusCode(200);

    ok("config", "set", "cart.yaml", "enabled", "false");
  }
}
