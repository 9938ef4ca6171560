package dev.muster.protocol.http;

import static io.restassured.RestAssured.given;
import static org.hamcrest.Matchers.equalTo;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@QuarkusTest
class OriginsTest {
  @ParameterizedTest
  @CsvSource({
    "localhost:8080,        true",
    "LOCALHOST,             true",
    "127.0.0.1:8080,        true",
    "10.0.0.1,              true",
    "[::1]:8080,            true",
    "muster:8080,           true",
    "app.localhost,         true",
    "evil.example.org,      false",
    "evil.example.org:8080, false",
    "127.0.0.1.example.org, false",
    "evil.example.org.,     false",
    "localhost.example.org, false",
  })
  void recognizesHostsOutsidePublicDns(String host, boolean isLocal) {
    assertEquals(isLocal, Origins.isLocalHostName(host));
  }

  @Test
  void unauthenticatedNodeRejectsDnsRebinding() {
    given()
        .header("Host", "evil.example.org")
        .get("/api/v1/namespaces")
        .then()
        .statusCode(403)
        .body("code", equalTo("foreign-host"));
  }

  @ParameterizedTest
  @CsvSource({
    "Forwarded, for=192.0.2.1",
    "x-forwarded-for, 192.0.2.1",
    "X-Real-IP, 192.0.2.1",
    "Via, 1.1 proxy"
  })
  void unauthenticatedNodeRejectsForwardedRequests(String header, String value) {
    given()
        .header(header, value)
        .get("/api/v1/namespaces")
        .then()
        .statusCode(403)
        .body("code", equalTo("foreign-host"));
  }

  @Test
  void rejectsCrossOriginWrite() {
    given()
        .header("Origin", "http://evil.example.org")
        .contentType("text/plain")
        .post("/api/v1/sessions")
        .then()
        .statusCode(403)
        .body("code", equalTo("foreign-origin"));
  }
}
