package dev.muster.compat.consul.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.compat.consul.GoJson;
import org.junit.jupiter.api.Test;

class ServiceDefinitionTest {
  /** A bridge stores this conversion as it is. */
  @Test
  void aServiceWithoutAPortHasPortZero() {
    var service = GoJson.decode("{\"Name\":\"batch\"}".getBytes(UTF_8), ServiceDefinition.class);
    assertEquals(0, service.toInstance("node", "10.0.0.1").port());
  }
}
