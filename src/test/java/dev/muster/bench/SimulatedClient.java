package dev.muster.bench;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The transport of one simulated application. It follows the Java client's {@code CallExecutor},
 * {@code Turns}, {@code ServerSelector} and {@code Backoff} with their defaults, and the connection
 * pool of the JDK's HTTP client. A change to those classes belongs here too.
 */
final class SimulatedClient {
  static final long CONNECT_TIMEOUT_MILLIS = 1_000;
  static final int POLL_WAIT_SECONDS = 30;
  private static final long REQUEST_TIMEOUT_MILLIS = 6_000;
  private static final long LEASE_TRY_MILLIS_MIN = 500;
  private static final long KEEP_ALIVE_MILLIS = 30_000;
  private static final long BACKOFF_BASE_MILLIS = 100;
  private static final long PATIENCE_MILLIS = 1_000;

  /** The applications share this many loopback addresses, each with its own range of ports. */
  private static final int SOURCE_ADDRESSES = 250;

  /** A server's Retry-After applies to each category separately, and never to leases. */
  enum Category {
    READ,
    POLL,
    WRITE,
    LEASE
  }

  final String name;
  final Random random;
  private final HttpLoop loop;
  private final List<InetSocketAddress> nodes;
  private final InetSocketAddress source;
  private final Map<String, Long> events;
  private final List<Deque<HttpLoop.Socket>> idle = new ArrayList<>();
  private final Map<Category, long[]> notBeforeMillis = new EnumMap<>(Category.class);
  private final Deque<Runnable> turns = new ArrayDeque<>();
  private int inFlight;
  private int preferred;
  private long revision;

  /** Creates a client that counts its connections and failed requests in {@code events}. */
  SimulatedClient(
      HttpLoop loop, List<InetSocketAddress> nodes, int number, Map<String, Long> events) {
    this.loop = loop;
    this.nodes = nodes;
    this.events = events;
    name = "app-" + number;
    random = new Random(new SplittableRandom(number).nextLong());
    source = new InetSocketAddress("127.0.0." + (2 + number % SOURCE_ADDRESSES), 0);
    for (Category category : Category.values()) {
      notBeforeMillis.put(category, new long[nodes.size()]);
    }
    nodes.forEach(node -> idle.add(new ArrayDeque<>()));
    preferred = random.nextInt(nodes.size());
  }

  /** Returns the delay after this many earlier failures in a row, with full jitter. */
  long backoffMillis(int failures, long maxMillis) {
    return 1 + random.nextLong(Math.min(maxMillis, BACKOFF_BASE_MILLIS << Math.min(failures, 20)));
  }

  /** Returns how long until any server accepts this category of call. */
  long pauseMillis(Category category) {
    long earliest = Arrays.stream(notBeforeMillis.get(category)).min().orElseThrow();
    return Math.max(0, earliest - HttpLoop.nowMillis());
  }

  /** One request, which tries each server once until it gets a final response. */
  final class Call {
    private final Category category;
    private final String request;
    private final String headers;
    private final String body;
    private final List<Integer> order = new ArrayList<>();
    private HttpLoop.@Nullable Socket socket;
    private long deadlineMillis;
    private int attempts;

    /** The request is a method and a path. Each header ends with CRLF. */
    Call(Category category, String request, String headers, String body) {
      this.category = category;
      this.request = request;
      this.headers = headers;
      this.body = body;
    }

    boolean isWaitingPoll() {
      return category == Category.POLL && socket != null && socket.isWaiting();
    }

    /** Passes a final response to {@code onResponse}, or runs {@code onFailure}. */
    void send(long timeoutMillis, Consumer<HttpLoop.Response> onResponse, Runnable onFailure) {
      if (category == Category.POLL) {
        start(timeoutMillis, onResponse, onFailure);
        return;
      }
      takeTurn(
          () ->
              start(
                  timeoutMillis,
                  response -> {
                    endTurn();
                    onResponse.accept(response);
                  },
                  () -> {
                    endTurn();
                    onFailure.run();
                  }));
    }

    private void start(
        long timeoutMillis, Consumer<HttpLoop.Response> onResponse, Runnable onFailure) {
      long now = HttpLoop.nowMillis();
      deadlineMillis = now + timeoutMillis;
      for (int node = 0; node < nodes.size(); node++) {
        if (node != preferred) {
          order.add(random.nextInt(order.size() + 1), node);
        }
      }
      order.add(0, preferred);
      if (category != Category.LEASE) {
        order.removeIf(node -> notBeforeMillis.get(category)[node] > now);
      }
      tryNext(onResponse, onFailure);
    }

    private void tryNext(Consumer<HttpLoop.Response> onResponse, Runnable onFailure) {
      long left = deadlineMillis - HttpLoop.nowMillis();
      if (attempts == order.size() || left <= 0) {
        onFailure.run();
        return;
      }
      long waitMillis = category == Category.POLL ? POLL_WAIT_SECONDS * 1_000L : 0;
      long timeout = Math.min(REQUEST_TIMEOUT_MILLIS + waitMillis, left);
      if (category == Category.LEASE) {
        timeout =
            Math.min(timeout, Math.max(left / (order.size() - attempts), LEASE_TRY_MILLIS_MIN));
      }
      int node = order.get(attempts++);
      exchange(
          node,
          timeout,
          isRead(),
          response -> {
            int status = response.status();
            if (status > 0 && status < 500 && status != 429) {
              preferred = node;
              revision = Math.max(revision, response.number("Muster-Revision"));
              onResponse.accept(response);
              return;
            }
            events.merge(category + " " + HttpLoop.Response.describe(status), 1L, Long::sum);
            if (status > 0) {
              notBeforeMillis.get(category)[node] =
                  HttpLoop.nowMillis() + 1_000 * response.number("Retry-After");
            }
            tryNext(onResponse, onFailure);
          });
    }

    /** Sends the request. The client repeats a read once, at once, if its connection breaks. */
    private void exchange(
        int node, long timeoutMillis, boolean mayRepeat, Consumer<HttpLoop.Response> then) {
      long endMillis = HttpLoop.nowMillis() + timeoutMillis;
      HttpLoop.Socket used = connection(node);
      socket = used;
      used.send(
          encode(),
          timeoutMillis,
          response -> {
            socket = null;
            if (used.isOpen()) {
              used.expireAfter(KEEP_ALIVE_MILLIS);
              idle.get(node).add(used);
            }
            if (mayRepeat && response.equals(HttpLoop.Response.BROKEN)) {
              exchange(node, endMillis - HttpLoop.nowMillis(), false, then);
            } else {
              then.accept(response);
            }
          });
    }

    private boolean isRead() {
      return category == Category.READ || category == Category.POLL;
    }

    private String encode() {
      return request
          + " HTTP/1.1\r\nHost: 127.0.0.1\r\nUser-Agent: muster-java/0.4.0\r\nAuthorization: Bearer "
          + FleetBench.TOKEN
          + (isRead() ? "\r\nMuster-Min-Revision: " + revision + "\r\nMuster-Client: " + name : "")
          + "\r\nContent-Length: "
          + body.length()
          + (category == Category.POLL ? "\r\nPrefer: wait=" + POLL_WAIT_SECONDS : "")
          + "\r\n"
          + headers
          + "\r\n"
          + body;
    }
  }

  private void takeTurn(Runnable request) {
    if (inFlight == 0) {
      inFlight++;
      request.run();
      return;
    }
    turns.add(request);
    loop.after(
        PATIENCE_MILLIS,
        () -> {
          if (turns.remove(request)) {
            inFlight++;
            request.run();
          }
        });
  }

  private void endTurn() {
    if (--inFlight == 0 && !turns.isEmpty()) {
      takeTurn(turns.remove());
    }
  }

  private HttpLoop.Socket connection(int node) {
    for (HttpLoop.Socket pooled; (pooled = idle.get(node).poll()) != null; ) {
      if (pooled.isOpen()) {
        return pooled;
      }
    }
    events.merge("connections", 1L, Long::sum);
    return loop.new Socket(source, nodes.get(node));
  }
}
