package dev.muster.cli.api;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class ApiClientTest {
  @Test
  void aHandshakeThatTimesOutIsTriedOnceMore() throws IOException {
    try (var silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
      URI url = URI.create("https://127.0.0.1:" + silent.getLocalPort());
      var client = new ApiClient(List.of(url), () -> null, null, false);
      String message =
          assertThrows(
                  CliException.class,
                  () -> client.send(new ApiRequest("PUT", "namespaces", "shop")))
              .getMessage();
      assertTrue(message.contains("in time"), message);

      silent.setSoTimeout(100);
      silent.accept().close();
      silent.accept().close();
      assertThrows(SocketTimeoutException.class, silent::accept);
    }
  }
}
