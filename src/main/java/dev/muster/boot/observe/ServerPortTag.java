package dev.muster.boot.observe;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.config.MeterFilter;
import jakarta.inject.Singleton;
import java.util.regex.Pattern;

/**
 * Adds the port tag that Quarkus omits for a server on port 0. Prometheus rejects one metric with
 * two sets of tags, which would hang the start of a node that also has a server on a fixed port.
 */
@Singleton
class ServerPortTag implements MeterFilter {
  private static final Tag ANY_PORT = Tag.of("server.port", "0");
  private static final Pattern PER_SERVER =
      Pattern.compile("http\\.server\\.(bytes\\..+|active\\..+|connections|errors)");

  @Override
  public Meter.Id map(Meter.Id id) {
    return PER_SERVER.matcher(id.getName()).matches() && id.getTag(ANY_PORT.getKey()) == null
        ? id.withTag(ANY_PORT)
        : id;
  }
}
