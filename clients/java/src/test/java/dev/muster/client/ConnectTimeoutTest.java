package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConnectTimeoutTest {
  private static final URI SECURE = URI.create("https://127.0.0.1:1");

  @Test
  void waitsLongerOnlyForASingleTlsServer() {
    assertEquals(5_000, Muster.builder().server(SECURE).connectTimeoutMillis());
    assertEquals(
        1_000, Muster.builder().server(URI.create("http://127.0.0.1:1")).connectTimeoutMillis());
    assertEquals(
        1_000,
        Muster.builder()
            .server(SECURE)
            .server(URI.create("https://127.0.0.1:2"))
            .connectTimeoutMillis());
    assertEquals(
        300,
        Muster.builder()
            .server(SECURE)
            .connectTimeout(Duration.ofMillis(300))
            .connectTimeoutMillis());
  }
}
