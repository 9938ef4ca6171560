package dev.muster.protocol.rest.access;

import static io.restassured.RestAssured.given;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import io.restassured.http.ContentType;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.junit.jupiter.api.BeforeEach;

/** Creates roles and tokens on a node that requires them. */
abstract class AccessFixture {
  static final String ACCESS = "/api/v1/access";
  private static final AtomicInteger NAMES = new AtomicInteger();

  @ConfigProperty(name = "muster.data.dir")
  Path data;

  String admin;

  @BeforeEach
  void readAdminToken() throws IOException {
    Path file = data.resolve("admin-token");
    Await.until("the initial token file exists", () -> Files.exists(file));
    admin = Files.readString(file).trim();
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    Await.until(
        "the initial token is accepted", () -> as(admin).get(ACCESS + "/me").statusCode() == 200);
  }

  static RequestSpecification as(String token) {
    return given().header("Authorization", "Bearer " + token);
  }

  static String uniqueName(String prefix) {
    return prefix + "-" + NAMES.incrementAndGet();
  }

  Response putRole(String name, String body, String header, String value) {
    return as(admin)
        .contentType(ContentType.JSON)
        .header(header, value)
        .body(body)
        .put(ACCESS + "/roles/" + name);
  }

  /** Creates a token whose role grants the comma-separated verbs on the address. */
  String tokenWithGrant(String verbs, String on) {
    String role = uniqueName("role");
    putRole(
            role,
            "{\"grants\":[{\"verbs\":[\"%s\"],\"on\":\"%s\"}]}"
                .formatted(verbs.replace(",", "\",\""), on))
        .then()
        .statusCode(201);
    return tokenWithRole(role);
  }

  String tokenWithRole(String roles) {
    return createToken(
            "{\"name\":\"%s\",\"roles\":[%s]}".formatted(uniqueName("token"), quoted(roles)))
        .then()
        .statusCode(201)
        .extract()
        .path("token");
  }

  private static String quoted(String roles) {
    return roles.isEmpty() ? "" : "\"" + roles + "\"";
  }

  Response createToken(String body) {
    return as(admin).contentType(ContentType.JSON).body(body).post(ACCESS + "/tokens");
  }

  Response putRole(String name, String body) {
    return as(admin).contentType(ContentType.JSON).body(body).put(ACCESS + "/roles/" + name);
  }
}
