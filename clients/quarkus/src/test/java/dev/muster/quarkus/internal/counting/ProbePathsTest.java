package dev.muster.quarkus.internal.counting;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.client.internal.framework.Probes;
import io.smallrye.config.SmallRyeConfigBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbePathsTest {
  @ParameterizedTest
  @CsvSource({
    "/, q, /q/metrics, /quotes",
    "/api/, q, /api/q/health, /api/orders",
    "api, /ops, /ops/health/live, /api/q",
    "/, /, /metrics, /orders",
    "/api, /api, /api/health/ready, /api/orders"
  })
  void followsMovedRoots(String root, String framework, String probe, String other) {
    Probes probes =
        ProbePaths.of(
            new SmallRyeConfigBuilder()
                .withDefaultValue("quarkus.http.root-path", root)
                .withDefaultValue("quarkus.http.non-application-root-path", framework)
                .build());
    assertTrue(probes.matches(probe, null));
    assertFalse(probes.matches(other, null));
  }
}
