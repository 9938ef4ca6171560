package dev.muster.client;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class with two clients of a real node, and a new namespace for each test. */
abstract class TwoClientFixture {
  static final Duration TTL = Duration.ofMinutes(2);

  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  @TempDir private static Path directory;
  static MusterNode node;

  final String namespace = "shop-" + NAMESPACES.incrementAndGet();
  final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Muster> clients = new ArrayList<>();
  Curl curl;
  Muster one;
  Muster two;

  /** The tests share one node, because it is slow to start. */
  @BeforeAll
  static void startNode() throws Exception {
    node = new MusterNode(directory.resolve("node")).start();
  }

  @AfterAll
  static void stopNode() throws Exception {
    node.close();
  }

  @BeforeEach
  void start() throws Exception {
    curl = new Curl(node.uri());
    one = client();
    two = client();
    one.createNamespace();
  }

  @AfterEach
  void stop() throws Exception {
    clients.forEach(Muster::close);
    threads.shutdownNow();
  }

  Muster client() {
    Muster client =
        Muster.builder()
            .server(node.uri())
            .server(URI.create("http://127.0.0.1:1")) // Nothing listens on this port.
            .namespace(namespace)
            .operationTimeout(Duration.ofSeconds(30))
            .build();
    clients.add(client);
    return client;
  }
}
