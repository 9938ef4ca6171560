package dev.muster.protocol.consul;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusedRegistrationLogTest {
  private static final String PATH = "/ns/shop/v1/agent/service/register";

  private final RefusedRegistrationLog log = new RefusedRegistrationLog();
  private final MusterException denied = new MusterException(ErrorCode.NOT_ALLOWED, "No grant.");

  @Test
  void logsEachCauseOfEachAddressOnce() {
    assertFalse(log.report("/v1/kv/a", "10.0.0.1", denied));
    assertTrue(log.report(PATH, "10.0.0.1", denied));
    assertFalse(log.report(PATH, "10.0.0.1", denied));
    assertTrue(log.report(PATH, "10.0.0.1", MusterException.invalidField("Port", "is negative")));
  }

  @Test
  void theLastRefusalIsAProblemForADay() {
    log.report("/v1/kv/a", "10.0.0.1", denied);
    assertEquals(Optional.empty(), log.latest(System.nanoTime()));

    log.report(PATH, "10.0.0.2", denied);
    long nowNanos = System.nanoTime();
    assertEquals(Optional.of("10.0.0.2 with not-allowed"), log.latest(nowNanos));
    assertEquals(Optional.empty(), log.latest(nowNanos + TimeUnit.DAYS.toNanos(1)));
  }

  @Test
  void aFleetDoesNotFloodTheLog() {
    var addresses = IntStream.range(0, 200).mapToObj(host -> "10.0.0." + host);
    assertEquals(100, addresses.filter(address -> log.report(PATH, address, denied)).count());
  }
}
