package dev.muster.protocol.consul.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.cluster.Await;
import dev.muster.protocol.rest.Http;
import dev.muster.service.watch.WaitingCalls;
import io.quarkus.arc.Arc;
import io.restassured.path.json.JsonPath;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A client of one namespace. In JSON bodies, single quotes stand for double quotes. */
record ConsulApi(String namespace, String token) {
  static ConsulApi inNewNamespace() {
    return new ConsulApi(Http.createNamespace(), "");
  }

  HttpResponse<String> send(String method, String endpoint, String body) {
    return sendAsync(method, "/ns/" + namespace + "/v1/" + endpoint, body).join();
  }

  String put(String endpoint, String body) {
    return expect(200, send("PUT", endpoint, body));
  }

  String delete(String endpoint) {
    return expect(200, send("DELETE", endpoint, ""));
  }

  String get(String endpoint) {
    return expect(200, send("GET", endpoint, ""));
  }

  int status(String endpoint) {
    return send("GET", endpoint, "").statusCode();
  }

  JsonPath json(String endpoint) {
    return JsonPath.from(get(endpoint));
  }

  long index(String endpoint) {
    return index(send("GET", endpoint, ""));
  }

  static long index(HttpResponse<String> response) {
    return response.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
  }

  String createSession(String body) {
    return JsonPath.from(put("session/create", body)).getString("ID");
  }

  /** Sends a transaction of KV operations, each given by its fields. */
  HttpResponse<String> txn(List<String> operations) {
    return send(
        "PUT",
        "txn",
        operations.stream()
            .map(fields -> "{'KV':{" + fields + "}}")
            .collect(Collectors.joining(",", "[", "]")));
  }

  /** Starts a query for the next change, and returns once the server is waiting. */
  CompletableFuture<HttpResponse<String>> startBlockingQuery(String endpoint) {
    WaitingCalls waiting = Arc.container().instance(WaitingCalls.class).get();
    Await.until("earlier queries have ended", () -> waiting.count() == 0);
    String query = endpoint + (endpoint.contains("?") ? "&" : "?") + "index=" + index(endpoint);
    var response = sendAsync("GET", "/ns/" + namespace + "/v1/" + query, "");
    Await.until("the query waits", () -> waiting.count() == 1);
    return response;
  }

  /** Calls Muster's own API below the namespace, and expects success. */
  String rest(String method, String path, String body) {
    var response = sendAsync(method, Http.API + "/namespaces/" + namespace + path, body).join();
    assertEquals(2, response.statusCode() / 100, response.body());
    return response.body();
  }

  CompletableFuture<HttpResponse<String>> sendAsync(String method, String path, String body) {
    List<String> headers =
        new ArrayList<>(
            List.of("Content-Type", body.startsWith("{") ? "application/json" : "text/plain"));
    if (!token.isEmpty()) {
      Collections.addAll(headers, "Authorization", "Bearer " + token);
    }
    return Http.sendAsync(method, path, body.replace('\'', '"'), headers.toArray(String[]::new));
  }

  static String expect(int status, HttpResponse<String> response) {
    assertEquals(status, response.statusCode(), response.body());
    return response.body();
  }
}
