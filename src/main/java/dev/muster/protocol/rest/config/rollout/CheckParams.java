package dev.muster.protocol.rest.config.rollout;

import dev.muster.config.rollout.MetricCheck;
import dev.muster.config.rollout.RolloutChecks;
import dev.muster.config.rollout.RolloutSteps;
import dev.muster.service.config.rollout.RolloutSpec;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;
import org.jboss.resteasy.reactive.RestQuery;
import org.jspecify.annotations.Nullable;

/** The parameters that say what a rollout asks of its canaries, apart from reports and health. */
public record CheckParams(
    @Parameter(
            description =
                "`publish` goes on without the applications that do not use the canary yet; `wait` (default) waits for them")
        @RestQuery
        @Schema(enumeration = {"wait", "publish"})
        @Nullable String untried,
    @Parameter(
            description =
                "The URL of a Prometheus server for the metric check; empty to remove the check")
        @RestQuery
        @Nullable String metricUrl,
    @Parameter(description = "The metric check's query, with placeholders such as `{{instances}}`")
        @RestQuery
        @Nullable String metricQuery,
    @Parameter(description = "The highest result of the query that passes, such as `0.01`")
        @RestQuery
        @Nullable String metricMax,
    @Parameter(
            description =
                "How long after its publication the change is rolled back if it fails, such as `10m`. `0s` declines the namespace's bake time")
        @RestQuery
        @Nullable String bake,
    @Parameter(
            description =
                "`false` halts or rolls back at the first failure, without reproducing it")
        @RestQuery
        @Nullable Boolean retest,
    @Parameter(
            description =
                "`ignore` accepts a change that fails requests on purpose; `judge` (default) halts it")
        @RestQuery
        @Schema(enumeration = {"judge", "ignore"})
        @Nullable String requests) {

  public RolloutSpec.ChecksUpdate toUpdate() {
    boolean setsMetric = metricUrl != null || metricQuery != null || metricMax != null;
    Double max = RolloutParams.parse("metricMax", metricMax, Double::valueOf);
    return new RolloutSpec.ChecksUpdate(
        RolloutParams.parse("untried", untried, RolloutChecks::parseUntried),
        setsMetric,
        !setsMetric || "".equals(metricUrl)
            ? null
            : RolloutParams.parse(
                "metricQuery", "", _ -> MetricCheck.parse(metricUrl, metricQuery, max)),
        RolloutParams.parse("bake", bake, RolloutSteps::parseDuration),
        retest,
        RolloutParams.parse("requests", requests, RolloutChecks::parseRequests));
  }
}
