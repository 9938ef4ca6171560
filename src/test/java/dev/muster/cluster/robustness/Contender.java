package dev.muster.cluster.robustness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.TaggedValue;
import dev.muster.cluster.history.History;
import dev.muster.cluster.history.OperationResult;
import dev.muster.cluster.history.Request;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A client that acquires a random resource, makes fenced writes and releases it. Sometimes it
 * simulates a crash instead, or a pause beyond its TTL followed by writes with the stale token.
 */
final class Contender implements Runnable {
  static final long TTL_SECONDS = 3;
  private static final int REST_MILLIS_MAX = 6_000;
  private static final int WAIT_SECONDS = 10;
  private static final Duration EXPIRY_TIMEOUT = Duration.ofSeconds(90);
  private static final String SECRET = "Muster-Session-Secret";

  private final String name;
  private final Contention contention;
  private final Random random;
  private int node;
  private RenewedSession renewedSession;
  private long number;

  Contender(String name, Contention contention, int firstNode, long seed) {
    this.name = name;
    this.contention = contention;
    this.node = firstNode;
    this.random = new Random(seed);
  }

  /** A session and the task that renews it. */
  private record RenewedSession(String id, String secret, ScheduledFuture<?> heartbeat) {
    void stopHeartbeats() {
      heartbeat.cancel(false);
    }
  }

  /** The resources to claim. */
  private record Target(String collection, List<String> names, String body) {
    String path(String base, RenewedSession renewedSession) {
      String claims = collection.equals("elections") ? "/candidates/" : "/claims/";
      return base + collection + "/" + String.join(",", names) + claims + renewedSession.id;
    }
  }

  @Override
  public void run() {
    while (contention.isWorking()) {
      if (renewedSession == null) {
        openSession();
      } else {
        contend(randomTarget());
        contention.pace.restBetweenFaults(random.nextInt(REST_MILLIS_MAX));
      }
    }
    if (renewedSession != null) {
      renewedSession.stopHeartbeats();
    }
  }

  private void openSession() {
    try {
      Response opened =
          contention.client.send(
              uri(),
              "POST",
              "/api/v1/sessions",
              "{\"ttlSeconds\":" + TTL_SECONDS + ",\"owner\":\"" + name + "\"}",
              "Content-Type",
              "application/json");
      if (opened.status() == 201) {
        String id = opened.json().path("id").asText();
        String secret = opened.json().path("secret").asText();
        URI[] at = {uri()};
        ScheduledFuture<?> heartbeat =
            contention.heartbeats.scheduleWithFixedDelay(
                () -> at[0] = heartbeat(at[0], id, secret),
                TTL_SECONDS * 250,
                TTL_SECONDS * 250,
                TimeUnit.MILLISECONDS);
        renewedSession = new RenewedSession(id, secret, heartbeat);
        return;
      }
    } catch (IOException e) {
      // Try the next node.
    }
    switchNode();
  }

  /** Renews the session and returns the node for the next heartbeat. */
  private URI heartbeat(URI at, String id, String secret) {
    try {
      int status =
          contention.client.put(at, "/api/v1/sessions/" + id, null, SECRET, secret).status();
      if (status == 200 || status == 404) {
        return at;
      }
    } catch (IOException e) {
      // Try the next node.
    }
    List<URI> nodes = contention.nodes;
    return nodes.get((nodes.indexOf(at) + 1) % nodes.size());
  }

  private Target randomTarget() {
    int roll = random.nextInt(100);
    if (roll < 55) {
      List<String> locks = contention.resources("locks");
      String first = randomName(locks);
      String second = randomName(locks);
      boolean read = roll < 15;
      String body = "{\"mode\":\"" + (read ? "read" : "write") + "\"}";
      return roll < 45 || first.equals(second)
          ? new Target("locks", List.of(first), body)
          : new Target("locks", List.of(first, second), body);
    }
    return roll < 80
        ? new Target("elections", List.of(randomName(contention.resources("elections"))), "{}")
        : new Target(
            "semaphores",
            List.of(randomName(contention.resources("semaphores"))),
            "{\"permits\":" + (1 + random.nextInt(2)) + "}");
  }

  private String randomName(List<String> resources) {
    String resource = resources.get(random.nextInt(resources.size()));
    return resource.substring(resource.indexOf('/') + 1);
  }

  private void contend(Target target) {
    long requestedNanos = System.nanoTime();
    Response held = claim(target);
    if (held == null) {
      return;
    }
    long grantedNanos = System.nanoTime();
    Map<String, Long> tokens = tokens(target, held.json());
    tokens.forEach((resource, token) ->
        contention.acquisitions.add(
            new ContentionChecker.Acquisition(
                resource, renewedSession.id, token, requestedNanos, grantedNanos)));
    int writes = 1 + random.nextInt(3);
    for (int i = 0; i < writes; i++) {
      tokens.forEach(this::write);
    }
    int roll = random.nextInt(100);
    if (roll < 3) {
      crash();
    } else if (roll < 8) {
      writeAfterSessionExpiry(tokens);
    } else {
      release(target);
    }
  }

  /** Waits for a grant. Returns null if the wait times out or the session has ended. */
  private Response claim(Target target) {
    while (true) {
      try {
        Response response =
            contention.client.put(
                uri(),
                target.path(contention.base, renewedSession),
                target.body,
                "Content-Type",
                "application/json",
                "Prefer",
                "wait=" + WAIT_SECONDS,
                SECRET,
                renewedSession.secret);
        switch (response.status()) {
          case 200 -> {
            return response;
          }
          case 404 -> {
            renewedSession.stopHeartbeats();
            renewedSession = null;
            return null;
          }
          case 409 -> {
            if (!response.code().equals("not-acquired")) {
              reportUnexpected(target.path(contention.base, renewedSession), response);
            }
            return null;
          }
          case 503 -> switchNode();
          default -> {
            reportUnexpected(target.path(contention.base, renewedSession), response);
            return null;
          }
        }
      } catch (IOException e) {
        switchNode();
      }
    }
  }

  private static Map<String, Long> tokens(Target target, JsonNode held) {
    Map<String, Long> tokens = new LinkedHashMap<>();
    for (String each : target.names) {
      JsonNode token =
          switch (target.collection) {
            case "locks" -> held.path("tokens").path(each);
            case "elections" -> held.path("term");
            default -> held.path("token");
          };
      tokens.put(target.collection + "/" + each, token.asLong());
    }
    return tokens;
  }

  /** Retries throughout an outage, which the session and its claim survive. */
  private void release(Target target) {
    while (true) {
      try {
        Response response =
            contention.client.delete(
                uri(), target.path(contention.base, renewedSession), SECRET, renewedSession.secret);
        if (response.status() == 404) {
          renewedSession.stopHeartbeats();
          renewedSession = null;
        }
        if (response.status() != 503) {
          return; // Released now, or by an earlier attempt whose response was lost.
        }
      } catch (IOException e) {
        // Try the next node.
      }
      switchNode();
    }
  }

  /** Simulates a crash: stops the heartbeats and releases nothing. */
  private void crash() {
    renewedSession.stopHeartbeats();
    contention.crashes.add(new ContentionChecker.Crash(renewedSession.id, System.nanoTime()));
    renewedSession = null;
  }

  /** Simulates a process pause: lets the session expire, then writes with the stale tokens. */
  private void writeAfterSessionExpiry(Map<String, Long> tokens) {
    String session = renewedSession.id;
    crash();
    Await.until(
        EXPIRY_TIMEOUT,
        () -> "session " + session + " expires",
        () -> {
          switchNode();
          return contention.client.get(uri(), "/api/v1/sessions/" + session).status() == 404;
        });
    tokens.forEach(this::write);
  }

  /** Makes a fenced write and records its outcome. The token may be stale. */
  private void write(String resource, long token) {
    String value = ContentionChecker.value(resource, token, number++) + "." + name;
    String item = resource.replace('/', '.');
    History.Call call = contention.history.invoke(name, item, new Request.Write(value));
    try {
      Response response =
          contention.client.put(
              uri(),
              contention.base + "configs/" + item,
              value,
              "Content-Type",
              TaggedValue.type(value),
              "Muster-Fence",
              resource + "=" + token);
      switch (response.status()) {
        case 200, 201 -> call.returned(new OperationResult.Done(response.modifiedRevision()));
        case 412 -> {
          call.returned(new OperationResult.Failed());
          if (!response.code().equals("stale-token")) {
            reportUnexpected("a write", response);
          }
        }
        case 409 -> call.returned(new OperationResult.Failed()); // Contention: nothing was written.
        case 503 ->
            call.returned(
                response.json().path("outcome").asText().equals("not-done")
                    ? new OperationResult.Failed()
                    : new OperationResult.Unknown());
        default -> reportUnexpected("a write", response);
      }
    } catch (ConnectException | HttpConnectTimeoutException e) {
      call.returned(new OperationResult.Failed());
      switchNode();
    } catch (IOException e) {
      call.returned(new OperationResult.Unknown());
      switchNode();
    }
  }

  private void reportUnexpected(String description, Response response) {
    contention.anomalies.add(name + ": " + description + " returned " + response);
  }

  private URI uri() {
    return contention.nodes.get(Math.floorMod(node, contention.nodes.size()));
  }

  private void switchNode() {
    node++;
    Await.pause();
  }
}
