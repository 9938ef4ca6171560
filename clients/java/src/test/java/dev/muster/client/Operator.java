package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Publishes items and rollouts on a real node and reads the clients' reports. It allows harmful
 * changes, because the tests show what clients do with a broken configuration.
 */
public record Operator(URI uri, String namespace) {
  public Operator createNamespace() {
    return send("PUT", "", "");
  }

  /**
   * Returns a client whose timers never fire, and whose long polls last longer than {@link Await}
   * waits. Whatever a test sees it do was therefore caused by a response.
   */
  public Muster clientWithoutTimers() {
    return Muster.builder()
        .server(uri)
        .namespace(namespace)
        .connectTimeout(Duration.ofMinutes(1))
        .pollWait(Duration.ofSeconds(Limits.POLL_WAIT_SECONDS_MAX))
        .with(new ManualTimer(), new FixedRandom(0.5))
        .build();
  }

  public Operator put(String item, String content) {
    return send("PUT", "/configs/" + item, content);
  }

  public Operator delete(String item) {
    return send("DELETE", "/configs/" + item, "");
  }

  /** Starts a rollout to all clients. */
  public Operator canary(String item, String content) {
    return send("PUT", "/rollouts/" + item + "?percent=100", content);
  }

  public Operator promote(String item) {
    return send("POST", "/rollouts/" + item + "?promote=true", "");
  }

  public Operator abort(String item) {
    return send("DELETE", "/rollouts/" + item, "");
  }

  /** Waits until the rollout has halted, deletes it and returns the reason. */
  public String awaitHalt(String item) throws InterruptedException {
    Await.until("the rollout halts", () -> "halted".equals(rollout(item).get("state")));
    String reason = (String) rollout(item).get("why");
    abort(item);
    return reason;
  }

  /** Waits until a client reports this result for the item's published revision. */
  public void awaitReport(String item, String result) throws InterruptedException {
    Await.until(
        item + " is reported as " + result,
        () -> {
          Map<String, Object> page = get("/reports/" + item);
          return ((List<?>) page.get("reports"))
              .stream()
                  .map(report -> (Map<?, ?>) report)
                  .anyMatch(report ->
                      report.get("revision").equals(page.get("current"))
                          && report.get("result").equals(result));
        });
  }

  /**
   * Waits for a client's report on the item's canary or, without one, on its published revision.
   */
  public Map<?, ?> awaitReportOf(String client, String item) throws InterruptedException {
    AtomicReference<Map<?, ?>> found = new AtomicReference<>();
    Await.until(
        client + " reports on " + item,
        () -> {
          Map<String, Object> page = get("/reports/" + item);
          Object revision = page.getOrDefault("ofRollout", page.get("current"));
          for (Object each : (List<?>) page.get("reports")) {
            if (each instanceof Map<?, ?> report
                && report.get("client").equals(client)
                && report.get("revision").equals(revision)
                && !report.get("result").equals("received")) {
              found.set(report);
            }
          }
          return found.get() != null;
        });
    return found.get();
  }

  /** Starts a rollout that is published once its canary has tried it for a second. */
  public Operator trial(String item, String content) {
    return trial(item, content, "50:1s,100");
  }

  public Operator trial(String item, String content, String steps) {
    return send("PUT", "/rollouts/" + item + "?steps=" + steps, content);
  }

  public Map<?, ?> rollout(String item) {
    return (Map<?, ?>) get("/rollouts/" + item).get("rollout");
  }

  public Map<String, Object> get(String path) {
    return new Curl(uri).get("namespaces/" + namespace + path);
  }

  private Operator send(String method, String path, String body) {
    String target = "namespaces/" + namespace + path;
    var response = new Curl(uri).send(method, target, body);
    if (response.body().contains("harmful-change")) {
      String allowed = target + (path.contains("?") ? "&" : "?") + "allow=break,drop,empty";
      response = new Curl(uri).send(method, allowed, body);
    }

    assertEquals(2, response.statusCode() / 100, response.body());
    return this;
  }
}
