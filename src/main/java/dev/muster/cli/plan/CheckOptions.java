package dev.muster.cli.plan;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.cli.api.ApiRequest;
import dev.muster.cli.api.CliException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say what a rollout asks of its canaries. */
public final class CheckOptions {
  public static final String REQUESTS =
      "With ignore, accept a change that fails requests on purpose.";

  @Option(names = "--failures", description = "Tolerate this many failed canaries.")
  @Nullable Integer failures;

  @Option(names = "--service", description = "The application of processes that name none.")
  @Nullable String service;

  @Option(
      names = "--untried",
      paramLabel = "wait|publish",
      description = "Whether to wait for applications that need a restart to try the canary.")
  @Nullable String untried;

  @Option(names = "--metric-url", description = "The Prometheus server of a metric check.")
  @Nullable String metricUrl;

  @Option(names = "--metric-query", description = "The query of the metric check.")
  @Nullable String metricQuery;

  @Option(names = "--metric-max", description = "Halt if the query's result is higher.")
  @Nullable String metricMax;

  @Option(
      names = "--bake",
      description =
          "Roll back if the published change fails within this time, as in 10m. 0s declines the namespace's.")
  @Nullable String bake;

  @Option(
      names = "--retest",
      arity = "1",
      paramLabel = "true|false",
      description = "With false, act on the first failure without reproducing it.")
  @Nullable Boolean retest;

  @Option(names = "--requests", paramLabel = "judge|ignore", description = REQUESTS)
  @Nullable String requests;

  boolean isAnySet() {
    return Stream.of(
            failures, service, untried, metricUrl, metricQuery, metricMax, bake, retest, requests)
        .anyMatch(Objects::nonNull);
  }

  public ApiRequest applyTo(ApiRequest request) {
    return request
        .param("failures", failures)
        .param("service", service)
        .param("untried", untried)
        .param("metricUrl", metricUrl)
        .param("metricQuery", metricQuery)
        .param("metricMax", metricMax)
        .param("bake", bake)
        .param("retest", retest)
        .param("requests", requests);
  }

  /** Changes the given fields of a namespace's setting {@code rollout}. */
  public void applyTo(ObjectNode rollout) {
    ObjectNode metric = rollout.objectNode().put("url", metricUrl).put("query", metricQuery);
    try {
      metric.put("max", metricMax == null ? null : Double.valueOf(metricMax)).removeNulls();
    } catch (NumberFormatException malformed) {
      throw new CliException("--metric-max must be a number.");
    }
    if (!metric.isEmpty()) {
      rollout.withObjectProperty("metric").setAll(metric);
    }
    ObjectNode given = rollout.objectNode().put("failures", failures).put("service", service);
    rollout.setAll(
        given
            .put("untried", untried)
            .put("bake", bake)
            .put("retest", retest)
            .put("requests", requests)
            .removeNulls());
  }
}
