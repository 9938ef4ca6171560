package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client's name, which servers use to track drain confirmations. */
@Timeout(60)
class ClientNameTest {
  @Test
  void watchConfirmsRevisionUnderClientName() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .server(server.uri())
                .namespace("shop")
                .clientName("frontend-1")
                .label("zone", "eu-1a")
                .label("version", "2.1")
                .build()) {
      ServiceWatch watch = client.watch("cart");
      assertEquals("frontend-1", server.awaitRequest(0).header("Muster-Client"));
      assertEquals("version=2.1,zone=eu-1a", server.awaitRequest(0).header("Muster-Labels"));
      server.enqueue(FakeServer.json(200, 12, "{\"service\":\"cart\",\"instances\":[]}"));
      FakeServer.Request next = server.awaitRequest(1);
      assertEquals("frontend-1", next.header("Muster-Client"));
      assertEquals("\"12\"", next.header("If-None-Match"));
      assertEquals(12, watch.instances().revision(), "a confirmed list must already be in use");
      server.always(FakeServer.json(200, 13, "{\"service\":\"cart\",\"instances\":[]}"));
    }
  }

  @Test
  void generatesUniqueValidNames() {
    String name = ClientName.unique();
    assertEquals(name, ClientName.validate(name));
    assertNotEquals(name, ClientName.unique());
    assertTrue(ClientName.unique("cart 7/".repeat(100)).startsWith("cart-7-cart-7-"), "the host");
    ClientName.validate(ClientName.unique("cart 7/".repeat(100)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "with space", "a/b", "ä"})
  void rejectsInvalidName(String name) {
    assertThrows(IllegalArgumentException.class, () -> Muster.builder().clientName(name));
  }
}
