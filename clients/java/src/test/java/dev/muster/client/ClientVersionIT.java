package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs against the packaged jar, which has the version. */
@Timeout(60)
class ClientVersionIT {
  @Test
  void sendsLibraryVersionAsUserAgent() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client = Muster.builder().server(server.uri()).build()) {
      server.always(FakeServer.json(200, 12, "{\"service\":\"cart\",\"instances\":[]}"));
      client.instances("cart");
      assertEquals(
          "muster-java/" + System.getProperty("client.version"),
          server.awaitRequest(0).header("User-Agent"));
    }
  }
}
