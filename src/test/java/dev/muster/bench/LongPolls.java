package dev.muster.bench;

import dev.muster.cluster.MusterClient;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * HTTP clients that long-poll one item. They are spread over the nodes; the first gets the writes.
 */
final class LongPolls implements Waiters {
  private static final MusterClient HTTP = new MusterClient(Duration.ofSeconds(30));
  private static final long RESPONSE_TIMEOUT_SECONDS = 30;

  enum Protocol {
    REST(Instances.NAMESPACE + "/configs/polled") {
      @Override
      Buffer poll(URI node) throws IOException {
        String etag = HTTP.get(node, item + "?consistency=linearizable").expect(200).etag();
        return Connection.encode(
            "GET", node, item, null, "If-None-Match", etag, "Prefer", "wait=60");
      }
    },
    CONSUL("/v1/kv/polled") {
      @Override
      Buffer poll(URI node) throws IOException {
        return blockingQuery(node, item + "?wait=60s");
      }
    },
    /** Watches a folder, as Spring Cloud Consul does. */
    CONSUL_PREFIX("/v1/kv/folder/polled") {
      @Override
      Buffer poll(URI node) throws IOException {
        return blockingQuery(node, "/v1/kv/folder/?recurse&wait=60s");
      }
    },
    APOLLO("/api/v1/namespaces/default/configs/polled/application.properties") {
      @Override
      Buffer poll(URI node) throws IOException {
        long id =
            HTTP.get(node, notifications(-1)).expect(200).json().at("/0/notificationId").asLong();
        return Connection.encode("GET", node, notifications(id), null);
      }

      private String notifications(long id) {
        String watched = "[{\"namespaceName\":\"application\",\"notificationId\":" + id + "}]";
        return "/apollo/notifications/v2?appId=polled&cluster=default&notifications="
            + URLEncoder.encode(watched, StandardCharsets.UTF_8);
      }
    };

    final String item;

    Protocol(String item) {
      this.item = item;
    }

    /** Returns a request that waits for the item's next version. */
    abstract Buffer poll(URI node) throws IOException;

    private static Buffer blockingQuery(URI node, String target) throws IOException {
      String index =
          HTTP.get(node, target).expect(200).headers().firstValue("X-Consul-Index").orElseThrow();
      return Connection.encode("GET", node, target + "&index=" + index, null);
    }
  }

  private final Load load;
  private final List<URI> nodes;
  private final Protocol protocol;
  private final List<Connection> connections;
  private final AtomicInteger failed = new AtomicInteger();
  private CountDownLatch waiting = new CountDownLatch(0);

  LongPolls(Load load, List<URI> nodes, Protocol protocol, int count) throws Exception {
    this.load = load;
    this.nodes = nodes;
    this.protocol = protocol;
    write();
    connections = load.connect(nodes, count);
  }

  @Override
  public void park() throws IOException {
    List<Buffer> polls = new ArrayList<>();
    for (URI node : nodes) {
      polls.add(protocol.poll(node));
    }
    CountDownLatch responses = new CountDownLatch(connections.size());
    waiting = responses;
    load.onLoop(() -> {
      for (int i = 0; i < connections.size(); i++) {
        connections
            .get(i)
            .send(
                polls.get(i % polls.size()),
                status -> {
                  if (status != 200) {
                    failed.incrementAndGet();
                  }
                  responses.countDown();
                });
      }
    });
  }

  @Override
  public void publish() throws IOException, InterruptedException {
    long early = connections.size() - waiting.getCount();
    write();
    if (!waiting.await(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS) || early + failed.get() > 0) {
      throw new IOException(
          "%d polls returned before the write, %s failed and %d got no response"
              .formatted(early, failed, waiting.getCount()));
    }
  }

  private void write() throws IOException {
    String content = Waiters.content(System.nanoTime());
    HTTP.put(nodes.get(0), protocol.item, content, "Content-Type", "text/plain").expect(200, 201);
  }

  @Override
  public void close() {
    load.close(connections);
  }
}
