package dev.muster.protocol.rest.config;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.contains;
import static org.hamcrest.Matchers.containsString;
import static org.hamcrest.Matchers.equalTo;
import static org.hamcrest.Matchers.nullValue;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.config.effective.EffectiveConfigTestBase;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.response.ValidatableResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class PublishWarningsTest extends EffectiveConfigTestBase {
  private ValidatableResponse send(String method, String target, String body) {
    return given()
        .contentType(method.equals("POST") ? "application/json" : "text/plain; charset=utf-8")
        .body(body)
        .request(method, Http.API + "/namespaces/" + namespace + "/" + target)
        .then();
  }

  private static void assertWarns(ValidatableResponse response, String text) {
    response.body("warnings", contains(containsString(text)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cart/application.yml | - a | must be a mapping",
        "application.yml | muster.include: db.yml | includes 'db.yml'",
        "cart-prod.yml | {a: \"${b}\", b: \"${a}\"} | with profile prod fails: Circular reference in cart-prod.yml",
        "cart.yml | {\"%qa.a\": \"${b}\", b: \"${a}\"} | with profile qa",
        "cart.yml | spring.profiles: (a | malformed",
        "till.env | A=1 | not a layer",
        "cart+eu.yml?labels=for.zone=eu | {a: \"${b}\", b: \"${a}\"} | a -> b -> a"
      })
  void aLayerThatBreaksAConfigurationIsPublishedWithAWarning(
      String item, String content, String warning) {
    assertWarns(send("PUT", "configs/" + item, content).statusCode(201), warning);
  }

  @Test
  void warnsOfANewItemThatAnotherExtensionOverrides() {
    put("cart.yml", "pool: 1");
    send("PUT", "configs/cart.yaml", "pool: 2")
        .statusCode(422)
        .body("detail", containsString("'cart.yml' has that key"));
    String change = "{\"changes\": [{\"item\": \"cart.yaml\", \"content\": \"size: 2\"}]}";
    String warning = "cart.yml takes precedence";
    assertWarns(send("POST", "change-requests?author=ci&dryRun=true", change), warning);
    assertWarns(send("PUT", "configs/cart.yaml", "size: 2"), warning);
    send("PUT", "configs/cart.yaml", "pool: 3").statusCode(200).body("warnings", nullValue());
    send("PUT", "configs/cart.properties", "pool=4").statusCode(201).body("warnings", nullValue());
  }

  @Test
  void everyWayToChangeAnItemOfABrokenApplicationWarns() {
    put("shared/db.yml", "host: db1");
    send("PUT", "configs/cart/application.yml", "muster.include: shared/db.yml\nurl: ${host}")
        .statusCode(201)
        .body("warnings", nullValue());
    put("shared/db.yml?allow=break", "host: y${url}");
    assertWarns(
        send("PUT", "rollouts/shared/db.yml?percent=1", "host: ${url}"), "host -> url -> host");
    send("POST", "rollouts/shared/db.yml?promote=true", "").statusCode(200);
    assertWarns(send("PUT", "properties/shared/db.yml?key=host", "x${url}"), "host -> url -> host");
    assertWarns(send("DELETE", "configs/shared/db.yml", ""), "includes 'shared/db.yml'");
  }

  @Test
  void doesNotWarnAboutUnrelatedBrokenConfiguration() {
    put("cart.yml", "a: ${b}\nb: ${a}");
    send("PUT", "configs/billing.yml", "b: ${c:1}").statusCode(201).body("warnings", nullValue());
    send("PUT", "configs/flow-rules.json", "[1]").statusCode(201).body("warnings", nullValue());
  }

  @Test
  void aChangeRequestWarnsBeforeItIsPublished() {
    put("shared/db.yml", "host: db1");
    put("cart.yml", "muster.include: [shared/db.yml, missing.yml]");
    int number =
        send(
                "POST",
                "change-requests?author=ci",
                "{\"changes\": [{\"item\": \"shared/db.yml\", \"delete\": true}]}")
            .statusCode(201)
            .extract()
            .path("number");
    assertWarns(
        given().get(Http.API + "/namespaces/" + namespace + "/change-requests/" + number).then(),
        "includes 'shared/db.yml'");
  }

  @Test
  void transferWarnsAboutProfileFilesInWrongFolder() {
    String source = Http.createNamespace();
    Http.put(source, "gateway/shop-gateway-prod.yml", "k: 1");
    assertWarns(send("POST", "copy?from=" + source, ""), "root=FOLDER");
  }

  @Test
  void aTransferIsCheckedAsAWhole() {
    String source = Http.createNamespace();
    Http.put(source, "billing.yml", "muster.include: shared/db.yml");
    Http.put(source, "cart.yml", "muster.include: shared/mq.yml");
    Http.put(source, "shared/db.yml", "host: db1");
    assertWarns(
        send("POST", "copy?from=" + source, "").statusCode(200), "includes 'shared/mq.yml'");
  }

  @Test
  void theLastDefinitionOfARepeatedPropertyWinsWithAWarning() {
    String content = "pool=1\ntimeout=5\npool=3\n";
    String warning = "shop.properties, line 3: Key 'pool' overrides its definition on line 1.";
    assertWarns(send("PUT", "configs/shop.properties", content).statusCode(201), warning);
    send("GET", "effective/shop?as=flat", "").body("pool", equalTo("3"));
    send("PUT", "properties/shop.properties?key=pool", "4").statusCode(200);
    send("GET", "effective/shop?as=flat", "").body("pool", equalTo("4"));
    send("DELETE", "properties/shop.properties?key=pool", "").body("warnings", nullValue());
    send("GET", "configs/shop.properties", "").body(equalTo("timeout=5\n"));
    assertWarns(send("PUT", "rollouts/shop.properties?percent=1", content), warning);
  }
}
