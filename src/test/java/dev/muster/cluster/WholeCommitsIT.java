package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Pushes random commits and reverts to a source with a canary and a strict order, and promotes,
 * halts, aborts and rolls them back while leaders are killed. No client may ever see a state that
 * was not a commit.
 */
@Tag("extended")
class WholeCommitsIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String API = "/api/v1/namespaces/default";
  private static final List<String> APPS = List.of("cart", "pay");
  private static final List<String> FILES =
      List.of("application", "application-prod", "cart", "cart-prod", "pay", "pay-prod", "unread");
  private static final int ROUNDS = Soak.times(30, 200);
  private static final int ROUNDS_PER_KILL = 10;

  private enum Ending {
    PROMOTE,
    AUTOMATIC_STEP,
    HALT,
    ABORT,
    ROLL_BACK,
    NONE
  }

  @TempDir Path root;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(20));
  private final CommitChecker checker = new CommitChecker();
  private final Random random = new Random(Soak.SEED);
  private final Set<Ending> endings = EnumSet.noneOf(Ending.class);
  private final List<Map<String, String>> commits = new ArrayList<>(List.of(Map.of()));
  private MusterCluster cluster;
  private TestRepository repository;
  private volatile boolean isOver;

  @Test
  void clientsSeeOnlyCommits() throws Exception {
    repository = new TestRepository(root, "config");
    try (var daemon = new GitDaemon(root);
        var nodes =
            new MusterCluster(
                3, root.resolve("data"), Path.of("target", "cluster-logs", "WholeCommitsIT"))) {
      cluster = nodes;
      cluster.nodes().forEach(node -> node.set("muster.outbound.allow", "127.0.0.1/32"));
      cluster.start();
      follow(daemon.url("config"));
      var readers =
          CompletableFuture.runAsync(this::readUntilOver, task -> new Thread(task).start());
      try {
        for (int round = 1; round <= ROUNDS; round++) {
          play(round);
        }
      } finally {
        isOver = true;
        readers.join();
      }
      assertEquals(List.of(), checker.violations());
      assertEquals(EnumSet.allOf(Ending.class), endings);
      assertTrue(checker.distinctStates() > ROUNDS / 2, checker.distinctStates() + " states");
      assertCheckerFindsHalfACommit();
    }
  }

  /** The negative control publishes one file of a commit that changes two. */
  private void assertCheckerFindsHalfACommit() {
    end(Ending.ABORT, false);
    send("DELETE", "/source", null);
    String half = CommitChecker.content("cart", ROUNDS + 1);
    commit(Map.of("cart", half, "application", CommitChecker.content("application", ROUNDS + 1)));
    send("PUT", "/configs/cart.yml", half).expect(200, 201);
    Await.until(
        "the checker finds the mix",
        () -> {
          read();
          return !checker.violations().isEmpty();
        });
  }

  private void follow(String url) throws IOException {
    commit(
        FILES.stream()
            .collect(Collectors.toMap(file -> file, file -> CommitChecker.content(file, 0))));
    client.put(cluster.leader().uri(), API, null).expect(200, 201);
    var settings =
        new HashMap<String, Object>(
            Map.of("url", url, "intervalSeconds", 86_400, "overtaking", false));
    client.putJson(cluster.leader().uri(), API + "/source", settings).expect(201);
    send("POST", "/source/sync", null).expect(200);
    settings.put("rollout", Map.of("steps", "50:1h,100"));
    client.putJson(cluster.leader().uri(), API + "/source", settings).expect(200);
  }

  private void play(int round) {
    Map<String, String> files = new HashMap<>(commits.get(commits.size() - 1));
    if (round > 1 && random.nextInt(5) == 0) {
      files = commits.get(commits.size() - 2);
    } else {
      for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
        String file = FILES.get(random.nextInt(FILES.size()));
        files.put(file, CommitChecker.content(file, round));
        if (random.nextInt(4) == 0 && !file.equals("unread")) {
          files.remove(file);
        }
      }
    }
    commit(files);
    // Kills alternate between racing with the sync and racing with the rollout's end.
    boolean killsLeader = round % ROUNDS_PER_KILL == ROUNDS_PER_KILL / 2;
    boolean killsFirst = round / ROUNDS_PER_KILL % 2 == 0;
    long delayMillis = random.nextInt(60);
    var kill = killsLeader && killsFirst ? killLeaderAfter(delayMillis) : null;
    // Stopped files block many commits, so some rounds release them.
    var sync = send("POST", "/source/sync?reapply=" + (random.nextInt(4) == 0), null);
    read();
    kill = killsLeader && !killsFirst ? killLeaderAfter(delayMillis) : kill;
    end(
        Ending.values()[
            endings.size() < Ending.values().length
                ? endings.size()
                : random.nextInt(Ending.values().length)],
        sync.status() != 200);
    read();
    if (kill != null) {
      kill.join();
      cluster.start();
    }
  }

  private CompletableFuture<Void> killLeaderAfter(long millis) {
    return CompletableFuture.runAsync(
        cluster.leader()::kill, CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS));
  }

  private void commit(Map<String, String> files) {
    Map<String, String> before = commits.get(commits.size() - 1);
    commits.add(files);
    checker.committed(files.values());
    repository.commit(
        "Change",
        FILES.stream()
            .filter(file -> files.containsKey(file) || before.containsKey(file))
            .flatMap(file -> Stream.of(file + ".yml", files.get(file)))
            .toArray(String[]::new));
  }

  /**
   * Ends the running rollout, if there is one. A repeated request may find that it has ended.
   *
   * @param hasWaitingCommit whether a later commit is not synced yet. It aborts a rollout that
   *     halts, perhaps before the test has seen the halt.
   */
  private void end(Ending ending, boolean hasWaitingCommit) {
    JsonNode running =
        send("GET", "/rollouts?consistency=linearizable", null).json().path("rollouts").path(0);
    if (!running.path("state").asText().equals("running")) {
      return;
    }
    endings.add(ending);
    String item = running.path("name").asText();
    String rollout = "/rollouts/" + item;
    String progress =
        "/change-requests/" + running.path("request") + "/progress?consistency=linearizable";
    String report = "/reports/" + item + "?revision=" + running.path("revision");
    String expected =
        switch (ending) {
          case PROMOTE, ROLL_BACK -> {
            send("POST", rollout + "?promote=true", null).expect(200, 404);
            yield "published";
          }
          case AUTOMATIC_STEP -> {
            send("PUT", report, null).expect(200);
            send("POST", rollout + "?steps=50:1s,100&untried=publish", null).expect(200, 404);
            yield "published";
          }
          case HALT -> {
            send("PUT", report + "&failed=broken", null).expect(200);
            yield hasWaitingCommit ? "halted|aborted" : "halted";
          }
          case ABORT -> {
            send("DELETE", rollout, null).expect(200, 404);
            yield "aborted";
          }
          case NONE -> "running";
        };
    Await.until(
        TIMEOUT,
        () -> expected + ", but " + send("GET", progress, null).text(),
        () -> send("GET", progress, null).json().path("state").asText().matches(expected));
    if (ending == Ending.ROLL_BACK) {
      JsonNode revision = send("GET", progress, null).json().path("publishedRevision");
      // A commit that waited for this one may have started its rollout.
      send("POST", "/rollback?revision=" + revision, null).expect(200, 409);
    }
  }

  /** Repeats a request until a node with a leader responds. */
  private MusterClient.Response send(String method, String path, String body) {
    var response = new AtomicReference<MusterClient.Response>();
    Await.until(
        TIMEOUT,
        () -> method + " " + path + " gets " + response,
        () -> {
          response.set(
              client.send(
                  cluster.leader().uri(), method, API + path, body, "Muster-Client", "operator"));
          return response.get().status() < 500;
        });
    return response.get();
  }

  private void readUntilOver() {
    while (!isOver) {
      read();
      Await.pause();
    }
  }

  /** Lets several clients of each application read each node by every route. */
  private void read() {
    for (URI node : cluster.uris()) {
      for (String app : APPS) {
        List<String> routes =
            List.of(
                API + "/effective/" + app + "?profile=prod",
                "/spring/" + app + "/prod",
                "/v1/kv/?recurse&stale");
        for (String route : routes) {
          // A name keeps to one route, because its first request decides which evidence it owes.
          String name =
              app + "@" + routes.indexOf(route) + "-" + ThreadLocalRandom.current().nextInt(8);
          try {
            var response = client.get(node, route, "Muster-Client", name);
            if (response.status() == 200) {
              checker.saw(
                  app, route, route.startsWith("/v1/") ? values(response.json()) : response.text());
            }
          } catch (IOException killed) {
            break;
          }
        }
      }
    }
  }

  private static String values(JsonNode consulEntries) {
    return consulEntries.findValuesAsText("Value").stream()
        .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8))
        .collect(Collectors.joining());
  }
}
