package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.service.RequestLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ResponseCacheTest {
  private final ResponseCache cache = new ResponseCache();
  private final Object source = new Object();

  @Test
  void sharesAnEncodingUntilItsSourceChanges() {
    byte[] first = cache.bytes("a", source, () -> new byte[1]);
    assertSame(first, cache.bytes("a", source, () -> new byte[2]));
    assertEquals(3, cache.bytes("b", source, () -> new byte[3]).length);
    assertEquals(4, cache.bytes("a", new Object(), () -> new byte[4]).length);
    assertFalse(cache.contains("a", source));
  }

  @Test
  void sharesAnEncodingAmongEqualValues() {
    byte[] first = cache.bytesOfValue("a", List.of(1, 2), () -> new byte[1]);
    assertSame(first, cache.bytesOfValue("a", List.of(1, 2), () -> new byte[2]));
    assertEquals(3, cache.bytesOfValue("a", List.of(1), () -> new byte[3]).length);
  }

  @Test
  void skipsOversizedResponses() {
    cache.bytes("a", source, () -> new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX + 1]);
    assertFalse(cache.contains("a", source));
  }

  @Test
  void sharesAnOversizedResponseWhileARequestHoldsIt() {
    byte[] held =
        cache.bytes("a", source, () -> new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX + 1]);
    assertSame(held, cache.bytes("a", source, () -> new byte[1]));
    assertEquals(1, cache.bytes("a", new Object(), () -> new byte[1]).length);
  }

  @Test
  void staysWithinItsByteLimit() {
    byte[] response = new byte[RequestLimits.ENCODED_RESPONSE_BYTES_MAX - 1_024];
    IntStream.range(0, 50).forEach(i -> cache.bytes("key" + i, source, () -> response));
    assertEquals(
        RequestLimits.ENCODED_BYTES_MAX / response.length,
        IntStream.range(0, 50).filter(i -> cache.contains("key" + i, source)).count());
  }
}
