package dev.muster.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Answer;
import dev.muster.cluster.history.History;
import dev.muster.cluster.history.Outcome;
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
  private static final int WAIT_SECONDS = 10;
  private static final Duration GONE_WITHIN = Duration.ofSeconds(90);
  private static final String SECRET = "Muster-Session-Secret";

  private final String name;
  private final Contention fight;
  private final Random random;
  private int node;
  private Presence presence;
  private long number;

  Contender(String name, Contention fight, int firstNode, long seed) {
    this.name = name;
    this.fight = fight;
    this.node = firstNode;
    this.random = new Random(seed);
  }

  /** A session and the task that renews it. */
  private record Presence(String id, String secret, ScheduledFuture<?> heartbeat) {
    void fallSilent() {
      heartbeat.cancel(false);
    }
  }

  /** The resources to claim. */
  private record Target(String collection, List<String> names, String body) {
    String path(Presence presence) {
      String claims = collection.equals("elections") ? "/candidates/" : "/claims/";
      return Contention.BASE + collection + "/" + String.join(",", names) + claims + presence.id;
    }
  }

  @Override
  public void run() {
    while (fight.isWorking()) {
      if (presence == null) {
        open();
      } else {
        contend(target());
      }
    }
    if (presence != null) {
      presence.fallSilent();
    }
  }

  private void open() {
    try {
      Answer opened =
          fight.client.send(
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
            fight.heartbeats.scheduleWithFixedDelay(
                () -> at[0] = heartbeat(at[0], id, secret),
                TTL_SECONDS * 250,
                TTL_SECONDS * 250,
                TimeUnit.MILLISECONDS);
        presence = new Presence(id, secret, heartbeat);
        return;
      }
    } catch (IOException e) {
      // Try the next node.
    }
    another();
  }

  /** Renews the session and returns the node for the next heartbeat. */
  private URI heartbeat(URI at, String id, String secret) {
    try {
      int status = fight.client.put(at, "/api/v1/sessions/" + id, null, SECRET, secret).status();
      if (status == 200 || status == 404) {
        return at;
      }
    } catch (IOException e) {
      // Try the next node.
    }
    List<URI> nodes = fight.nodes;
    return nodes.get((nodes.indexOf(at) + 1) % nodes.size());
  }

  private Target target() {
    int what = random.nextInt(100);
    if (what < 55) {
      List<String> locks = fight.resources("locks");
      String first = some(locks);
      String second = some(locks);
      boolean read = what < 15;
      String body = "{\"mode\":\"" + (read ? "read" : "write") + "\"}";
      return what < 45 || first.equals(second)
          ? new Target("locks", List.of(first), body)
          : new Target("locks", List.of(first, second), body);
    }
    return what < 80
        ? new Target("elections", List.of(some(fight.resources("elections"))), "{}")
        : new Target(
            "semaphores",
            List.of(some(fight.resources("semaphores"))),
            "{\"permits\":" + (1 + random.nextInt(2)) + "}");
  }

  private String some(List<String> resources) {
    String resource = resources.get(random.nextInt(resources.size()));
    return resource.substring(resource.indexOf('/') + 1);
  }

  private void contend(Target target) {
    long asked = System.nanoTime();
    Answer held = claim(target);
    if (held == null) {
      return;
    }
    long told = System.nanoTime();
    Map<String, Long> tokens = tokens(target, held.json());
    tokens.forEach(
        (resource, token) ->
            fight.acquisitions.add(
                new ContentionJudge.Acquisition(resource, presence.id, token, asked, told)));
    fight.granted();
    int writes = 1 + random.nextInt(3);
    for (int i = 0; i < writes; i++) {
      tokens.forEach(this::write);
    }
    int end = random.nextInt(100);
    if (end < 3) {
      die();
    } else if (end < 8) {
      sleepBeyondTheTtl(tokens);
    } else {
      release(target);
    }
  }

  /** Waits for a grant. Returns null if the wait times out or the session has ended. */
  private Answer claim(Target target) {
    while (true) {
      try {
        Answer answer =
            fight.client.put(
                uri(),
                target.path(presence),
                target.body,
                "Content-Type",
                "application/json",
                "Prefer",
                "wait=" + WAIT_SECONDS,
                SECRET,
                presence.secret);
        switch (answer.status()) {
          case 200 -> {
            return answer;
          }
          case 404 -> {
            presence.fallSilent();
            presence = null;
            return null;
          }
          case 409 -> {
            if (!answer.code().equals("not-acquired")) {
              surprise(target.path(presence), answer);
            }
            return null;
          }
          case 503 -> another();
          default -> {
            surprise(target.path(presence), answer);
            return null;
          }
        }
      } catch (IOException e) {
        another();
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

  private void release(Target target) {
    for (int tries = 0; tries < 20; tries++) {
      try {
        Answer answer = fight.client.delete(uri(), target.path(presence), SECRET, presence.secret);
        if (answer.status() == 404) {
          presence.fallSilent();
          presence = null;
        }
        if (answer.status() != 503) {
          return; // Released now, or by an earlier attempt whose response was lost.
        }
      } catch (IOException e) {
        // Try the next node.
      }
      another();
    }
  }

  /** Simulates a crash: stops the heartbeats and releases nothing. */
  private void die() {
    presence.fallSilent();
    fight.deaths.add(new ContentionJudge.Death(presence.id, System.nanoTime()));
    presence = null;
  }

  /** Simulates a process pause: lets the session expire, then writes with the stale tokens. */
  private void sleepBeyondTheTtl(Map<String, Long> tokens) {
    String session = presence.id;
    die();
    Await.until(
        GONE_WITHIN,
        () -> "session " + session + " expires",
        () -> {
          another();
          return fight.client.get(uri(), "/api/v1/sessions/" + session).status() == 404;
        });
    tokens.forEach(this::write);
  }

  /** Makes a fenced write and records its outcome. The token may be stale. */
  private void write(String resource, long token) {
    String value = ContentionJudge.value(resource, token, number++) + "." + name;
    String item = resource.replace('/', '.');
    History.Call call = fight.history.invoke(name, item, new Request.Write(value));
    try {
      Answer answer =
          fight.client.put(
              uri(),
              Contention.BASE + "configs/" + item,
              value,
              "Content-Type",
              Marked.type(value),
              "Muster-Fence",
              resource + "=" + token);
      switch (answer.status()) {
        case 200, 201 -> call.returned(new Outcome.Done(answer.modifiedRevision()));
        case 412 -> {
          call.returned(new Outcome.Failed());
          if (!answer.code().equals("stale-token")) {
            surprise("a write", answer);
          }
        }
        case 409 -> call.returned(new Outcome.Failed()); // Contention: nothing was written.
        case 503 ->
            call.returned(
                answer.json().path("outcome").asText().equals("not-done")
                    ? new Outcome.Failed()
                    : new Outcome.Unknown());
        default -> surprise("a write", answer);
      }
    } catch (ConnectException | HttpConnectTimeoutException e) {
      call.returned(new Outcome.Failed());
      another();
    } catch (IOException e) {
      call.returned(new Outcome.Unknown());
      another();
    }
  }

  private void surprise(String what, Answer answer) {
    fight.surprises.add(name + ": " + what + " returned " + answer);
  }

  private URI uri() {
    return fight.nodes.get(Math.floorMod(node, fight.nodes.size()));
  }

  private void another() {
    node++;
    Await.pause();
  }
}
