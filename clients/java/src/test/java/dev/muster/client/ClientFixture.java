package dev.muster.client;

import org.junit.jupiter.api.AfterEach;

/** Base class with a client, one fake server and a manual timer. */
abstract class ClientFixture {
  final FakeServer server = new FakeServer();
  final ManualTimer timer = new ManualTimer();
  final Muster client = builder().build();

  /** Runs before the fields of a subclass are initialized. */
  MusterBuilder builder() {
    return Muster.builder()
        .server(server.uri())
        .namespace("shop")
        .with(timer, new FixedRandom(0.5));
  }

  @AfterEach
  void close() {
    server.always(FakeServer.json(200, 50, "{}"));
    client.close();
    server.close();
  }
}
