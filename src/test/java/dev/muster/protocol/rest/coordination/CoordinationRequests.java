package dev.muster.protocol.rest.coordination;

import static io.restassured.RestAssured.given;

import dev.muster.protocol.rest.Http;
import dev.muster.protocol.rest.session.SessionSecrets;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Creates a namespace, and builds the paths of its locks, elections and semaphores. */
public final class CoordinationRequests {
  public final String namespace = Http.createNamespace();
  public final String base = Http.API + "/namespaces/" + namespace;

  /** A session that sends requests with its secret. */
  public record Client(String id, String secret) {
    public static Client open() {
      Response opened =
          given()
              .contentType("application/json")
              .body(Map.of("ttlSeconds", 3_600, "owner", "a test"))
              .post(Http.API + "/sessions");
      opened.then().statusCode(201);
      return new Client(opened.path("id"), opened.path("secret"));
    }

    public RequestSpecification request() {
      return given().header(SessionSecrets.HEADER, secret);
    }

    public RequestSpecification request(String json) {
      return request().contentType("application/json").body(json);
    }

    /** Sends a request with {@code Prefer: wait} asynchronously. */
    CompletableFuture<HttpResponse<String>> sendAsync(
        String method, String path, String json, int waitSeconds) {
      return Http.sendAsync(
          method,
          path,
          json,
          SessionSecrets.HEADER,
          secret,
          "Content-Type",
          "application/json",
          "Prefer",
          "wait=" + waitSeconds);
    }

    void end() {
      request().delete(Http.API + "/sessions/" + id).then().statusCode(200);
    }
  }

  String lock(String name) {
    return base + "/locks/" + name;
  }

  public String claim(String name, Client client) {
    return lock(name) + "/claims/" + client.id;
  }

  String election(String name) {
    return base + "/elections/" + name;
  }

  public String candidate(String name, Client client) {
    return election(name) + "/candidates/" + client.id;
  }

  String semaphore(String name) {
    return base + "/semaphores/" + name;
  }

  String permits(String name, Client client) {
    return semaphore(name) + "/claims/" + client.id;
  }

  /** Acquires a lock that is free. */
  public long acquire(String name, Client client) {
    Response held = client.request().put(claim(name, client));
    held.then().statusCode(200);
    return held.jsonPath().getLong("token");
  }
}
