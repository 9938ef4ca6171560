package dev.muster.client.internal.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerAddressesTest {
  @Test
  void prefersAnAddressOnlyWhileTheNameHasIt() {
    URI server = URI.create("https://first-down.test/muster");
    URI second = URI.create("https://127.0.0.1/muster");
    ServerAddresses addresses = new ServerAddresses();
    addresses.prefer(server, second);
    assertEquals(List.of(second, server), addresses.resolve(server));
    addresses.prefer(server, URI.create("https://127.0.0.3/muster"));
    assertEquals(List.of(server, second), addresses.resolve(server));
  }
}
