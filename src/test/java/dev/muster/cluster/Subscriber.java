package dev.muster.cluster;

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
 * own and runs on the event loop of its {@link Delivery}.
 */
abstract class Subscriber {
  static final int WAIT_SECONDS = 4;
  private static final long ANSWER_WITHIN_MILLIS = 6_000;
  private static final long PAUSE_MILLIS = 50;

  /** The resources that all subscribers share. */
  record Setting(Vertx vertx, HttpClient http, List<URI> nodes, DeliveryBook book, String api) {}

  final Setting setting;
  final String name;

  /** The latest received revision of each watched item. */
  final Map<String, Long> known = new ConcurrentHashMap<>();

  private final Map<String, Long> sequences = new ConcurrentHashMap<>();
  private final int home;
  private final boolean roams;
  private int node;
  private int attempt;
  private long state;
  private HttpClientRequest underWay;
  private boolean over;

  /**
   * Creates a subscriber that has received nothing.
   *
   * @param home the index of its preferred node
   * @param roams whether each request goes to the next node
   */
  Subscriber(Setting setting, String name, int home, boolean roams, List<String> items) {
    this.setting = setting;
    this.name = name;
    this.home = home;
    this.node = home;
    this.roams = roams;
    items.forEach(item -> known.put(item, 0L));
  }

  /** Requests the changes since the latest received revision. */
  abstract void ask();

  final int home() {
    return home;
  }

  /** Cancels the request in flight and continues on the given node. */
  final void moveTo(int newNode) {
    node = newNode;
    again(0);
  }

  final void end() {
    over = true;
    attempt++;
    drop();
  }

  /** Describes the items that are not at the given revisions. May be called from any thread. */
  final List<String> lacks(Map<String, Long> last) {
    return known.entrySet().stream()
        .filter(item -> !item.getValue().equals(last.get(item.getKey())))
        .map(item -> name + " has " + item + ", not " + last.get(item.getKey()))
        .toList();
  }

  /** Handles a response. It must ignore the response unless the attempt is the newest. */
  interface Taker {
    void take(HttpClientResponse response, int attempt);
  }

  final void send(HttpMethod method, String path, Buffer body, Taker taker, String... headers) {
    int mine = ++attempt;
    URI uri = setting.nodes.get(node % setting.nodes.size());
    RequestOptions options =
        new RequestOptions()
            .setMethod(method)
            .setHost(uri.getHost())
            .setPort(uri.getPort())
            .setURI(setting.api + path);
    options.putHeader("Muster-Min-Revision", Long.toString(state));
    for (int i = 0; i < headers.length; i += 2) {
      options.putHeader(headers[i], headers[i + 1]);
    }
    answerWithin(ANSWER_WITHIN_MILLIS, mine);
    setting
        .http
        .request(options)
        .onFailure(failure -> elsewhere(mine))
        .onSuccess(
            request -> {
              if (mine != attempt) {
                request.reset();
                return;
              }
              underWay = request;
              request.exceptionHandler(broken -> elsewhere(mine));
              (body == null ? request.send() : request.send(body))
                  .onFailure(failure -> elsewhere(mine))
                  .onSuccess(
                      response -> {
                        response.exceptionHandler(broken -> elsewhere(mine));
                        taker.take(response, mine);
                      });
            });
  }

  /** Fails over to the next node if the attempt is still the newest after the timeout. */
  final void answerWithin(long millis, int mine) {
    setting.vertx.setTimer(millis, fired -> elsewhere(mine));
  }

  /** Cancels the response timeout of a stream by giving it a new attempt number. */
  final int keepAttempt() {
    return ++attempt;
  }

  final boolean isNewest(int mine) {
    return mine == attempt;
  }

  /** Returns the highest store revision received so far. */
  final long state() {
    return state;
  }

  /** Records the store revision of a response or an event, and checks that it does not decrease. */
  final void toldOfState(long revision) {
    if (revision < state) {
      setting.book.violation(name + " had revision " + state + " and received " + revision);
    }
    state = Math.max(state, revision);
  }

  /** Records an item's content, and checks that it is newer than the previous one. */
  final void told(String item, long revision, String content) {
    long before = known.getOrDefault(item, 0L);
    long sequence = DeliveryBook.sequence(content);
    long sequenceBefore = sequences.getOrDefault(item, -1L);
    if (revision <= before || sequence <= sequenceBefore || !content.startsWith(item + " ")) {
      setting.book.violation(
          "%s had %s at %d (number %d) and received %d: %s"
              .formatted(name, item, before, sequenceBefore, revision, content));
    }
    known.put(item, Math.max(before, revision));
    sequences.put(item, Math.max(sequenceBefore, sequence));
    setting.book.delivered(content);
  }

  final void next() {
    if (roams) {
      node++;
    }
    again(0);
  }

  /** Retries on the next node, unless a newer attempt has started. */
  final void elsewhere(int mine) {
    if (mine == attempt && !over) {
      node++;
      again(PAUSE_MILLIS);
    }
  }

  final void surprise(HttpClientResponse response, int mine) {
    if (response.statusCode() != 503) {
      setting.book.violation(name + " received status " + response.statusCode());
    }
    elsewhere(mine);
  }

  private void again(long afterMillis) {
    int mine = ++attempt;
    drop();
    if (over) {
      return;
    }
    if (afterMillis == 0) {
      ask();
    } else {
      setting.vertx.setTimer(
          afterMillis,
          fired -> {
            if (mine == attempt && !over) {
              ask();
            }
          });
    }
  }

  private void drop() {
    HttpClientRequest dropped = underWay;
    underWay = null;
    if (dropped != null) {
      dropped.reset(); // Has no effect on a response that is already complete.
    }
  }
}
