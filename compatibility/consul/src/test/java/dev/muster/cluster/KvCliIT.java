package dev.muster.cluster;

import static dev.muster.cluster.Servers.HTTP;
import static dev.muster.cluster.Servers.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs {@code consul kv}, {@code lock}, {@code watch} and {@code event} against a follower. */
class KvCliIT {
  private final URI muster = Servers.muster();

  @Test
  void migratesAnExportFromConsul() throws IOException {
    URI consul = Servers.consul();
    ConsulCli.run(consul, "kv", "put", "-flags=42", "move/app.yaml", "a: [");
    ConsulCli.run(consul, "kv", "put", "move/folder/");
    ConsulCli.run(consul, "kv", "put", "-base64", "move/binary", "AP8=");
    String export = ConsulCli.run(consul, "kv", "export", "move/");
    consul("kv", "import", export);
    assertEquals(export, consul("kv", "export", "move/"));
    assertEquals("a: [", consul("kv", "get", "move/app.yaml"));
    assertEquals(
        "a: [", HTTP.get(muster, "/api/v1/namespaces/default/configs/move/app.yaml").text());
    consul("kv", "delete", "-recurse", "move/");
    assertEquals("", consul("kv", "get", "-keys", "move/"));
  }

  @Test
  void watchesAPrefixAndEvents() {
    consul("kv", "put", "watched/first", "1");
    consul("event", "-name=deploy", "one");
    try (var keys = ConsulCli.start(muster, "watch", "-type=keyprefix", "-prefix=watched/", "cat");
        var events = ConsulCli.start(muster, "watch", "-type=event", "-name=deploy", "cat")) {
      keys.awaitOutput("watched/first");
      events.awaitOutput("b25l");
      consul("kv", "put", "watched/second", "2");
      consul("event", "-name=deploy", "two");
      keys.awaitOutput("watched/second");
      events.awaitOutput("dHdv");
      assertEquals(1, events.output().lines().filter(line -> line.contains("b25l")).count());
    }
  }

  @Test
  void runsACommandUnderASemaphore() {
    assertEquals("ran", consul("lock", "-n=2", "semaphore", "echo ran"));
    assertEquals("", consul("kv", "get", "-keys", "semaphore/"));
  }

  @Test
  void aLockAndABlockingQuerySurviveALeaderKill() throws IOException {
    Path directory = Servers.newDirectory("lock");
    String finish = "until [ -e '%s' ]; do sleep 0.1; done".formatted(directory.resolve("finish"));
    try (var first = lock("echo first holds; " + finish)) {
      first.awaitOutput("first holds");
      var held = HTTP.get(muster, "/v1/kv/job/.lock");
      String index = held.headers().firstValue("X-Consul-Index").orElseThrow();
      try (var second = lock("echo second holds")) {
        var blocked =
            HttpClient.newHttpClient()
                .sendAsync(
                    HttpRequest.newBuilder(muster.resolve("/v1/kv/job/.lock?index=" + index))
                        .build(),
                    HttpResponse.BodyHandlers.ofString());
        // The two lock commands and the query above each park three watchers: on the key's item,
        // its lock and its rollout.
        Await.until(TIMEOUT, () -> "three blocking queries", () -> watchers() >= 9);
        Servers.killLeader();
        Await.until(
            TIMEOUT,
            () -> "the same holder",
            () -> HTTP.get(muster, "/v1/kv/job/.lock").text().equals(held.text()));
        assertFalse(blocked.isDone());
        assertFalse(second.output().contains("second holds"));

        Files.createFile(directory.resolve("finish"));
        assertEquals(0, first.awaitExit(), first::output);
        assertEquals(0, second.awaitExit(), second::output);
        assertTrue(second.output().contains("second holds"));
        assertTrue(
            blocked.join().headers().firstValueAsLong("X-Consul-Index").orElseThrow()
                > Long.parseLong(index));
      }
    }
  }

  @Test
  void takesOverTheLockOfAnExpiredSession() throws IOException {
    String session =
        HTTP.putJson(muster, "/v1/session/create", Map.of("TTL", "2s", "LockDelay", "1ms"))
            .json()
            .path("ID")
            .asText();
    assertEquals("true", HTTP.put(muster, "/v1/kv/expiring?acquire=" + session, "").text());
    String next = HTTP.put(muster, "/v1/session/create", "").json().path("ID").asText();
    Await.until(
        TIMEOUT,
        () -> "the lock is free",
        () -> HTTP.put(muster, "/v1/kv/expiring?acquire=" + next, "").text().equals("true"));
    HTTP.put(muster, "/v1/session/renew/" + session, "").expect(404);
    consul("kv", "put", "-release", "-session=" + next, "expiring");
    HTTP.put(muster, "/v1/session/destroy/" + next, "").expect(200);
  }

  private double watchers() throws IOException {
    String name = "muster_watchers_parked ";
    return HTTP.get(muster, "/q/metrics")
        .text()
        .lines()
        .filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
        .sum();
  }

  private Program lock(String script) {
    return ConsulCli.start(muster, "lock", "-monitor-retry=30", "job", script);
  }

  private String consul(String... arguments) {
    return ConsulCli.run(muster, arguments);
  }
}
