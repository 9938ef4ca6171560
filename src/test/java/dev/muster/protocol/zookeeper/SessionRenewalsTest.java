package dev.muster.protocol.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.cluster.Await;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SessionRenewalsTest {
  static Stream<RawRequest> requests() {
    return Stream.of(RawRequest.ping(), RawRequest.getChildren("//", false));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void aNodeThatCannotRenewTheSessionDisconnectsInsteadOfResponding(RawRequest request)
      throws Exception {
    try (LocalZooKeeperAdapter server = new LocalZooKeeperAdapter();
        ClientSession client = new ClientSession(server.address(), "/")) {
      client.connect(4_000);
      long session = client.id();
      Await.until(
          "requests renew the session",
          () -> {
            assertEquals(1, client.exchange(List.of(request)).size());
            return server.heartbeats.renewed().contains(session);
          });

      server.heartbeats.partition(true);
      Await.until("the server disconnects", () -> client.exchange(List.of(request)).isEmpty());

      server.heartbeats.partition(false);
      assertTrue(client.connect().getTimeOut() > 0);
      assertEquals(session, client.id());
    }
  }
}
