package dev.muster.cluster.robustness;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cluster.Await;
import dev.muster.cluster.MusterClient;
import dev.muster.cluster.MusterClient.Response;
import dev.muster.cluster.Pace;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Sends each request to the next node, and outlasts faults. Thread-safe. */
final class ClusterClient {
  /** Allows for a restart of all nodes on a busy machine. */
  static final Duration RECOVERS_WITHIN = Duration.ofMinutes(3);

  static final String[] JSON = {"Content-Type", "application/json"};

  private static final int REST_MILLIS = 500;

  /** Waits for a paused node, which would otherwise execute a request after its retry. */
  private final MusterClient http = new MusterClient(RECOVERS_WITHIN);

  private final AtomicInteger sent = new AtomicInteger();
  private final List<URI> nodes;
  private final Pace pace;
  private volatile boolean isAwaited;

  /** A write has failed in a way that does not tell whether it took effect. */
  static final class UnknownOutcome extends Exception {
    private static final long serialVersionUID = 1L;
  }

  ClusterClient(List<URI> nodes, Pace pace) {
    this.nodes = nodes;
    this.pace = pace;
  }

  List<URI> nodes() {
    return nodes;
  }

  /** Repeats a request, which must be safe to repeat, until its status is below 500. */
  Response send(String method, String path, String body, String... headers) {
    return await(
        method + " " + path,
        () -> attempt(method, path, body, headers),
        response -> response.status() < 500);
  }

  /** Repeats a request only while it certainly has not taken effect. */
  Response sendOnce(String method, String path, String body, String... headers)
      throws UnknownOutcome {
    while (true) {
      try {
        Response response = attempt(method, path, body, headers);
        if (response.status() != 503) {
          return response;
        }
        if (!response.json().path("outcome").asText().equals("not-done")) {
          throw new UnknownOutcome();
        }
      } catch (ConnectException nodeDown) {
        // Nothing was sent.
      } catch (IOException connectionLost) {
        throw new UnknownOutcome();
      }
      Await.pause();
    }
  }

  /** Reads linearizably. */
  Response read(String path, String... headers) {
    return send("GET", withQuery(path, "consistency=linearizable"), null, headers);
  }

  /** Reads every page of a list, and returns the entries of this field. */
  List<JsonNode> readAll(String path, String field) {
    List<JsonNode> entries = new ArrayList<>();
    String cursor = "";
    do {
      JsonNode page = read(withQuery(path, "limit=1000" + cursor)).expect(200).json();
      page.path(field).forEach(entries::add);
      cursor = page.path("next").isTextual() ? "&cursor=" + page.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return entries;
  }

  /** Asks until the answer is acceptable, and returns it. An exception counts as no answer. */
  static <T> T await(String description, Callable<T> question, Predicate<T> isAcceptable) {
    AtomicReference<T> answer = new AtomicReference<>();
    Await.until(
        RECOVERS_WITHIN,
        () -> description + "; the last answer was " + answer,
        () -> {
          answer.set(question.call());
          return isAcceptable.test(answer.get());
        });
    return answer.get();
  }

  /** Sets whether the test waits for this client, which then does not rest. */
  void setAwaited(boolean isAwaited) {
    this.isAwaited = isAwaited;
  }

  /** Delays the caller, unless a fault is near or the test waits for it. */
  void rest() {
    if (!isAwaited) {
      pace.restBetweenFaults(REST_MILLIS);
    }
  }

  private Response attempt(String method, String path, String body, String... headers)
      throws IOException {
    rest();
    URI node = nodes.get(sent.getAndIncrement() % nodes.size());
    return http.send(node, method, path, body, headers);
  }

  private static String withQuery(String path, String query) {
    return path + (path.contains("?") ? "&" : "?") + query;
  }
}
