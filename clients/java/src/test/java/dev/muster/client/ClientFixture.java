package dev.muster.client;

import java.util.concurrent.FutureTask;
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

  /** Lets time pass meanwhile, because the client would otherwise wait forever for a retry. */
  @AfterEach
  void close() throws Exception {
    server.always(FakeServer.json(200, 50, "{}"));
    FutureTask<Void> closing = new FutureTask<>(client::close, null);
    new Thread(closing, "closing").start();
    Await.until(
        "the client is closed",
        () -> {
          timer.advanceScheduled(10);
          return closing.isDone();
        });
    closing.get();
    server.close();
  }
}
