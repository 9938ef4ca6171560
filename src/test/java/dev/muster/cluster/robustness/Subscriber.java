package dev.muster.cluster.robustness;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A client that watches items and resumes on another node after a failure. It has no thread of its
 * own and runs on the event loop of its {@link DeliveryWorkload}.
 */
abstract class Subscriber {
  static final int WAIT_SECONDS = 4;
  private static final long RESPONSE_TIMEOUT_MILLIS = 6_000;
  private static final long PAUSE_MILLIS = 50;

  /** The resources that all subscribers share. */
  record SharedContext(
      Vertx vertx, HttpClient http, List<URI> nodes, DeliveryLog recorder, String api) {}

  final SharedContext shared;
  final String name;

  /** The latest received revision of each watched item. */
  final Map<String, Long> itemRevisions = new ConcurrentHashMap<>();

  private final Map<String, Long> sequences = new ConcurrentHashMap<>();
  private final int home;
  private final boolean rotatesNodes;
  private int node;
  private int attempt;
  private long storeRevision;
  private HttpClientRequest inFlight;
  private boolean stopped;

  /**
   * Creates a subscriber that has received nothing.
   *
   * @param home the index of its preferred node
   * @param rotatesNodes whether each request goes to the next node
   */
  Subscriber(
      SharedContext shared, String name, int home, boolean rotatesNodes, List<String> items) {
    this.shared = shared;
    this.name = name;
    this.home = home;
    this.node = home;
    this.rotatesNodes = rotatesNodes;
    items.forEach(item -> itemRevisions.put(item, 0L));
  }

  /** Requests the changes since the latest received revision. */
  abstract void requestChanges();

  final int home() {
    return home;
  }

  /** Cancels the request in flight and continues on the given node. */
  final void moveTo(int newNode) {
    node = newNode;
    requestAfter(0);
  }

  final void stop() {
    stopped = true;
    attempt++;
    cancelRequest();
  }

  /** Describes the items that are not at the given revisions. May be called from any thread. */
  final List<String> missingUpdates(Map<String, Long> last) {
    return itemRevisions.entrySet().stream()
        .filter(item -> !item.getValue().equals(last.get(item.getKey())))
        .map(item -> name + " has " + item + ", not " + last.get(item.getKey()))
        .toList();
  }

  /** Handles a response. It must ignore the response unless the attempt is the newest. */
  interface ResponseHandler {
    void handle(HttpClientResponse response, int attempt);
  }

  final void send(
      HttpMethod method, String path, Buffer body, ResponseHandler handler, String... headers) {
    int attemptNumber = ++attempt;
    URI uri = shared.nodes.get(node % shared.nodes.size());
    RequestOptions options =
        new RequestOptions()
            .setMethod(method)
            .setHost(uri.getHost())
            .setPort(uri.getPort())
            .setURI(shared.api + path);
    options.putHeader("Muster-Min-Revision", Long.toString(storeRevision));
    for (int i = 0; i < headers.length; i += 2) {
      options.putHeader(headers[i], headers[i + 1]);
    }
    scheduleTimeout(RESPONSE_TIMEOUT_MILLIS, attemptNumber);
    shared
        .http
        .request(options)
        .onFailure(failure -> failOver(attemptNumber))
        .onSuccess(request -> {
          if (attemptNumber != attempt) {
            request.reset();
            return;
          }
          inFlight = request;
          request.exceptionHandler(broken -> failOver(attemptNumber));
          (body == null ? request.send() : request.send(body))
              .onFailure(failure -> failOver(attemptNumber))
              .onSuccess(response -> {
                response.exceptionHandler(broken -> failOver(attemptNumber));
                handler.handle(response, attemptNumber);
              });
        });
  }

  /** Fails over to the next node if the attempt is still the newest after the timeout. */
  final void scheduleTimeout(long millis, int attemptNumber) {
    shared.vertx.setTimer(millis, fired -> failOver(attemptNumber));
  }

  /** Cancels the response timeout of a stream by giving it a new attempt number. */
  final int cancelTimeout() {
    return ++attempt;
  }

  final boolean isNewest(int attemptNumber) {
    return attemptNumber == attempt;
  }

  /** Returns the highest store revision received so far. */
  final long storeRevision() {
    return storeRevision;
  }

  /** Records the store revision of a response or an event, and checks that it does not decrease. */
  final void recordStoreRevision(long revision) {
    if (revision < storeRevision) {
      shared.recorder.addViolation(
          name + " had revision " + storeRevision + " and received " + revision);
    }
    storeRevision = Math.max(storeRevision, revision);
  }

  /** Records an item's content, and checks that it is newer than the previous one. */
  final void recordItem(String item, long revision, String content) {
    long before = itemRevisions.getOrDefault(item, 0L);
    long sequence = DeliveryLog.sequence(content);
    long sequenceBefore = sequences.getOrDefault(item, -1L);
    if (revision <= before || sequence <= sequenceBefore || !content.startsWith(item + " ")) {
      shared.recorder.addViolation(
          "%s had %s at %d (number %d) and received %d: %s"
              .formatted(name, item, before, sequenceBefore, revision, content));
    }
    itemRevisions.put(item, Math.max(before, revision));
    sequences.put(item, Math.max(sequenceBefore, sequence));
  }

  final void next() {
    if (rotatesNodes) {
      node++;
    }
    requestAfter(0);
  }

  /** Retries on the next node, unless a newer attempt has started. */
  final void failOver(int attemptNumber) {
    if (attemptNumber == attempt && !stopped) {
      node++;
      requestAfter(PAUSE_MILLIS);
    }
  }

  final void reportUnexpected(HttpClientResponse response, int attemptNumber) {
    if (response.statusCode() != 503) {
      shared.recorder.addViolation(name + " received status " + response.statusCode());
    }
    failOver(attemptNumber);
  }

  private void requestAfter(long afterMillis) {
    int attemptNumber = ++attempt;
    cancelRequest();
    if (stopped) {
      return;
    }
    if (afterMillis == 0) {
      requestChanges();
    } else {
      shared.vertx.setTimer(
          afterMillis,
          fired -> {
            if (attemptNumber == attempt && !stopped) {
              requestChanges();
            }
          });
    }
  }

  private void cancelRequest() {
    HttpClientRequest cancelled = inFlight;
    inFlight = null;
    if (cancelled != null) {
      cancelled.reset(); // Has no effect on a response that is already complete.
    }
  }
}
