package dev.muster.cluster.robustness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.Soak;
import dev.muster.gitsource.git.GitDaemon;
import dev.muster.gitsource.git.TestRepository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pushes random commits and reverts to a source with a canary and a strict order, and promotes,
 * halts, aborts and rolls them back. No client may ever see a state that was not a commit.
 */
final class CommitWorkload extends RoundWorkload {
  private static final String API = "/api/v1/namespaces/commits";
  private static final List<String> APPS = List.of("cart", "pay");
  private static final List<String> FILES =
      List.of("application", "application-prod", "cart", "cart-prod", "pay", "pay-prod", "unread");
  private static final int DISTINCT_STATES = 15;

  private enum Ending {
    PROMOTE,
    AUTOMATIC_STEP,
    HALT,
    ABORT,
    ROLL_BACK,
    NONE
  }

  private final CommitChecker checker = new CommitChecker();
  private final Random random = new Random(Soak.SEED);
  private final Set<Ending> endings = EnumSet.noneOf(Ending.class);
  private final List<Map<String, String>> commits = new ArrayList<>(List.of(Map.of()));
  private final FutureTask<Void> reader = new FutureTask<>(this::readUntilClosed, null);
  private final TestRepository repository;
  private final Path root;
  private GitDaemon daemon;
  private String head;

  CommitWorkload(ClusterClient client, Path root) {
    super(client);
    this.root = root;
    this.repository = new TestRepository(root, "config");
  }

  @Override
  void prepare() throws IOException {
    daemon = new GitDaemon(root);
    commit(
        FILES.stream()
            .collect(Collectors.toMap(file -> file, file -> CommitChecker.content(file, 0))));
    client.send("PUT", API, null).expect(201);
    follow("").expect(201);
    sync(false).expect(200);
    follow(", \"rollout\": {\"steps\": \"50:1h,100\"}").expect(200);
    Thread.ofPlatform().daemon().name("commit-reader").start(reader);
  }

  private Response follow(String extraFields) {
    String settings =
        "{\"url\": \"%s\", \"intervalSeconds\": 86400, \"overtaking\": false%s}"
            .formatted(daemon.url("config"), extraFields);
    return client.send("PUT", API + "/source", settings, ClusterClient.JSON);
  }

  @Override
  void play(int round) {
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
    // Stopped files block many commits, so some rounds release them.
    Response sync = sync(random.nextInt(4) == 0);
    read();
    end(
        Ending.values()[
            endings.size() < Ending.values().length
                ? endings.size()
                : random.nextInt(Ending.values().length)],
        sync.status() != 200);
    read();
  }

  /**
   * Triggers a sync, and repeats that if the response does not have its result yet. The commits
   * delete files of running applications on purpose.
   */
  private Response sync(boolean reapplies) {
    return ClusterClient.await(
        "the sync ends",
        () ->
            send("POST", "/source/sync?allow=drop&commit=" + head + "&reapply=" + reapplies, null),
        response -> !response.json().path("state").asText().equals("syncing"));
  }

  private void commit(Map<String, String> files) {
    Map<String, String> before = commits.get(commits.size() - 1);
    commits.add(files);
    checker.committed(files.values());
    head =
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
            // A deleted file may have found its first reader since the rollout began.
            send("POST", rollout + "?promote=true&allow=drop", null).expect(200, 404);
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
    ClusterClient.await(
        item + " is " + expected,
        () -> send("GET", progress, null).json(),
        json -> json.path("state").asText().matches(expected));
    if (ending == Ending.ROLL_BACK) {
      JsonNode revision = send("GET", progress, null).json().path("publishedRevision");
      // A commit that waited for this one may have started its rollout.
      send("POST", "/rollback?revision=" + revision, null).expect(200, 409);
    }
  }

  private Response send(String method, String path, String body) {
    return client.send(method, API + path, body, "Muster-Client", "operator");
  }

  private void readUntilClosed() {
    while (!reader.isDone()) {
      read();
      Await.pause();
    }
  }

  /** Lets one of several clients of each application read by every route. */
  private void read() {
    for (String app : APPS) {
      List<String> routes =
          List.of(
              API + "/effective/" + app + "?profile=prod",
              "/ns/commits/spring/" + app + "/prod",
              "/ns/commits/v1/kv/?recurse&stale");
      for (String route : routes) {
        // A name keeps to one route, because its first request decides which evidence it owes.
        String name =
            app + "@" + routes.indexOf(route) + "-" + ThreadLocalRandom.current().nextInt(8);
        Response response = client.send("GET", route, null, "Muster-Client", name);
        if (response.status() == 200) {
          checker.saw(
              app, route, route.contains("/kv/") ? values(response.json()) : response.text());
        }
      }
    }
  }

  @Override
  boolean hasPlayedEnough() {
    return endings.equals(EnumSet.allOf(Ending.class))
        && checker.distinctStates() > DISTINCT_STATES;
  }

  @Override
  public List<String> violations() throws Exception {
    if (reader.isDone()) {
      reader.get();
    }
    return checker.violations().stream().map(seen -> seen + " was no commit").toList();
  }

  /** Publishes one file of a commit that changes two. */
  @Override
  public boolean breakGuarantee() {
    end(Ending.ABORT, false);
    send("DELETE", "/source", null);
    int version = commits.size();
    String half = CommitChecker.content("cart", version);
    commit(Map.of("cart", half, "application", CommitChecker.content("application", version)));
    send("PUT", "/configs/cart.yml", half).expect(200, 201);
    return true;
  }

  @Override
  public void close() {
    super.close();
    reader.cancel(true);
    if (daemon != null) {
      daemon.close();
    }
  }

  private static String values(JsonNode consulEntries) {
    return consulEntries.findValuesAsText("Value").stream()
        .map(value -> new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8))
        .collect(Collectors.joining());
  }
}
