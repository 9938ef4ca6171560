package dev.muster.quarkus.deployment.devservices;

import dev.muster.client.internal.codec.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** The administrative requests of Dev Services, which the Java client does not offer. */
final class ServerApi {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(HttpClient.Builder.NO_PROXY)
          .build();
  private final URI url;
  private final String namespacePath;

  ServerApi(URI url, String namespace) {
    this.url = url;
    this.namespacePath = "/api/v1/namespaces/" + encode(namespace);
  }

  boolean isReady() throws IOException, InterruptedException {
    return send(request("/q/health/ready")).statusCode() == 200;
  }

  void createNamespace() throws IOException, InterruptedException {
    requireSuccess(send(request(namespacePath).PUT(BodyPublishers.noBody())));
  }

  /** Publishes each file of the zip as an item, or none if one is invalid. */
  void importFiles(byte[] zip) throws IOException, InterruptedException {
    requireSuccess(
        send(
            request(namespacePath + "/import?format=directory&author=dev-services")
                .header("Content-Type", "application/zip")
                .POST(BodyPublishers.ofByteArray(zip))));
  }

  void deleteIfExists(String item) throws IOException, InterruptedException {
    HttpResponse<String> response =
        send(request(namespacePath + "/configs/" + encode(item).replace("%2F", "/")).DELETE());
    if (response.statusCode() != 404) {
      requireSuccess(response);
    }
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(url.resolve(path)).timeout(TIMEOUT);
  }

  private HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return http.send(request.build(), BodyHandlers.ofString());
  }

  private static void requireSuccess(HttpResponse<String> response) throws IOException {
    if (response.statusCode() / 100 != 2) {
      throw new IOException(detail(response.body()));
    }
  }

  private static String detail(String problem) {
    try {
      Object detail = Json.object(problem.getBytes(StandardCharsets.UTF_8)).get("detail");
      return detail instanceof String text ? text : problem;
    } catch (Json.MalformedException e) {
      return problem;
    }
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
