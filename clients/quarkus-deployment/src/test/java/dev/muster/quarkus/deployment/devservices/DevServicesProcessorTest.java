package dev.muster.quarkus.deployment.devservices;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quarkus.deployment.builditem.DevServicesResultBuildItem;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DevServicesProcessorTest {
  @Test
  void startsNothingIfUrlIsConfigured() throws Exception {
    MusterDevServicesConfig defaults =
        new SmallRyeConfigBuilder()
            .withConverter(Duration.class, 100, new DurationConverter())
            .withMapping(MusterDevServicesConfig.class)
            .build()
            .getConfigMapping(MusterDevServicesConfig.class);
    List<DevServicesResultBuildItem> results = new ArrayList<>();
    System.setProperty("muster.url", "http://127.0.0.1:1");
    try {
      new DevServicesProcessor().start(defaults, null, null, null, null, null, results::add);
    } finally {
      System.clearProperty("muster.url");
    }
    assertEquals(List.of(), results);
  }
}
