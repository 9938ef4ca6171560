package dev.muster.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ThrottleTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Throttle throttle = new Throttle(nanos::get);
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final StubServer stub =
      new StubServer(request -> {
        requests.add(request);
        return "{}";
      });

  ThrottleTest() throws IOException {}

  @AfterEach
  void close() {
    stub.close();
  }

  /** Returns a new client each time, as a bridge with a service account does. */
  private RemoteServer server() {
    return RemoteServer.withToken(stub.http, stub.url(), "").throttledBy(throttle);
  }

  private void watch() {
    server().stream("/a", Duration.ofSeconds(5), () -> {}, line -> {});
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sendsOneRequestPerPause(boolean startsWithStream) {
    stub.status = request -> 429;
    for (int second = 0; second < 30; second++) {
      Executable read =
          (second % 2 == 0) == startsWithStream ? this::watch : () -> server().get("/a").bytes();
      assertEquals(429, assertThrows(RemoteException.class, read).status());
      nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    }
    assertEquals(1, requests.size());
    stub.status = request -> 200;
    assertEquals(200, server().get("/a").status());
  }

  @Test
  void aPauseOfTheWritesLeavesTheReads() {
    stub.status = request -> request.startsWith("GET") ? 200 : 429;
    assertEquals(429, server().send("PUT", "/a", "{}").status());
    assertThrows(RemoteException.class, () -> server().send("PATCH", "/a", "{}"));
    assertEquals(200, server().get("/a").status());
    assertEquals(List.of("PUT /a", "GET /a"), requests);
  }
}
