package dev.muster.client;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * A scripted HTTP server that records its requests. It sends the queued responses in order, then
 * the default response. A request with neither waits until one is provided. An item response to a
 * batch poll is converted to the batch format and applied to every polled item.
 */
final class FakeServer implements AutoCloseable {
  /** A recorded request. */
  record Request(String method, String path, Headers headers, String body) {
    private static final Pattern ITEM =
        Pattern.compile("\"name\":\"([^\"]*)\",\"revision\":(\\d+)");

    String header(String name) {
      return headers.getFirst(name);
    }

    boolean isBatch() {
      return path.equals("/api/v1/poll");
    }

    /** Returns the items and revisions in a batch poll. */
    Map<String, Long> items() {
      Map<String, Long> items = new TreeMap<>();
      ITEM.matcher(body).results().forEach(m -> items.put(m.group(1), Long.valueOf(m.group(2))));
      return items;
    }
  }

  /** A scripted response. Status 0 closes the connection without responding. */
  record Response(int status, Map<String, String> headers, String body) {
    Response with(String name, String value) {
      Map<String, String> more = new TreeMap<>(headers);
      more.put(name, value);
      return new Response(status, more, body);
    }

    /** Converts an item response to the batch format if the request is a batch poll. */
    Response adaptTo(Request request) {
      String tag = headers.getOrDefault("ETag", "").replace("\"", "");
      if (!request.isBatch() || tag.isEmpty() || "application/json".equals(type())) {
        return this;
      }
      List<String> changed = new ArrayList<>();
      request
          .items()
          .forEach((name, revision) -> {
            if (status != 304 && revision != Long.parseLong(tag)) {
              changed.add(status == 404 ? deletedItem(name) : changed(name, tag, type(), body));
            }
          });
      return batch(Long.parseLong(headers.get("Muster-Revision")), false, changed);
    }

    private String type() {
      return headers.get("Content-Type");
    }
  }

  private record PendingRequest(Request request, CompletableFuture<Response> response) {}

  private static final int BACKLOG = 1_024;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final Queue<Response> queued = new ArrayDeque<>();
  private final Queue<PendingRequest> waiting = new ArrayDeque<>();
  private final List<Request> requests = new ArrayList<>();
  private Response always;

  FakeServer() {
    try {
      server =
          HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), BACKLOG);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Creates a response with an item's content. */
  static Response item(long revision, String content) {
    return new Response(
        200,
        Map.of(
            "ETag", "\"" + revision + "\"",
            "Muster-Revision", "" + revision,
            "Content-Type", "text/plain"),
        content);
  }

  static Response json(int status, long revision, String json) {
    return new Response(
        status,
        Map.of(
            "ETag", "\"" + revision + "\"",
            "Muster-Revision", "" + revision,
            "Content-Type", "application/json"),
        json);
  }

  /** Creates a response to a batch poll. */
  static Response batch(long revision, boolean more, List<String> changed) {
    return json(
        200,
        revision,
        "{\"revision\":%d,\"changed\":[%s],\"more\":%b}"
            .formatted(revision, String.join(",", changed), more));
  }

  static Response batch(long revision, String... changed) {
    return batch(revision, false, List.of(changed));
  }

  private static String changed(String item, String revision, String type, String content) {
    return ("{\"namespace\":\"default\",\"name\":\"%s\",\"revision\":%s,\"contentType\":\"%s\","
            + "\"content\":\"%s\"}")
        .formatted(item, revision, type, content);
  }

  static String changed(String item, long revision, String content) {
    return changed(item, "" + revision, "text/plain", content);
  }

  static String deletedItem(String item) {
    return "{\"namespace\":\"default\",\"name\":\"%s\",\"revision\":0,\"deleted\":true}"
        .formatted(item);
  }

  static Response unchanged(long etag, long revision) {
    return new Response(
        304, Map.of("ETag", "\"" + etag + "\"", "Muster-Revision", "" + revision), "");
  }

  static Response problem(int status, String code, String more) {
    return new Response(
        status,
        Map.of("Content-Type", "application/problem+json"),
        "{\"status\":"
            + status
            + ",\"code\":\""
            + code
            + "\",\"detail\":\"scripted error\""
            + more
            + "}");
  }

  static Response hangUp() {
    return new Response(0, Map.of(), "");
  }

  /** Queues responses for the waiting and next requests. */
  synchronized FakeServer enqueue(Response... responses) {
    for (Response response : responses) {
      PendingRequest pending = waiting.poll();
      if (pending == null) {
        queued.add(response);
      } else {
        pending.response.complete(response);
      }
    }
    return this;
  }

  /** Waits for a matching request and responds to it. */
  void respondTo(Predicate<Request> matches, Response response) throws InterruptedException {
    Await.until("a request to respond to with " + response, () -> tryRespondTo(matches, response));
  }

  /** Responds to the first matching request that is waiting, and returns whether there was one. */
  synchronized boolean tryRespondTo(Predicate<Request> matches, Response response) {
    for (PendingRequest pending : waiting) {
      if (matches.test(pending.request)) {
        waiting.remove(pending);
        return pending.response.complete(response);
      }
    }
    return false;
  }

  /** Sets the default response, which is sent when the queue is empty. */
  synchronized FakeServer always(Response response) {
    always = response;
    waiting.forEach(pending -> pending.response.complete(response));
    waiting.clear();
    return this;
  }

  /** Returns all requests so far. */
  synchronized List<Request> requests() {
    return List.copyOf(requests);
  }

  Request awaitRequest(int index) throws InterruptedException {
    Await.until("request " + index + " of " + uri(), () -> requests().size() > index);
    return requests().get(index);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      Request request =
          new Request(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              exchange.getRequestHeaders(),
              body);
      Response response = next(request).join().adaptTo(request);
      if (response.status == 0) {
        throw new IOException("scripted disconnect");
      }
      response.headers.forEach(exchange.getResponseHeaders()::set);
      byte[] bytes = response.body.getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(response.status, bytes.length == 0 ? -1 : bytes.length);
      if (bytes.length > 0) {
        exchange.getResponseBody().write(bytes);
      }
    }
  }

  private synchronized CompletableFuture<Response> next(Request request) {
    requests.add(request);
    Response response = queued.isEmpty() ? always : queued.poll();
    if (response != null) {
      return CompletableFuture.completedFuture(response);
    }
    PendingRequest pending = new PendingRequest(request, new CompletableFuture<>());
    waiting.add(pending);
    return pending.response;
  }

  @Override
  public void close() {
    server.stop(0);
    synchronized (this) {
      waiting.forEach(pending -> pending.response.complete(hangUp()));
    }
    threads.shutdown();
  }
}
