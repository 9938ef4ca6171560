package dev.muster.protocol.contract;

import static io.restassured.RestAssured.given;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.hamcrest.Matchers.containsString;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.audit.AuditLog;
import dev.muster.audit.DenialBudget;
import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.TokensOnly;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the non-Java clients of Nacos and Apollo authenticate. */
@QuarkusTest
@TestProfile(TokensOnly.class)
class ForeignCredentialsTest {
  @ConfigProperty(name = "muster.data.dir")
  Path data;

  @Inject AuditLog auditLog;

  private final String namespace = "foreign-" + UUID.randomUUID();
  private String adminToken;

  @BeforeEach
  void createNamespaceAndRole() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the admin token exists", () -> Files.exists(file));
    adminToken = Files.readString(file).trim();
    Await.until(
        "the admin token is valid", () -> admin().get(Http.API + "/access/me").statusCode() == 200);
    admin().put(Http.API + "/namespaces/" + namespace).then().statusCode(201);
    admin()
        .contentType(ContentType.JSON)
        .body(
            Map.of(
                "grants",
                List.of(Map.of("verbs", List.of("read", "publish"), "on", "/namespaces"))))
        .put(Http.API + "/access/roles/" + namespace)
        .then()
        .statusCode(201);
  }

  @AfterEach
  void resetDenialBudget() {
    DenialBudget.reset(auditLog);
  }

  @Test
  void nacosAcceptsThePasswordInTheQueryOrTheForm() {
    String token = createToken(namespace);
    assertEquals(403, publish(namespace, "wrong").statusCode());
    assertEquals(200, publish(namespace, token).statusCode());
    assertEquals(
        "1",
        given()
            .queryParams("tenant", namespace, "dataId", "a", "username", "app", "password", token)
            .get("/nacos/v1/cs/configs")
            .asString());
  }

  @Test
  void nacosReportsANamespaceThatTheCallerMayNotCreate() {
    publish(namespace + "-new", createToken(namespace))
        .then()
        .statusCode(400)
        .body(containsString(namespace));
    publish(namespace + "-new", adminToken).then().statusCode(200);
  }

  @Test
  void apolloAcceptsASignatureOfEitherPath() throws GeneralSecurityException {
    byte[] key = UUID.randomUUID().toString().getBytes(UTF_8);
    admin()
        .body(key)
        .put(Http.itemPath(namespace, "cart/access-keys") + "?secret=true")
        .then()
        .statusCode(201);
    admin()
        .body("a=1")
        .put(Http.itemPath(namespace, "cart/application.properties"))
        .then()
        .statusCode(201);
    createToken(
        "key-" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, 16));
    String base = "/ns/" + namespace + "/apollo";
    String path = "/configs/cart/default/application?ip=127.0.0.1";
    Mac mac = Mac.getInstance("HmacSHA1");
    mac.init(new SecretKeySpec(key, "HmacSHA1"));
    Map.of(base + path, 200, path, 200, path + "0", 401)
        .forEach((signed, status) -> {
          long now = System.currentTimeMillis();
          byte[] signature = mac.doFinal((now + "\n" + signed).getBytes(UTF_8));
          given()
              .header("Timestamp", now)
              .header(
                  "Authorization", "Apollo cart:" + Base64.getEncoder().encodeToString(signature))
              .get(base + path)
              .then()
              .statusCode(status);
        });
  }

  private static Response publish(String tenant, String password) {
    return given()
        .formParams(
            "tenant",
            tenant,
            "dataId",
            "a",
            "content",
            "1",
            "username",
            "app",
            "password",
            password)
        .post("/nacos/v1/cs/configs");
  }

  private String createToken(String name) {
    return admin()
        .contentType(ContentType.JSON)
        .body(Map.of("name", name, "roles", List.of(namespace)))
        .post(Http.API + "/access/tokens")
        .path("token");
  }

  private RequestSpecification admin() {
    return given().header("Authorization", "Bearer " + adminToken);
  }
}
