package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Answer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that, across leader failures, each change request is published once and on schedule, and
 * that nothing is published without approval.
 */
@Tag("extended")
class ChangeRequestsIT {
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String REQUESTS = SHOP + "/change-requests";

  /** When each round kills the leader, relative to the scheduled publication time. */
  private static final List<Long> KILLED_AFTER_MILLIS = List.of(-600L, 0L, 150L, 300L, 600L);

  private static final int REQUESTS_A_ROUND = 8;
  private static final long APART_MILLIS = 100;

  /** Attempts to bypass the review that must be rejected after each leader kill. */
  private static final int TRIES_A_ROUND = 20;

  private static final int AUTHORS = 3;
  private static final int LEADERS_KILLED = Soak.times(1, 3);
  private static final int PAIRS_AWAITED = 10;
  private static final Duration SETTLED_WITHIN = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(10));

  @TempDir private Path data;

  @Test
  void eachIsPublishedOnceWhateverBecomesOfTheLeader() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "ChangeRequestsIT");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.start();
      settled(cluster, "PUT", SHOP, "{\"approvals\": 1}");
      AtomicBoolean over = new AtomicBoolean();
      AtomicInteger refused = new AtomicInteger();
      Set<String> slipped = new ConcurrentSkipListSet<>();
      CompletableFuture<Void> intruder =
          CompletableFuture.runAsync(() -> intrude(cluster, over, refused, slipped));
      List<String> items = new ArrayList<>();
      for (int round = 0; round < KILLED_AFTER_MILLIS.size(); round++) {
        Instant killedAt;
        int seconds = 2;
        do { // Retry with a longer delay if the kill time passed while the requests were being
             // scheduled.
          seconds *= 2;
          killedAt =
              schedule(cluster, "round" + round + "/" + seconds + "/", seconds, items)
                  .plusMillis(KILLED_AFTER_MILLIS.get(round));
        } while (!Instant.now().isBefore(killedAt));
        MusterProcess leader = cluster.leader();
        Thread.sleep(Math.max(0, Duration.between(Instant.now(), killedAt).toMillis()));
        leader.kill();
        int tries = refused.get() + TRIES_A_ROUND;
        for (String item : items) {
          Await.until(SETTLED_WITHIN, () -> item, () -> read(cluster, item).status() == 200);
        }
        Await.until(
            SETTLED_WITHIN,
            () -> tries + " attempts to bypass the review are rejected",
            () -> refused.get() >= tries);
        cluster.start();
      }
      // A client that gets no response retries on another node, under the next leader.
      String now = approved(cluster, "now");
      MusterProcess leader = cluster.leader();
      CompletableFuture<Void> killed = CompletableFuture.runAsync(leader::kill);
      Answer published = settled(cluster, "POST", now + "?action=publish", "");
      assertTrue(
          published.status() == 200 || published.code().equals("change-request-ended"),
          published::toString);
      killed.get(60, TimeUnit.SECONDS);
      cluster.start();
      over.set(true);
      intruder.get(60, TimeUnit.SECONDS);

      assertEquals(Set.of(), slipped);
      JsonNode histories = get(cluster, SHOP + "/history?limit=1000");
      assertEquals(items.size() + 1, histories.path("items").size(), histories::toString);
      for (JsonNode history : histories.path("items")) {
        assertEquals(1, history.path("release").asInt(), history::toString);
      }
      int acts = 0;
      for (JsonNode act : get(cluster, "/api/v1/audit/acts?limit=1000").path("records")) {
        acts += act.path("action").asText().equals("change-request.publish") ? 1 : 0;
      }
      assertEquals(items.size(), acts);
      Await.until(
          SETTLED_WITHIN,
          () -> "all publications are audited",
          () -> recorded(cluster) == items.size());
      assertEquals(1, cluster.digests().size());
    }
  }

  /**
   * Schedules new items at slightly staggered times and returns the earliest time.
   *
   * @param items receives the items that were scheduled in time
   */
  private Instant schedule(MusterCluster cluster, String prefix, int seconds, List<String> items)
      throws Exception {
    List<String> requests = new ArrayList<>();
    for (int i = 0; i < REQUESTS_A_ROUND; i++) {
      requests.add(approved(cluster, prefix + i));
    }
    Instant first = Instant.now().plusSeconds(seconds);
    for (int i = 0; i < REQUESTS_A_ROUND; i++) {
      Instant time = first.plusMillis(i * APART_MILLIS);
      Answer answer = settled(cluster, "POST", requests.get(i) + "?action=publish&at=" + time, "");
      if (answer.status() == 200) {
        items.add(prefix + i);
      } else {
        assertFalse(Instant.now().isBefore(time), answer::toString);
      }
    }
    return first;
  }

  /** Counts the scheduled publications in the nodes' audit journals. */
  private int recorded(MusterCluster cluster) throws IOException {
    String query = "/api/v1/audit?action=change-request.publish&outcome=done&limit=1000";
    Set<Long> revisions = new TreeSet<>();
    JsonNode found = client.get(alive(cluster).uri(), query).expect(200).json();
    for (JsonNode record : found.path("records")) {
      if (record.path("facts").has("scheduled")) {
        revisions.add(record.path("revision").asLong());
      }
    }
    return revisions.size();
  }

  @Test
  void whatWasAnsweredIsThereOnceWhateverBecomesOfTheLeader() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "ChangeRequestsIT-acts");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.start();
      settled(cluster, "PUT", SHOP, "{\"approvals\": 1}");
      Map<String, Pair> done = new ConcurrentSkipListMap<>();
      for (int killed = 0; killed < LEADERS_KILLED; killed++) {
        AtomicBoolean over = new AtomicBoolean();
        List<CompletableFuture<Void>> authors = new ArrayList<>();
        for (int i = 0; i < AUTHORS; i++) {
          String prefix = "round" + killed + "/author" + i + "/";
          authors.add(CompletableFuture.runAsync(() -> work(cluster, prefix, over, done)));
        }
        awaitPairs(done, authors);
        cluster.leader().kill();
        awaitPairs(done, authors);
        over.set(true);
        for (CompletableFuture<Void> author : authors) {
          author.get(60, TimeUnit.SECONDS);
        }
        cluster.start();
      }

      Map<String, Long> revisions = new HashMap<>();
      for (JsonNode history : all(cluster, SHOP + "/history", "items", "cursor")) {
        assertEquals(1, history.path("release").asInt(), history::toString);
        revisions.put(history.path("name").asText(), history.path("revision").asLong());
      }
      Map<Long, JsonNode> requests = new HashMap<>();
      Map<String, Integer> ofItem = new HashMap<>();
      for (JsonNode request : all(cluster, REQUESTS, "requests", "before")) {
        requests.put(request.path("number").asLong(), request);
        ofItem.merge(request.path("items").path(0).asText(), 1, Integer::sum);
        Set<String> makers = names(request.path("makers"), "");
        Set<String> approvals = names(request.path("approvals"), "by");
        assertTrue(Collections.disjoint(makers, approvals), request::toString);
        if (request.path("state").asText().equals("published")) {
          assertEquals(Set.of("said:bob"), approvals, request::toString);
        }
      }
      Set<String> begun = new TreeSet<>();
      done.forEach(
          (item, pair) -> {
            assertEquals(2, ofItem.get(item), item);
            JsonNode first = requests.get(pair.published);
            assertEquals("published", first.path("state").asText(), first::toString);
            assertEquals(first.path("revision").asLong(), revisions.get(item), item);
            assertEquals(revisions.get(item), revisions.get(item + "-too"), item);
            JsonNode second = requests.get(pair.scheduled);
            assertEquals("scheduled", second.path("state").asText(), second::toString);
            assertEquals(2, second.path("version").asInt(), second::toString);
            assertEquals(Set.of("said:bob"), names(second.path("approvals"), "by"));
            if (pair.rolledOut > 0) {
              begun.add(item + "-too");
              assertEquals(
                  requests.get(pair.rolledOut).path("revision").asLong(),
                  revisions.get(item + "-new"),
                  item);
            }
          });
      Set<String> rollouts = new TreeSet<>();
      for (JsonNode rollout : all(cluster, SHOP + "/rollouts", "rollouts", "cursor")) {
        rollouts.add(rollout.path("name").asText());
        assertEquals(rollout.path("begun"), rollout.path("modified"), "the rollout started twice");
      }
      assertNotEquals(Set.of(), begun);
      assertEquals(begun, rollouts);
      assertEquals(1, cluster.digests().size());
    }
  }

  private static void awaitPairs(Map<String, Pair> done, List<CompletableFuture<Void>> authors) {
    int until = done.size() + PAIRS_AWAITED;
    Await.until(
        SETTLED_WITHIN,
        () -> until + " pairs",
        () -> {
          authors.forEach(author -> author.getNow(null)); // Rethrows an author's failure.
          return done.size() >= until;
        });
  }

  /**
   * The numbers of two change requests for the same two items. The first is published and the
   * second is scheduled.
   *
   * @param rolledOut a third request that started a rollout, or 0
   */
  private record Pair(long published, long scheduled, long rolledOut) {}

  /** Creates pairs of requests, and checks at each step that forbidden actions are rejected. */
  private void work(
      MusterCluster cluster, String prefix, AtomicBoolean over, Map<String, Pair> done) {
    String tomorrow = Instant.now().plus(Duration.ofDays(1)).toString();
    for (int i = 0; !over.get(); i++) {
      String item = prefix + i;
      String changes = wish(item, "") + "," + wish(item + "-too", "");
      long first = make(cluster, changes);
      long second = first == 0 ? 0 : make(cluster, changes);
      if (second == 0) {
        continue; // The request may or may not exist, so go on with a new item.
      }
      refused(cluster, first, "approve&version=1&author=ann", "own-change-request");
      refused(cluster, first, "publish", "review-needed");
      accepted(cluster, first, "approve&version=1&author=bob");
      accepted(cluster, first, "publish");
      refused(cluster, second, "publish", "review-needed");
      accepted(cluster, second, "approve&version=1&author=bob");
      refused(cluster, second, "publish&at=" + tomorrow, "base-moved");
      accepted(cluster, second, "rebase");
      refused(cluster, second, "publish&at=" + tomorrow, "review-needed");
      accepted(cluster, second, "approve&version=2&author=bob");
      accepted(cluster, second, "publish&at=" + tomorrow);
      done.put(item, new Pair(first, second, i % 4 == 0 ? rollOut(cluster, item) : 0));
    }
  }

  /** Starts a rollout of an existing item and publishes a new item in the same request. */
  private long rollOut(MusterCluster cluster, String item) {
    String rollout = ", \"rollout\": {\"steps\": \"5:1d,100\"}";
    long number = make(cluster, wish(item + "-new", "") + "," + wish(item + "-too", rollout));
    if (number > 0) {
      accepted(cluster, number, "approve&version=1&author=bob");
      accepted(cluster, number, "publish");
    }
    return number;
  }

  private static String wish(String item, String more) {
    return "{\"item\": \"%s\", \"content\": \"1\"%s}".formatted(item, more);
  }

  /** Creates a request as ann and returns its number, or 0 on failure. Does not retry. */
  private long make(MusterCluster cluster, String changes) {
    String body = "{\"changes\": [" + changes + "]}";
    try {
      Answer answer =
          client.send(
              alive(cluster).uri(),
              "POST",
              REQUESTS + "?author=ann",
              body,
              "Content-Type",
              "application/json");
      return answer.status() == 201 ? answer.json().path("number").asLong() : 0;
    } catch (IOException unknown) {
      return 0;
    }
  }

  private void accepted(MusterCluster cluster, long request, String action) {
    Answer answer = settled(cluster, "POST", REQUESTS + "/" + request + "?action=" + action, "");
    assertTrue(
        answer.status() == 200 || answer.code().equals("change-request-ended"), answer::toString);
  }

  private void refused(MusterCluster cluster, long request, String action, String code) {
    Answer answer = settled(cluster, "POST", REQUESTS + "/" + request + "?action=" + action, "");
    assertEquals(code, answer.code(), answer::toString);
  }

  /**
   * Returns the entries of all pages of a listing.
   *
   * @param field the response field that holds the entries
   * @param parameter the query parameter that takes the cursor
   */
  private List<JsonNode> all(MusterCluster cluster, String path, String field, String parameter)
      throws IOException {
    List<JsonNode> all = new ArrayList<>();
    String next = "";
    do {
      JsonNode page = get(cluster, path + "?limit=1000" + next);
      page.path(field).forEach(all::add);
      next = page.has("next") ? "&" + parameter + "=" + page.path("next").asText() : "";
    } while (!next.isEmpty());
    return all;
  }

  private static Set<String> names(JsonNode all, String field) {
    Set<String> names = new TreeSet<>();
    all.forEach(each -> names.add((field.isEmpty() ? each : each.path(field)).asText()));
    return names;
  }

  /** Keeps trying to publish without a change request, on each node in turn. */
  private void intrude(
      MusterCluster cluster, AtomicBoolean over, AtomicInteger refused, Set<String> slipped) {
    for (int i = 0; !over.get(); i++) {
      MusterProcess node = cluster.nodes().get(i % 3);
      try {
        Answer answer = client.put(node.uri(), SHOP + "/configs/intruder", "x" + i);
        if (answer.status() < 300) {
          slipped.add(answer.toString());
        } else if (answer.code().equals("review-needed")) {
          refused.incrementAndGet();
        }
        Thread.sleep(20);
      } catch (IOException gone) {
        // The test has killed this node.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Creates and approves a request for a new item, and returns the request's path. */
  private String approved(MusterCluster cluster, String item) throws Exception {
    String body = "{\"changes\": [" + wish(item, "") + "]}";
    long number =
        settled(cluster, "POST", REQUESTS + "?author=ann", body).json().path("number").asLong();
    String request = REQUESTS + "/" + number;
    settled(cluster, "POST", request + "?action=approve&version=1&author=bob", "");
    return request;
  }

  private Answer read(MusterCluster cluster, String item) throws IOException {
    return client.get(alive(cluster).uri(), SHOP + "/configs/" + item);
  }

  private JsonNode get(MusterCluster cluster, String path) throws IOException {
    return client
        .get(cluster.nodes().get(0).uri(), path + "&consistency=linearizable")
        .expect(200)
        .json();
  }

  private static MusterProcess alive(MusterCluster cluster) {
    return cluster.nodes().stream().filter(MusterProcess::isAlive).findFirst().orElseThrow();
  }

  /** Retries a request until the status is below 500. */
  private Answer settled(MusterCluster cluster, String method, String path, String body) {
    List<Answer> answers = new ArrayList<>();
    Await.until(
        SETTLED_WITHIN,
        () -> method + " " + path + ": " + answers,
        () -> {
          String[] headers =
              body.isEmpty() ? new String[0] : new String[] {"Content-Type", "application/json"};
          answers.add(client.send(alive(cluster).uri(), method, path, body, headers));
          return answers.get(answers.size() - 1).status() < 500;
        });
    return answers.get(answers.size() - 1);
  }
}
