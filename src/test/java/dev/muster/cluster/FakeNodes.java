package dev.muster.cluster;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Three fake nodes backed by one map, which can be given an intermittent bug. They show that the
 * checkers of the cluster tests detect such bugs.
 */
final class FakeNodes implements AutoCloseable {
  private static final int CORRECT_UNTIL_REVISION = 60;
  private static final int BUG_ONE_IN = 10;

  enum Bug {
    NONE,
    STALE_READ,
    LOST_WRITE,
    DOUBLE_APPLY,
    BLIND_SWAP,
    MISSED_EVENT,
    REPEATED_EVENT,
    NO_MIN_REVISION
  }

  private record Item(long revision, String value) {}

  private record Event(long revision, String key, String value) {}

  private final Bug bug;
  private final Random random = new Random(1);
  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Map<String, Item> items = new HashMap<>();
  private final Map<String, Item> previous = new HashMap<>();
  private final Map<String, String> repeatLater = new HashMap<>();
  private final List<Event> events = new ArrayList<>();
  private long revision;
  private boolean closed;

  FakeNodes(Bug bug) throws IOException {
    this.bug = bug;
    for (int i = 0; i < 3; i++) {
      HttpServer server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", this::handle);
      server.setExecutor(threads);
      server.start();
      servers.add(server);
    }
  }

  List<URI> uris() {
    return servers.stream()
        .map(server -> URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
        .toList();
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    servers.forEach(server -> server.stop(0));
    threads.shutdownNow();
  }

  private boolean triggers(Bug candidate) {
    return bug == candidate && revision > CORRECT_UNTIL_REVISION && random.nextInt(BUG_ONE_IN) == 0;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String key = path.substring(path.lastIndexOf('/') + 1);
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      if (key.equals("configs")) {
        stream(exchange);
      } else if (!path.contains("/configs/")) {
        respond(exchange, 201, null, "{}");
      } else {
        item(exchange, key, body);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void item(HttpExchange exchange, String key, String body)
      throws IOException, InterruptedException {
    Item item = items.get(key);
    String ifMatch = exchange.getRequestHeaders().getFirst("If-Match");
    String ifNoneMatch = exchange.getRequestHeaders().getFirst("If-None-Match");
    switch (exchange.getRequestMethod()) {
      case "GET" -> get(exchange, key, ifNoneMatch);
      case "DELETE" -> {
        if (item == null) {
          missing(exchange);
        } else {
          change(key, null);
          respond(exchange, 204, null, "");
        }
      }
      default -> {
        if ("*".equals(ifNoneMatch) && item != null) {
          conflict(exchange, item.revision);
        } else if (ifMatch != null && item == null) {
          missing(exchange);
        } else if (ifMatch != null
            && !ifMatch.equals(quoted(item.revision))
            && !(bug == Bug.BLIND_SWAP && revision > CORRECT_UNTIL_REVISION)) {
          conflict(exchange, item.revision);
        } else {
          put(exchange, key, body);
        }
      }
    }
  }

  private void put(HttpExchange exchange, String key, String body) throws IOException {
    // Never lose changes to the polled keys, or the workload would wait for them forever.
    if (!Workload.POLLED.contains(key) && triggers(Bug.LOST_WRITE)) {
      respond(exchange, 200, ++revision, "{}");
      return;
    }
    change(key, body);
    long written = revision;
    respond(exchange, 200, written, "{}");
    String again = repeatLater.remove(key);
    if (again != null) {
      change(key, again);
    } else if (triggers(Bug.DOUBLE_APPLY)) {
      repeatLater.put(key, body);
    }
  }

  private void get(HttpExchange exchange, String key, String ifNoneMatch)
      throws IOException, InterruptedException {
    Item item = items.get(key);
    boolean linearizable = exchange.getRequestURI().toString().contains("linearizable");
    if (linearizable && triggers(Bug.STALE_READ) && previous.get(key) != null) {
      item = previous.get(key);
    }
    if (ifNoneMatch != null) {
      long end = System.currentTimeMillis() + 1_000;
      while (!closed
          && item != null
          && quoted(item.revision).equals(ifNoneMatch)
          && System.currentTimeMillis() < end) {
        wait(100);
        item = items.get(key);
      }
    }
    if (item == null) {
      missing(exchange);
    } else if (quoted(item.revision).equals(ifNoneMatch)) {
      respond(exchange, 304, item.revision, "");
    } else {
      exchange.getResponseHeaders().set("Content-Type", TaggedValue.type(item.value));
      respond(exchange, 200, item.revision, item.value);
    }
  }

  private void stream(HttpExchange exchange) throws IOException, InterruptedException {
    long after = Long.parseLong(exchange.getRequestHeaders().getFirst("Last-Event-ID"));
    exchange.getResponseHeaders().set("Content-Type", "text/event-stream");
    exchange.sendResponseHeaders(200, 0);
    OutputStream out = exchange.getResponseBody();
    int next = 0;
    while (true) {
      StringBuilder text = new StringBuilder();
      synchronized (this) {
        while (!closed && next == events.size()) {
          wait();
        }
        if (closed) {
          return;
        }
        for (; next < events.size(); next++) {
          Event event = events.get(next);
          // Never lose changes to the polled keys, or the workload would wait for them forever.
          boolean missed = !Workload.POLLED.contains(event.key) && triggers(Bug.MISSED_EVENT);
          if (event.revision > after && !missed) {
            text.append(event(event));
            if (triggers(Bug.REPEATED_EVENT)) {
              text.append(event(event));
            }
          }
        }
      }
      out.write(text.toString().getBytes(StandardCharsets.UTF_8));
      out.flush();
    }
  }

  private static String event(Event event) {
    return event.value == null
        ? "id: %d%nevent: delete%ndata: {\"name\":\"%s\"}%n%n".formatted(event.revision, event.key)
        : "id: %d%nevent: put%ndata: {\"name\":\"%s\",\"contentType\":\"%s\"}%n%n"
            .formatted(event.revision, event.key, TaggedValue.type(event.value));
  }

  private void change(String key, String value) {
    Item before = items.get(key);
    if (before != null && before.value.equals(value)) {
      return;
    }
    revision++;
    previous.put(key, before);
    if (value == null) {
      items.remove(key);
    } else {
      items.put(key, new Item(revision, value));
    }
    events.add(new Event(revision, key, value));
    notifyAll();
  }

  private static String quoted(long revision) {
    return "\"" + revision + "\"";
  }

  private void missing(HttpExchange exchange) throws IOException {
    problem(exchange, 404, "{\"code\":\"unknown-item\"}");
  }

  private void conflict(HttpExchange exchange, long actual) throws IOException {
    problem(exchange, 412, "{\"code\":\"revision-conflict\",\"actual\":" + actual + "}");
  }

  private void problem(HttpExchange exchange, int status, String body) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
    respond(exchange, status, null, body);
  }

  private void respond(HttpExchange exchange, int status, Long etag, String body)
      throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    if (etag != null) {
      exchange.getResponseHeaders().set("ETag", quoted(etag));
    }
    long reportedRevision = triggers(Bug.NO_MIN_REVISION) ? revision - 50 : revision;
    exchange.getResponseHeaders().set("Muster-Revision", Long.toString(reportedRevision));
    boolean empty = status == 304 || status == 204;
    exchange.sendResponseHeaders(status, empty ? -1 : bytes.length);
    if (!empty) {
      exchange.getResponseBody().write(bytes);
    }
  }
}
