package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Answer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a harmful rollout is halted promptly although the leader is killed, and that the
 * delivery status matches the clients' own logs.
 */
@Tag("extended")
class RolloutIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ROLLOUT = SHOP + "/rollouts/harm.txt";
  private static final String REPORTS = SHOP + "/reports/harm.txt";
  private static final String BEHIND = "behind";
  private static final int CLIENTS = 100;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(10));

  @TempDir private Path data;
  private MusterCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "RolloutIT")).start();
    client.put(anyNode(), SHOP, "").expect(201);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private URI anyNode() {
    return cluster.nodes().stream().filter(MusterProcess::isAlive).findFirst().orElseThrow().uri();
  }

  @Test
  void whatDoesHarmIsBackAndTheLedgerIsWhatClientsLogged() throws Exception {
    client.put(anyNode(), SHOP + "/configs/harm.txt", "good").expect(201);
    List<Follower> followers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      followers.add(new Follower(i));
    }
    List<Follower> leaving = followers.stream().filter(each -> each.number % 7 == 0).toList();
    List<Follower> staying = followers.stream().filter(each -> each.number % 7 != 0).toList();
    followers.forEach(each -> each.thread.start());
    try {
      awaitKnown(followers, "good");
      begin(followers);
      Await.until(
          PATIENCE,
          () -> "a client receives the bad content",
          () -> followers.stream().anyMatch(each -> each.isHarmed));
      cluster.leader().kill();
      Await.until(
          PATIENCE,
          () -> "the rollout is halted",
          () -> {
            JsonNode shown = client.get(anyNode(), ROLLOUT).json().path("rollout");
            return shown.path("state").asText().equals("halted");
          });
      Await.until(
          PATIENCE, () -> "all clients have the good content again", () -> all(followers, "good"));

      stop(leaving);
      client.put(anyNode(), SHOP + "/configs/harm.txt", "better").expect(200);
      awaitKnown(staying, "better");
    } finally {
      stop(followers);
    }

    List<Follower> harmed = followers.stream().filter(each -> each.isHarmed).toList();
    System.out.printf(
        "%d of %d clients saw the bad content, for at most %d ms, with the leader killed%n",
        harmed.size(),
        CLIENTS,
        harmed.stream().mapToLong(each -> each.harmedMillis).max().orElse(0));
    assertTrue(harmed.size() < CLIENTS / 4, "only a fraction of the clients is affected");
    Map<String, List<String>> logged = new TreeMap<>();
    followers.forEach(each -> logged.put(each.name, each.logged()));
    leaving.forEach(each -> logged.get(each.name).add(0, BEHIND));
    assertEquals(logged, store());
  }

  /** Starts a rollout of the bad content to a percentage of the clients that report results. */
  private void begin(List<Follower> followers) throws IOException {
    String begun = ROLLOUT + "?steps=5:1h,100&where=" + Follower.SPEAKS;
    client.put(anyNode(), begun, "bad").expect(201);
    while (isForNobody(followers)) { // Happens about once in a hundred runs.
      client.delete(anyNode(), ROLLOUT).expect(200);
      client.put(anyNode(), begun, "bad").expect(201);
    }
  }

  /** Checks whether the rollout is running and its first step selects none of the clients. */
  private boolean isForNobody(List<Follower> followers) throws IOException {
    for (Follower each : followers) {
      String asked = ROLLOUT + "?client=" + each.name + "&labels=" + each.labels();
      JsonNode shown = client.get(anyNode(), asked).expect(200).json();
      boolean isHalted = shown.path("rollout").path("state").asText().equals("halted");
      if (isHalted || shown.path("given").asBoolean()) {
        return false;
      }
    }
    return true;
  }

  /** Waits until the clients have the content and the delivery status counts all of them. */
  private void awaitKnown(List<Follower> followers, String content) {
    Await.until(
        PATIENCE,
        () -> "all clients have the content " + content,
        () -> {
          JsonNode newest = client.get(anyNode(), REPORTS).json().path("revisions").path(0);
          return all(followers, content) && newest.path("received").asInt() == followers.size();
        });
  }

  private static boolean all(List<Follower> followers, String content) {
    return followers.stream().allMatch(each -> each.content.equals(content));
  }

  /** Stops the clients and waits for their requests to finish. */
  private static void stop(List<Follower> followers) throws InterruptedException {
    followers.forEach(each -> each.over = true);
    for (Follower each : followers) {
      each.thread.join(PATIENCE.toMillis());
    }
  }

  /** Returns each client's results by revision, newest first, from the delivery status. */
  private Map<String, List<String>> store() throws IOException {
    Map<String, List<String>> known = new TreeMap<>();
    String cursor = "";
    do {
      String page = REPORTS + "?consistency=linearizable&limit=30" + cursor;
      JsonNode shown = client.get(anyNode(), page).expect(200).json();
      for (JsonNode report : shown.path("reports")) {
        List<String> words = new ArrayList<>();
        if (report.path("behind").asBoolean()) {
          words.add(BEHIND);
        }
        words.add(word(report));
        report.path("earlier").forEach(earlier -> words.add(word(earlier)));
        known.put(report.path("client").asText(), words);
      }
      cursor = shown.path("next").isTextual() ? "&cursor=" + shown.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return known;
  }

  private static String word(JsonNode said) {
    return said.path("revision").asText()
        + " "
        + said.path("result").asText()
        + (said.has("failure") ? ": " + said.path("failure").asText() : "");
  }

  /**
   * Long-polls the item and reports the result of applying each value. One client in ten never
   * reports.
   */
  private final class Follower implements Runnable {
    /** The URL-encoded label of the clients that report. */
    static final String SPEAKS = "speaks%3Dyes";

    private static final int WAIT_SECONDS = 2;
    private static final String HARM = "harm";

    final int number;
    final String name;
    final Thread thread;
    private final boolean speaks;
    private int node;
    private String etag = "\"0\"";
    private long harmedAtNanos;

    volatile boolean isHarmed;
    volatile long harmedMillis;

    /** The result of each revision, ordered by when the client last received it. */
    private final LinkedHashMap<Long, String> log = new LinkedHashMap<>();

    /** The current content. Empty from receiving new content until its report is acknowledged. */
    volatile String content = "";

    volatile boolean over;

    Follower(int number) {
      this.number = number;
      this.name = "c-" + number;
      this.thread = new Thread(this, name);
      this.speaks = number % 10 != 0;
      this.node = number;
    }

    String labels() {
      return speaks ? SPEAKS : "";
    }

    @Override
    public void run() {
      while (!over) {
        Answer answer =
            send(
                "GET",
                "/configs/harm.txt",
                "If-None-Match",
                etag,
                "Prefer",
                "wait=" + WAIT_SECONDS);
        if (answer != null && answer.status() == 200) {
          apply(answer);
        }
      }
    }

    /** Returns the results, newest first. Call it after the thread has ended. */
    List<String> logged() {
      List<String> logged = new ArrayList<>(log.values());
      Collections.reverse(logged);
      return logged;
    }

    private void apply(Answer answer) {
      content = "";
      etag = answer.etag();
      boolean isBad = answer.text().equals("bad");
      if (isBad && !isHarmed) {
        harmedAtNanos = System.nanoTime();
        isHarmed = true;
      } else if (!isBad && isHarmed && harmedMillis == 0) {
        harmedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - harmedAtNanos);
      }
      long revision = answer.modifiedRevision();
      String result = !speaks ? " received" : isBad ? " failed: " + HARM : " applied";
      if (!speaks || say(revision, isBad)) {
        log.remove(revision);
        log.put(revision, revision + result);
        content = answer.text();
      }
    }

    /** Reports a result. Returns false if the client was stopped before an acknowledgement. */
    private boolean say(long revision, boolean isBad) {
      String report = "/reports/harm.txt?revision=" + revision + (isBad ? "&failed=" + HARM : "");
      while (!over) {
        Answer kept = send("PUT", report);
        if (kept != null && kept.status() == 200) {
          return true;
        }
      }
      return false;
    }

    /** Returns the response, or null after switching nodes if the node is unavailable. */
    private Answer send(String method, String path, String... headers) {
      List<String> all = new ArrayList<>(List.of(headers));
      all.addAll(List.of("Muster-Client", name));
      if (speaks) {
        all.addAll(List.of("Muster-Labels", "speaks=yes"));
      }
      URI uri = cluster.uris().get(node % cluster.uris().size());
      try {
        Answer answer = client.send(uri, method, SHOP + path, null, all.toArray(String[]::new));
        if (answer.status() != 503) {
          return answer.expect(200, 304);
        }
      } catch (IOException down) {
        // Try the next node.
      }
      node++;
      Await.pause();
      return null;
    }
  }
}
