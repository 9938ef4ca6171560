package dev.muster.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLEncoder;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/** Runs instant queries against the HTTP API of Prometheus or a compatible server. */
public record Prometheus(OutboundHttp http) {
  /**
   * Returns the highest value of a query's result, or nothing if it has no number. Blocks.
   *
   * @throws RemoteException if the server is not allowed or unreachable, or rejects the query
   */
  public OptionalDouble highest(String url, String query) {
    RemoteResponse response =
        RemoteServer.withToken(http, url, "")
            .sendForm("POST", "/api/v1/query", "query=" + URLEncoder.encode(query, UTF_8));
    if (response.status() == 400 || response.status() == 422) {
      throw response.failure("HTTP " + response.status() + ": check the query");
    }
    JsonNode result = response.json("/data/result");
    Stream<JsonNode> samples =
        switch (response.json("/data/resultType").asText()) {
          case "scalar" -> Stream.of(result);
          case "vector" -> result.valueStream().map(series -> series.path("value"));
          default -> throw response.failure("a range or a string instead of a number");
        };
    return samples
        .mapToDouble(sample -> number(sample.path(1).asText()))
        .filter(value -> !Double.isNaN(value))
        .max();
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text.replace("Inf", "Infinity"));
    } catch (NumberFormatException notANumber) {
      return Double.NaN;
    }
  }
}
