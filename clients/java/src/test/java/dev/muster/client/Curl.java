package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;

/** Sends plain HTTP requests, bypassing the client under test. */
public record Curl(URI server) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * Sends a request and returns the response, whatever its status.
   *
   * @param headers alternating names and values
   */
  public HttpResponse<String> send(String method, String path, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + "/api/v1/" + path))
            .method(method, BodyPublishers.ofString(body));
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return HTTP.send(request.build(), BodyHandlers.ofString());
    } catch (IOException e) {
      throw new AssertionError(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  public Map<String, Object> get(String path) {
    HttpResponse<String> response = send("GET", path, "");
    try {
      return Json.object(response.body().getBytes(java.nio.charset.StandardCharsets.UTF_8));
    } catch (Json.MalformedException e) {
      throw new AssertionError(response.statusCode() + " " + response.body(), e);
    }
  }
}
