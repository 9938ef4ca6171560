package dev.muster.boot;

import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;

/** A test configuration, written in one line: {@code muster.node.name=n1 quarkus.http.host=::1}. */
record TestConfig(SmallRyeConfig all, MusterConfig muster) {
  static TestConfig of(String line) {
    return of(
        Arrays.stream(line.split(" "))
            .filter(setting -> !setting.isEmpty())
            .map(setting -> setting.split("=", 2))
            .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1])));
  }

  static TestConfig of(Map<String, String> values) {
    SmallRyeConfig config =
        new SmallRyeConfigBuilder()
            .addDiscoveredConverters()
            .withMapping(MusterConfig.class)
            .withDefaultValues(values)
            .build();
    return new TestConfig(config, config.getConfigMapping(MusterConfig.class));
  }
}
