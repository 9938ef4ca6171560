package dev.muster.protocol.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.error.MusterException;
import io.vertx.core.MultiMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedProxiesTest {
  private final TrustedProxies proxies = new TrustedProxies(List.of("10.0.0.0/24", " ::1"));
  private final MultiMap headers = MultiMap.caseInsensitiveMultiMap();

  @ParameterizedTest
  @CsvSource({
    "'', 10.0.0.1",
    "192.0.2.1, 192.0.2.1",
    "'192.0.2.9, 192.0.2.1', 192.0.2.1",
    "'192.0.2.9, 192.0.2.1, ::1, 10.0.0.2', 192.0.2.1",
    "'10.0.0.3, 10.0.0.2', 10.0.0.3",
    "'192.0.2.9, unknown, 10.0.0.2', 10.0.0.2",
    "192.0.2.1:4711, 192.0.2.1",
    "::ffff:192.0.2.1, 192.0.2.1",
    "[2001:db8::1]:4711, 2001:db8:0:0:0:0:0:1"
  })
  void theClientIsTheLastUntrustedHop(String chain, String client) {
    headers.add(TrustedProxies.FOR, chain);
    assertEquals(client, proxies.resolve("10.0.0.1", headers).client());
  }

  @Test
  void repeatedHeadersFormOneChain() {
    headers.add(TrustedProxies.FOR, "192.0.2.9").add(TrustedProxies.FOR, "192.0.2.1");
    assertEquals("192.0.2.1", proxies.resolve("10.0.0.1", headers).client());
  }

  @ParameterizedTest
  @CsvSource({
    "X-Forwarded-Proto, ftp",
    "X-Forwarded-Host, a/b",
    "X-Forwarded-Prefix, muster",
    "X-Forwarded-Prefix, //a",
    "X-Forwarded-Prefix, /a;b"
  })
  void errorNamesMalformedHeader(String name, String value) {
    headers.add(name, value);
    var error = assertThrows(MusterException.class, () -> proxies.resolve("10.0.0.1", headers));
    assertEquals(name, error.members().get("header"));
    assertNull(proxies.resolve("10.0.1.1", headers));
  }
}
