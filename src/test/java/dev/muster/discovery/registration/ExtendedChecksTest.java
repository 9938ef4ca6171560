package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.StatusRanges;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExtendedChecksTest extends LeaseFixture {
  private static final CheckSpec WITH_BODY =
      new CheckSpec.Http(
          CheckSettings.of("c"),
          "/",
          "POST",
          new TreeMap<>(),
          StatusRanges.SUCCESS,
          null,
          null,
          "secret",
          false);

  @ParameterizedTest
  @CsvSource({
    "token, 700",
    "token, 16384",
    "path, 2000",
    "body, 20000",
    "headers, 30",
    "unhealthyThreshold, 30",
    "healthyThreshold, 30",
    "intervalSeconds, 86400"
  })
  void storesTheLargeChecksThatConsulsUsersBring(String field, int size) {
    Registration registration = sized(field, size);
    assertEquals(registration.checks(), StoredInstance.of(registration.encode()).checks());
  }

  private static Registration sized(String field, int size) {
    ArrayNode checks = JsonNodeFactory.instance.arrayNode();
    ObjectNode check = checks.addObject().put("id", "c").put("type", "http");
    ObjectNode headers = check.putObject("headers");
    switch (field) {
      case "token" -> headers.put("authorization", "t".repeat(size));
      case "headers" -> IntStream.range(0, size).forEach(i -> headers.put("x-" + i, "1"));
      case "path", "body" -> check.put(field, "/".repeat(size));
      default -> check.put(field, size);
    }
    return Registration.of("127.0.0.1", 80).with(CheckJson.read(checks));
  }

  @Test
  void aRequestBodyIsMaskedLikeAHeader() {
    Bytes stored = Registration.of("127.0.0.1", 80).with(List.of(WITH_BODY)).encode();
    assertEquals(List.of(WITH_BODY), StoredInstance.of(stored).checks());

    Bytes masked = CheckHeaders.mask(stored);
    assertFalse(masked.utf8().contains("secret"));
    assertThrows(
        InvalidInstanceException.class,
        () -> CheckHeaders.requireUnmasked(StoredInstance.of(masked).checks()));
  }

  @Test
  void anExpiredStandaloneCheckStaysCritical() {
    Path check = InstanceKey.servicePath("default", AgentOptions.NODES_SERVICE).child("c");
    register(check, 1, "lease", "own", ",\"graceSeconds\":1");
    electLeader();
    heartbeatingSessions.clear();
    advance(4 * TTL);
    assertEquals(Health.CRITICAL, InstanceStatus.health(store.local().tree().find(check)));
  }
}
