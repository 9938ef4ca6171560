package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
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

  private static final int REQUESTS_PER_ROUND = 8;
  private static final long STAGGER_MILLIS = 100;

  /** Attempts to bypass the review that must be rejected after each leader kill. */
  private static final int BYPASS_ATTEMPTS_PER_ROUND = 20;

  private static final int AUTHORS = 3;
  private static final int LEADERS_KILLED = Soak.times(1, 3);
  private static final int PAIRS_TO_AWAIT = 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  @TempDir private Path data;

  @Test
  @Tag("release")
  void publishesScheduledRequestsOnceDespiteLeaderKills() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "ChangeRequestsIT");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.start();
      sendWithRetries(cluster, "PUT", SHOP, "{\"approvals\": 1}");
      AtomicBoolean stopped = new AtomicBoolean();
      AtomicInteger rejected = new AtomicInteger();
      Set<String> unreviewedWrites = new ConcurrentSkipListSet<>();
      CompletableFuture<Void> bypasser =
          CompletableFuture.runAsync(
              () -> publishWithoutReview(cluster, stopped, rejected, unreviewedWrites));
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
        int tries = rejected.get() + BYPASS_ATTEMPTS_PER_ROUND;
        for (String item : items) {
          Await.until(TIMEOUT, () -> item, () -> read(cluster, item).status() == 200);
        }
        Await.until(
            TIMEOUT,
            () -> tries + " attempts to bypass the review are rejected",
            () -> rejected.get() >= tries);
        cluster.start();
      }
      // A client that gets no response retries on another node, under the next leader.
      String now = createApprovedRequest(cluster, "now");
      MusterProcess leader = cluster.leader();
      CompletableFuture<Void> killed = CompletableFuture.runAsync(leader::kill);
      Response published = sendWithRetries(cluster, "POST", now + "?action=publish", "");
      assertTrue(
          published.status() == 200 || published.code().equals("change-request-ended"),
          published::toString);
      killed.get(60, TimeUnit.SECONDS);
      cluster.start();
      stopped.set(true);
      bypasser.get(60, TimeUnit.SECONDS);

      assertEquals(Set.of(), unreviewedWrites);
      JsonNode histories = get(cluster, SHOP + "/history?limit=1000");
      assertEquals(items.size() + 1, histories.path("items").size(), histories::toString);
      for (JsonNode history : histories.path("items")) {
        assertEquals(1, history.path("release").asInt(), history::toString);
      }
      int publishEvents = 0;
      for (JsonNode event : get(cluster, "/api/v1/audit/acts?limit=1000").path("records")) {
        publishEvents += event.path("action").asText().equals("change-request.publish") ? 1 : 0;
      }
      assertEquals(items.size(), publishEvents);
      Await.until(
          TIMEOUT,
          () -> "all publications are audited",
          () -> countAuditedPublications(cluster) == items.size());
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
    for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
      requests.add(createApprovedRequest(cluster, prefix + i));
    }
    Instant first = Instant.now().plusSeconds(seconds);
    for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
      Instant time = first.plusMillis(i * STAGGER_MILLIS);
      Response response =
          sendWithRetries(cluster, "POST", requests.get(i) + "?action=publish&at=" + time, "");
      if (response.status() == 200) {
        items.add(prefix + i);
      } else {
        assertFalse(Instant.now().isBefore(time), response::toString);
      }
    }
    return first;
  }

  /** Counts the scheduled publications in the nodes' audit journals. */
  private int countAuditedPublications(MusterCluster cluster) throws IOException {
    String query = "/api/v1/audit?action=change-request.publish&outcome=done&limit=1000";
    Set<Long> revisions = new TreeSet<>();
    JsonNode found = client.get(liveNode(cluster).uri(), query).expect(200).json();
    for (JsonNode record : found.path("records")) {
      if (record.path("facts").has("scheduled")) {
        revisions.add(record.path("revision").asLong());
      }
    }
    return revisions.size();
  }

  @Test
  void appliesAcknowledgedActionsOnceDespiteLeaderKills() throws Exception {
    Path logs = Path.of("target", "cluster-logs", "ChangeRequestsIT-acts");
    try (MusterCluster cluster = new MusterCluster(3, data, logs)) {
      cluster.start();
      sendWithRetries(cluster, "PUT", SHOP, "{\"approvals\": 1}");
      Map<String, RequestPair> done = new ConcurrentSkipListMap<>();
      for (int killed = 0; killed < LEADERS_KILLED; killed++) {
        AtomicBoolean stopped = new AtomicBoolean();
        List<CompletableFuture<Void>> authors = new ArrayList<>();
        for (int i = 0; i < AUTHORS; i++) {
          String prefix = "round" + killed + "/author" + i + "/";
          authors.add(CompletableFuture.runAsync(() -> runAuthor(cluster, prefix, stopped, done)));
        }
        awaitPairs(done, authors);
        cluster.leader().kill();
        awaitPairs(done, authors);
        stopped.set(true);
        for (CompletableFuture<Void> author : authors) {
          author.get(60, TimeUnit.SECONDS);
        }
        cluster.start();
      }

      Map<String, Long> revisions = new HashMap<>();
      for (JsonNode history : listAll(cluster, SHOP + "/history", "items", "cursor")) {
        assertEquals(1, history.path("release").asInt(), history::toString);
        revisions.put(history.path("name").asText(), history.path("revision").asLong());
      }
      Map<Long, JsonNode> requests = new HashMap<>();
      Map<String, Integer> requestsByItem = new HashMap<>();
      for (JsonNode request : listAll(cluster, REQUESTS, "requests", "before")) {
        requests.put(request.path("number").asLong(), request);
        requestsByItem.merge(request.path("items").path(0).asText(), 1, Integer::sum);
        Set<String> makers = names(request.path("makers"), "");
        Set<String> approvals = names(request.path("approvals"), "by");
        assertTrue(Collections.disjoint(makers, approvals), request::toString);
        if (request.path("state").asText().equals("published")) {
          assertEquals(Set.of("said:bob"), approvals, request::toString);
        }
      }
      Set<String> expectedRollouts = new TreeSet<>();
      done.forEach((item, pair) -> {
        assertEquals(2, requestsByItem.get(item), item);
        JsonNode first = requests.get(pair.published);
        assertEquals("published", first.path("state").asText(), first::toString);
        assertEquals(first.path("revision").asLong(), revisions.get(item), item);
        assertEquals(revisions.get(item), revisions.get(item + "-too"), item);
        JsonNode second = requests.get(pair.scheduled);
        assertEquals("scheduled", second.path("state").asText(), second::toString);
        assertEquals(2, second.path("version").asInt(), second::toString);
        assertEquals(Set.of("said:bob"), names(second.path("approvals"), "by"));
        if (pair.rolledOut > 0) {
          expectedRollouts.addAll(List.of(item + "-too", item + "-new"));
          assertFalse(revisions.containsKey(item + "-new"), item);
        }
      });
      Set<String> rollouts = new TreeSet<>();
      for (JsonNode rollout : listAll(cluster, SHOP + "/rollouts", "rollouts", "cursor")) {
        rollouts.add(rollout.path("name").asText());
        assertEquals(rollout.path("begun"), rollout.path("modified"), "the rollout started twice");
      }
      assertNotEquals(Set.of(), expectedRollouts);
      assertEquals(expectedRollouts, rollouts);
      assertEquals(1, cluster.digests().size());
    }
  }

  private static void awaitPairs(
      Map<String, RequestPair> done, List<CompletableFuture<Void>> authors) {
    int until = done.size() + PAIRS_TO_AWAIT;
    Await.until(
        TIMEOUT,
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
  private record RequestPair(long published, long scheduled, long rolledOut) {}

  /** Creates pairs of requests, and checks at each step that forbidden actions are rejected. */
  private void runAuthor(
      MusterCluster cluster, String prefix, AtomicBoolean stopped, Map<String, RequestPair> done) {
    String tomorrow = Instant.now().plus(Duration.ofDays(1)).toString();
    for (int i = 0; !stopped.get(); i++) {
      String item = prefix + i;
      String changes = changeJson(item, "") + "," + changeJson(item + "-too", "");
      long first = createRequest(cluster, changes);
      long second = first == 0 ? 0 : createRequest(cluster, changes);
      if (second == 0) {
        continue; // The request may or may not exist, so go on with a new item.
      }
      assertRejected(cluster, first, "approve&version=1&author=ann", "own-change-request");
      assertRejected(cluster, first, "publish", "review-needed");
      assertAccepted(cluster, first, "approve&version=1&author=bob");
      assertAccepted(cluster, first, "publish");
      assertRejected(cluster, second, "publish", "review-needed");
      assertAccepted(cluster, second, "approve&version=1&author=bob");
      assertRejected(cluster, second, "publish&at=" + tomorrow, "base-moved");
      assertAccepted(cluster, second, "rebase");
      assertRejected(cluster, second, "publish&at=" + tomorrow, "review-needed");
      assertAccepted(cluster, second, "approve&version=2&author=bob");
      assertAccepted(cluster, second, "publish&at=" + tomorrow);
      done.put(item, new RequestPair(first, second, i % 4 == 0 ? rollOut(cluster, item) : 0));
    }
  }

  /** Starts a rollout of an existing item, which includes the new item of the same request. */
  private long rollOut(MusterCluster cluster, String item) {
    String rollout = ", \"rollout\": {\"steps\": \"5:1d,100\"}";
    long number =
        createRequest(
            cluster, changeJson(item + "-new", "") + "," + changeJson(item + "-too", rollout));
    if (number > 0) {
      assertAccepted(cluster, number, "approve&version=1&author=bob");
      assertAccepted(cluster, number, "publish");
    }
    return number;
  }

  private static String changeJson(String item, String extraFields) {
    return "{\"item\": \"%s\", \"content\": \"1\"%s}".formatted(item, extraFields);
  }

  /** Creates a request as ann and returns its number, or 0 on failure. Does not retry. */
  private long createRequest(MusterCluster cluster, String changes) {
    String body = "{\"changes\": [" + changes + "]}";
    try {
      Response response =
          client.send(
              liveNode(cluster).uri(),
              "POST",
              REQUESTS + "?author=ann",
              body,
              "Content-Type",
              "application/json");
      return response.status() == 201 ? response.json().path("number").asLong() : 0;
    } catch (IOException unknown) {
      return 0;
    }
  }

  private void assertAccepted(MusterCluster cluster, long request, String action) {
    Response response =
        sendWithRetries(cluster, "POST", REQUESTS + "/" + request + "?action=" + action, "");
    assertTrue(
        response.status() == 200 || response.code().equals("change-request-ended"),
        response::toString);
  }

  private void assertRejected(MusterCluster cluster, long request, String action, String code) {
    Response response =
        sendWithRetries(cluster, "POST", REQUESTS + "/" + request + "?action=" + action, "");
    assertEquals(code, response.code(), response::toString);
  }

  /**
   * Returns the entries of all pages of a listing.
   *
   * @param field the response field that holds the entries
   * @param parameter the query parameter that takes the cursor
   */
  private List<JsonNode> listAll(MusterCluster cluster, String path, String field, String parameter)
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
  private void publishWithoutReview(
      MusterCluster cluster,
      AtomicBoolean stopped,
      AtomicInteger rejected,
      Set<String> unreviewedWrites) {
    for (int i = 0; !stopped.get(); i++) {
      MusterProcess node = cluster.nodes().get(i % 3);
      try {
        Response response = client.put(node.uri(), SHOP + "/configs/intruder", "x" + i);
        if (response.status() < 300) {
          unreviewedWrites.add(response.toString());
        } else if (response.code().equals("review-needed")) {
          rejected.incrementAndGet();
        }
        Thread.sleep(20);
      } catch (IOException nodeKilled) {
        // The test has killed this node.
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Creates and approves a request for a new item, and returns the request's path. */
  private String createApprovedRequest(MusterCluster cluster, String item) throws Exception {
    String body = "{\"changes\": [" + changeJson(item, "") + "]}";
    long number =
        sendWithRetries(cluster, "POST", REQUESTS + "?author=ann", body)
            .json()
            .path("number")
            .asLong();
    String request = REQUESTS + "/" + number;
    sendWithRetries(cluster, "POST", request + "?action=approve&version=1&author=bob", "");
    return request;
  }

  private Response read(MusterCluster cluster, String item) throws IOException {
    return client.get(liveNode(cluster).uri(), SHOP + "/configs/" + item);
  }

  private JsonNode get(MusterCluster cluster, String path) throws IOException {
    return client
        .get(cluster.nodes().get(0).uri(), path + "&consistency=linearizable")
        .expect(200)
        .json();
  }

  private static MusterProcess liveNode(MusterCluster cluster) {
    return cluster.nodes().stream().filter(MusterProcess::isAlive).findFirst().orElseThrow();
  }

  /** Retries a request until the status is below 500. */
  private Response sendWithRetries(MusterCluster cluster, String method, String path, String body) {
    List<Response> responses = new ArrayList<>();
    Await.until(
        TIMEOUT,
        () -> method + " " + path + ": " + responses,
        () -> {
          String[] headers =
              body.isEmpty() ? new String[0] : new String[] {"Content-Type", "application/json"};
          responses.add(client.send(liveNode(cluster).uri(), method, path, body, headers));
          return responses.get(responses.size() - 1).status() < 500;
        });
    return responses.get(responses.size() - 1);
  }
}
