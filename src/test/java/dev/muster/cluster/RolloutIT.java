package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.MusterClient.Response;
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
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks what three nodes must agree on in a rollout: its canaries, and a delivery status that
 * matches the clients' own logs. {@code RobustnessIT} has rollouts under faults.
 */
@Tag("extended")
class RolloutIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final String ROLLOUT = SHOP + "/rollouts/harm.txt";
  private static final String REPORTS = SHOP + "/reports/harm.txt";
  private static final String BEHIND = "behind";
  private static final int CLIENTS = 100;

  private final MusterClient client = new MusterClient(Duration.ofSeconds(30));

  private static MusterCluster cluster;

  @BeforeAll
  static void start(@TempDir Path data) throws IOException {
    cluster = new MusterCluster(3, data, Path.of("target", "cluster-logs", "RolloutIT")).start();
    new MusterClient(TIMEOUT).put(anyNode(), SHOP, "").expect(201);
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static URI anyNode() {
    return cluster.uris().getFirst();
  }

  @Test
  void haltsHarmfulRolloutAndRecordsClientReports() throws Exception {
    client.put(anyNode(), SHOP + "/configs/harm.txt", "good").expect(201);
    List<RolloutClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new RolloutClient(i));
    }
    List<RolloutClient> leaving = clients.stream().filter(each -> each.number % 7 == 0).toList();
    List<RolloutClient> staying = clients.stream().filter(each -> each.number % 7 != 0).toList();
    clients.forEach(each -> each.thread.start());
    try {
      awaitDelivered(clients, "good");
      assertCountsReachEveryNode();
      startRollout();
      Await.until(
          TIMEOUT,
          () -> "a client receives the bad content",
          () -> clients.stream().anyMatch(each -> each.receivedBadContent));
      Await.until(
          TIMEOUT,
          () -> "the rollout is halted",
          () -> {
            JsonNode json = client.get(anyNode(), ROLLOUT).json().path("rollout");
            return json.path("state").asText().equals("halted");
          });
      Await.until(
          TIMEOUT, () -> "all clients have the good content again", () -> allHave(clients, "good"));

      stop(leaving);
      client.put(anyNode(), SHOP + "/configs/harm.txt", "better").expect(200);
      awaitDelivered(staying, "better");
    } finally {
      stop(clients);
    }

    List<RolloutClient> harmed = clients.stream().filter(each -> each.receivedBadContent).toList();
    System.out.printf(
        "%d of %d clients saw the bad content, for at most %d ms%n",
        harmed.size(),
        CLIENTS,
        harmed.stream().mapToLong(each -> each.badContentMillis).max().orElse(0));
    assertTrue(harmed.size() < CLIENTS / 4, "only a fraction of the clients is affected");
    Map<String, List<String>> logged = new TreeMap<>();
    clients.forEach(each -> logged.put(each.name, each.logged()));
    leaving.forEach(each -> logged.get(each.name).add(0, BEHIND));
    assertEquals(logged, deliveryStatus());
  }

  @Test
  void ofManySpringClientsThatStartAtOnceOnAllNodesOneIsTheCanary() throws Exception {
    String config = "/ns/shop/spring/cart/prod";
    String rollout = SHOP + "/rollouts/cart.yml";
    client.put(anyNode(), SHOP + "/configs/cart.yml", "pool: old").expect(201);
    client.get(anyNode(), config, "Muster-Client", "cart@running").expect(200);
    client.put(anyNode(), rollout + "?steps=10:1h,100", "pool: new").expect(201);
    for (URI node : cluster.uris()) {
      Await.until(
          TIMEOUT,
          () -> "the rollout waits for a restart",
          () -> client.get(node, rollout).json().at("/rollout/waiting").asBoolean());
    }

    List<Callable<String>> starts = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      URI node = cluster.uris().get(i % 3);
      String name = "cart@starting-" + i;
      starts.add(() -> client.get(node, config, "Muster-Client", name).expect(200).text());
    }
    ExecutorService threads = Executors.newFixedThreadPool(starts.size());
    int canaries = 0;
    for (Future<String> response : threads.invokeAll(starts)) {
      canaries += response.get().contains("\"new\"") ? 1 : 0;
    }
    threads.shutdown();
    assertEquals(1, canaries);
  }

  /** Any node may be the next leader, so each needs the counts that only one has received. */
  private void assertCountsReachEveryNode() throws IOException {
    client.put(anyNode(), SHOP + "/configs/till.yml", "a: 1").expect(201);
    String[] headers = {
      "Muster-Client", "till-1", "Muster-Requests", "shop 1 5000,44,41,0,0,0,0,0,0,0"
    };
    URI receiver = anyNode();
    for (URI node : cluster.uris()) {
      Await.until(
          TIMEOUT,
          () -> node + " has the counts",
          () -> {
            client.get(receiver, SHOP + "/effective/till", headers).expect(200);
            JsonNode traffic = client.get(node, SHOP + "/traffic/till").json();
            return traffic.at("/processes/0/figures/serverErrors").asInt() == 41;
          });
    }
  }

  /** Starts a rollout of the bad content to a percentage of the clients that report results. */
  private void startRollout() throws IOException {
    String rolloutPath = ROLLOUT + "?steps=5:1h,100&where=" + RolloutClient.REPORTING_LABEL;
    client.put(anyNode(), rolloutPath, "bad").expect(201);
  }

  /** Waits until the clients have the content and the delivery status counts all of them. */
  private void awaitDelivered(List<RolloutClient> clients, String content) {
    Await.until(
        TIMEOUT,
        () -> "all clients have the content " + content,
        () -> {
          JsonNode newest = client.get(anyNode(), REPORTS).json().path("revisions").path(0);
          return allHave(clients, content) && newest.path("received").asInt() == clients.size();
        });
  }

  private static boolean allHave(List<RolloutClient> clients, String content) {
    return clients.stream().allMatch(each -> each.content.equals(content));
  }

  /** Stops the clients and waits for their requests to finish. */
  private static void stop(List<RolloutClient> clients) throws InterruptedException {
    clients.forEach(each -> each.stopped = true);
    for (RolloutClient each : clients) {
      each.thread.join(TIMEOUT.toMillis());
    }
  }

  /** Returns each client's results by revision, newest first, from the delivery status. */
  private Map<String, List<String>> deliveryStatus() throws IOException {
    Map<String, List<String>> resultsByClient = new TreeMap<>();
    String cursor = "";
    do {
      String page = REPORTS + "?consistency=linearizable&limit=30" + cursor;
      JsonNode json = client.get(anyNode(), page).expect(200).json();
      for (JsonNode report : json.path("reports")) {
        List<String> results = new ArrayList<>();
        if (report.path("behind").asBoolean()) {
          results.add(BEHIND);
        }
        results.add(formatResult(report));
        report.path("earlier").forEach(earlier -> results.add(formatResult(earlier)));
        resultsByClient.put(report.path("client").asText(), results);
      }
      cursor = json.path("next").isTextual() ? "&cursor=" + json.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return resultsByClient;
  }

  private static String formatResult(JsonNode report) {
    return report.path("revision").asText()
        + " "
        + report.path("result").asText()
        + (report.has("failure") ? ": " + report.path("failure").asText() : "");
  }

  /**
   * Long-polls the item and reports the result of applying each value. One client in ten never
   * reports.
   */
  private final class RolloutClient implements Runnable {
    /** The URL-encoded label of the clients that report. */
    static final String REPORTING_LABEL = "speaks%3Dyes";

    private static final int WAIT_SECONDS = 2;
    private static final String HARM = "harm";

    final int number;
    final String name;
    final Thread thread;
    private final boolean sendsReports;
    private int node;
    private String etag = "\"0\"";
    private long badContentSinceNanos;

    volatile boolean receivedBadContent;
    volatile long badContentMillis;

    /** The result of each revision, ordered by when the client last received it. */
    private final LinkedHashMap<Long, String> log = new LinkedHashMap<>();

    /** The current content. Empty from receiving new content until its report is acknowledged. */
    volatile String content = "";

    volatile boolean stopped;

    RolloutClient(int number) {
      this.number = number;
      this.name = "c-" + number;
      this.thread = new Thread(this, name);
      this.sendsReports = number % 10 != 0;
      this.node = number;
    }

    @Override
    public void run() {
      while (!stopped) {
        Response response =
            send(
                "GET",
                "/configs/harm.txt",
                "If-None-Match",
                etag,
                "Prefer",
                "wait=" + WAIT_SECONDS);
        if (response != null && response.status() == 200) {
          apply(response);
        }
      }
    }

    /** Returns the results, newest first. Call it after the thread has ended. */
    List<String> logged() {
      List<String> logged = new ArrayList<>(log.values());
      Collections.reverse(logged);
      return logged;
    }

    private void apply(Response response) {
      content = "";
      etag = response.etag();
      boolean isBad = response.text().equals("bad");
      if (isBad && !receivedBadContent) {
        badContentSinceNanos = System.nanoTime();
        receivedBadContent = true;
      } else if (!isBad && receivedBadContent && badContentMillis == 0) {
        badContentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - badContentSinceNanos);
      }
      long revision = response.modifiedRevision();
      String result = !sendsReports ? " received" : isBad ? " failed: " + HARM : " applied";
      if (!sendsReports || sendReport(revision, isBad)) {
        log.remove(revision);
        log.put(revision, revision + result);
        content = response.text();
      }
    }

    /** Reports a result. Returns false if the client was stopped before an acknowledgement. */
    private boolean sendReport(long revision, boolean isBad) {
      String report = "/reports/harm.txt?revision=" + revision + (isBad ? "&failed=" + HARM : "");
      while (!stopped) {
        Response response = send("PUT", report);
        if (response != null && response.status() == 200) {
          return true;
        }
      }
      return false;
    }

    /** Returns the response, or null after switching nodes if the node is unavailable. */
    private Response send(String method, String path, String... headers) {
      List<String> all = new ArrayList<>(List.of(headers));
      all.addAll(List.of("Muster-Client", name));
      if (sendsReports) {
        all.addAll(List.of("Muster-Labels", "speaks=yes"));
      }
      URI uri = cluster.uris().get(node % cluster.uris().size());
      try {
        Response response = client.send(uri, method, SHOP + path, null, all.toArray(String[]::new));
        if (response.status() != 503) {
          return response.expect(200, 304);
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
