package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TokenTest {
  private static final FakeServer.Response EMPTY_LIST =
      FakeServer.json(200, 12, "{\"service\":\"cart\",\"instances\":[]}");

  @Test
  void sendsCurrentToken() throws Exception {
    AtomicInteger counter = new AtomicInteger();
    try (FakeServer server = new FakeServer();
        Muster client =
            Muster.builder()
                .server(server.uri())
                .token(() -> "muster_cart_" + counter.incrementAndGet() + "\n")
                .build()) {
      server.always(EMPTY_LIST);
      client.instances("cart");
      client.instances("cart");
      assertEquals("Bearer muster_cart_1", server.awaitRequest(0).header("Authorization"));
      assertEquals("Bearer muster_cart_2", server.awaitRequest(1).header("Authorization"));
    }
  }

  @Test
  void watchRecoversWithRotatedTokenFile(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("token"), "expired\n");
    try (FakeServer server = new FakeServer();
        Muster client = Muster.builder().server(server.uri()).tokenFile(file).build()) {
      server.always(FakeServer.problem(401, "invalid-token", ""));
      EffectiveWatch watch = client.watchEffective(EffectiveQuery.ofApp("cart"), config -> {});
      assertEquals("Bearer expired", server.awaitRequest(0).header("Authorization"));
      Await.until("the watch fails", () -> watch.failure().isPresent());

      Files.writeString(file, "rotated");
      int next = 1;
      while (!server.awaitRequest(next).header("Authorization").equals("Bearer rotated")) {
        next++;
      }
    }
  }

  @Test
  void reportsUnreadableTokenFile(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("token");
    try (FakeServer server = new FakeServer();
        Muster client = Muster.builder().server(server.uri()).tokenFile(file).build()) {
      MusterException failure = assertThrows(MusterException.class, () -> client.instances("cart"));
      assertEquals(MusterException.INVALID_TOKEN, failure.code());
      assertTrue(failure.getMessage().contains(file.toString()));
    }
  }

  @Test
  void sendsNoTokenByDefault() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client = Muster.builder().server(server.uri()).build()) {
      server.always(EMPTY_LIST);
      client.instances("cart");
      assertNull(server.awaitRequest(0).header("Authorization"));
    }
  }

  @Test
  void failsImmediatelyOnUnknownToken() throws Exception {
    try (FakeServer server = new FakeServer();
        Muster client = Muster.builder().server(server.uri()).token("wrong").build()) {
      server.always(FakeServer.problem(401, "invalid-token", ""));
      MusterException rejection =
          assertThrows(MusterException.class, () -> client.instances("cart"));
      assertEquals(401, rejection.status());
      assertEquals("invalid-token", rejection.code());
    }
  }

  @Test
  void malformedTokenIsNeitherSentNorLogged() throws Exception {
    for (String broken :
        List.of("muster_cart\nsecret", "muster_cart\u0000secret", "secret\u20ac")) {
      try (FakeServer server = new FakeServer();
          Muster client =
              Muster.builder()
                  .server(server.uri())
                  .token(broken)
                  .operationTimeout(
                      Duration.ofMinutes(10)) // A retry would exceed the test's timeout.
                  .build()) {
        MusterException failure =
            assertThrows(MusterException.class, () -> client.instances("cart"));
        assertEquals(MusterException.INVALID_TOKEN, failure.code());
        assertTrue(failure.getMessage().contains("only visible ASCII"));
        StringWriter all = new StringWriter();
        failure.printStackTrace(new PrintWriter(all));
        assertFalse(all.toString().contains("secret"), all.toString());
        assertEquals(List.of(), server.requests());
      }
    }
  }
}
