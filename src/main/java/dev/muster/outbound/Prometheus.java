package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Runs instant queries against the HTTP API of Prometheus or a compatible server. */
public record Prometheus(OutboundHttp http) {
  /**
   * How to reach a server. An empty text stands for none.
   *
   * @param credential {@code USER:PASSWORD} or a bearer token
   */
  public record Endpoint(
      String url, String credential, String tenant, String caCertificate, Duration timeout) {}

  /**
   * Returns the highest value of a query's result, or nothing if it has no number. Blocks.
   *
   * @param max a higher value counts even if the result may be partial
   * @throws RemoteException if the server is not allowed or unreachable, if it rejects the query,
   *     or if its result may be partial
   */
  public OptionalDouble highest(Endpoint server, String query, double max) {
    Map<String, String> headers = new HashMap<>(RemoteServer.basicOrBearer(server.credential));
    if (!server.tenant.isEmpty()) {
      headers.put("x-scope-orgid", server.tenant);
    }
    RemoteResponse response =
        RemoteServer.withToken(http, server.url, "")
            .trusting(server.caCertificate)
            .postForm(
                "/api/v1/query",
                "query=" + URLEncoder.encode(query, UTF_8),
                headers,
                server.timeout);
    // Only an error in Prometheus's own format is quoted. Another server's could hold a secret.
    if (response.status() >= 400 && response.errorJson().has("errorType")) {
      throw response.failure(
          "HTTP %d: %.200s"
              .formatted(response.status(), response.errorJson().path("error").asText()));
    }
    // Prometheus 2 also lists remarks on a query's style as warnings.
    JsonNode body = response.json("");
    boolean isPartial =
        body.path("isPartial").asBoolean()
            || body.path("warnings")
                .valueStream()
                .anyMatch(each -> !each.asText().startsWith("PromQL info"));
    JsonNode result = response.json("/data/result");
    Stream<JsonNode> samples =
        switch (response.json("/data/resultType").asText()) {
          case "scalar" -> Stream.of(result);
          case "vector" -> result.valueStream().map(series -> series.path("value"));
          default -> throw response.failure("a range or a string instead of a number");
        };
    OptionalDouble highest =
        samples
            .mapToDouble(sample -> number(sample.path(1).asText()))
            .filter(value -> !Double.isNaN(value))
            .max();
    if (isPartial && highest.orElse(max) <= max) {
      throw response.failure("a result that may be partial");
    }
    return highest;
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text.replace("Inf", "Infinity"));
    } catch (NumberFormatException notANumber) {
      return Double.NaN;
    }
  }
}
