package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Switches the address of a running client from one real cluster to another. */
class ClusterChangeIT {
  private static final String ITEM = "till.properties";
  private static final AtomicInteger NAMESPACES = new AtomicInteger();
  private static MusterNode east;
  private static MusterNode west;

  private final String namespace = "shop-" + NAMESPACES.incrementAndGet();
  private final Operator inEast = new Operator(east.uri(), namespace);
  private final Operator inWest = new Operator(west.uri(), namespace);
  private final List<AutoCloseable> resources = new ArrayList<>();
  private final DelayingProxy address = closing(new DelayingProxy(east.uri(), 0));
  @TempDir private Path directory;

  ClusterChangeIT() throws IOException {}

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    east = new MusterNode(data.resolve("east")).launch();
    west = new MusterNode(data.resolve("west")).start();
    east.awaitReady();
  }

  @AfterAll
  static void stop() throws Exception {
    east.close();
    west.close();
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private <T extends AutoCloseable> T closing(T resource) {
    resources.add(0, resource);
    return resource;
  }

  private Muster direct(MusterNode node) {
    return closing(Muster.builder().server(node.uri()).namespace(namespace).build());
  }

  /** A client behind the address, with everything that it has been given. */
  private final class Application {
    final List<String> items = new CopyOnWriteArrayList<>();
    final List<String> effective = new CopyOnWriteArrayList<>();
    final Muster client =
        closing(
            Muster.builder()
                .server(address.uri())
                .namespace(namespace)
                .cacheDirectory(directory.resolve("cache"))
                .build());
    final ServiceWatch stock = client.watch("stock");
    final Subscription item =
        client.listen(
            ITEM,
            new ConfigListener() {
              @Override
              public void changed(Config config) {
                items.add(config.text());
              }

              @Override
              public void deleted(String name, long revision, boolean isStale) {
                items.add("deleted");
              }
            });
    final EffectiveWatch watch =
        client.watchEffective(
            EffectiveQuery.ofApp("till"),
            config ->
                effective.add(
                    config.properties().isEmpty()
                        ? "deleted"
                        : "v=" + config.properties().get("v").value()));

    void awaitValues(String... values) throws InterruptedException {
      Await.until("the item is " + List.of(values), () -> items.equals(List.of(values)));
      Await.until(
          "the configuration is " + List.of(values), () -> effective.equals(List.of(values)));
    }

    void awaitStock(String id) throws InterruptedException {
      Await.until("the watch has " + id, () -> ids(stock.instances()).equals(List.of(id)));
    }

    void awaitEmptyCluster() throws InterruptedException {
      for (Subscription each : List.of(item, watch, stock)) {
        Await.until(
            "the watch has seen the empty cluster",
            () -> each.failure().filter(why -> why.detail().contains("has nothing")).isPresent());
      }
    }
  }

  private static List<String> ids(ServiceInstances list) {
    return list.instances().stream().map(Instance::id).toList();
  }

  /** Writes to the cluster that is behind, until west's revision is east's plus the difference. */
  private void alignRevisions(long difference) {
    for (int i = 0; i < 1_000; i++) {
      long lead = revision(west) - revision(east) - difference;
      if (lead == 0) {
        return;
      }
      new Curl((lead > 0 ? east : west).uri()).send("PUT", "tree/filler", namespace + i);
    }
    throw new AssertionError("the revisions do not meet");
  }

  /**
   * Makes the same write in both clusters, at the same revision. A node also writes by itself, for
   * example process records, so an attempt can miss and is then repeated.
   *
   * @param attempt writes to both clusters, and returns whether the revisions were equal
   */
  private void atEqualRevisions(Callable<Boolean> attempt) throws Exception {
    for (int i = 0; i < 20; i++) {
      alignRevisions(0);
      if (attempt.call()) {
        return;
      }
    }
    throw new AssertionError("no attempt had the same revision in both clusters");
  }

  private static long revision(MusterNode node) {
    return (Long) new Curl(node.uri()).get("cluster").get("revision");
  }

  @Test
  void followsAClusterWithEqualRevisionsAndOtherContent() throws Exception {
    inEast.createNamespace();
    inWest.createNamespace();
    atEqualRevisions(() -> {
      // The first writes keep the others from being unchanged in a second attempt.
      inEast.put(ITEM, "v=").put("other", "").put(ITEM, "v=east").put("other", "east");
      inWest.put(ITEM, "v=").put("other", "").put(ITEM, "v=west").put("other", "west");
      return direct(east).get(ITEM).revision() == direct(west).get(ITEM).revision();
    });
    direct(east).register("stock", Instance.of("east-1", "10.0.0.1", 80));
    direct(west).register("stock", Instance.of("west-1", "10.0.0.2", 80));
    Application application = new Application();
    Registration own = application.client.register("till", Instance.of("till-1", "10.0.0.3", 80));
    application.awaitValues("v=east");
    application.awaitStock("east-1");
    inEast.awaitReport(ITEM, "applied");
    Config read = application.client.get("other");
    alignRevisions(20);

    address.switchTo(west.uri());

    application.awaitValues("v=east", "v=west");
    application.awaitStock("west-1");
    inWest.awaitReport(ITEM, "applied");
    Muster observer = direct(west);
    Await.until("the instance is listed", () -> ids(observer.instances("till")).contains("till-1"));
    assertNotEquals(Registration.State.REPLACED, own.state());
    var conflict =
        assertThrows(
            MusterException.class,
            () ->
                application.client.put("other", "x", "text/plain", Precondition.ifUnchanged(read)));
    assertEquals(MusterException.WRONG_CLUSTER, conflict.code());
    assertEquals("west", application.client.get("other").text());
  }

  @Test
  void keepsItsValuesUntilANewClusterHasSome() throws Exception {
    inEast.createNamespace().put(ITEM, "v=east");
    alignRevisions(-100);
    direct(east).register("stock", Instance.of("east-1", "10.0.0.1", 80));
    Application running = new Application();
    running.awaitValues("v=east");
    running.awaitStock("east-1");

    address.switchTo(west.uri());
    running.awaitEmptyCluster();
    inWest.createNamespace();
    Application restarted = new Application();
    restarted.awaitEmptyCluster();

    for (Application application : List.of(running, restarted)) {
      application.awaitValues("v=east");
      assertEquals(List.of("east-1"), ids(application.stock.instances()));
      assertEquals(List.of("east-1"), ids(application.client.instances("stock")));
      assertTrue(application.client.get(ITEM).isStale());
    }
    inWest.put(ITEM, "v=west");
    direct(west).register("stock", Instance.of("west-1", "10.0.0.2", 80));
    for (Application application : List.of(running, restarted)) {
      application.awaitValues("v=east", "v=west");
      application.awaitStock("west-1");
    }
    address.close();
    new Application().awaitValues("v=west");
  }

  @Test
  void aLockAndItsTokenStayInTheirCluster() throws Exception {
    inEast.createNamespace();
    inWest.createNamespace();
    Muster client = closing(Muster.builder().server(address.uri()).namespace(namespace).build());
    Session session = client.openSession(Duration.ofHours(1));
    Session rival = direct(west).openSession(Duration.ofHours(1));
    List<MusterException> losses = new CopyOnWriteArrayList<>();
    session.onLost(losses::add);
    List<Held> attempts = new ArrayList<>();
    atEqualRevisions(() -> {
      String name = "orders-" + attempts.size();
      Held own = session.lock(name).acquire(Duration.ofSeconds(30)).orElseThrow();
      attempts.add(0, own);
      return own.token() == rival.lock(name).acquire(Duration.ofSeconds(30)).orElseThrow().token();
    });
    Held held = attempts.get(0);

    address.switchTo(west.uri());
    client.createNamespace(); // Is retried if it meets a connection that the proxy has closed.

    assertFalse(held.isHeld());
    Await.until("the holder is told", () -> losses.size() == 1);
    Fence fence = held.fence();
    String refusal =
        new Curl(west.uri())
            .send(
                "PUT",
                "namespaces/" + namespace + "/configs/a",
                "late",
                Fence.HEADER,
                fence.value(),
                "Muster-Cluster",
                fence.cluster())
            .body();
    assertTrue(refusal.contains(MusterException.STALE_TOKEN), refusal);
    assertTrue(client.find("a").isEmpty());
  }

  @Test
  void aRestoredBackupIsAnotherCluster() throws Exception {
    inEast.createNamespace().put("other", "saved");
    Path backup = directory.resolve("east.backup");
    HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(east.uri().resolve("/api/v1/cluster/backup")).build(),
            HttpResponse.BodyHandlers.ofFile(backup));
    inEast.put(ITEM, "v=lost");
    Application application = new Application();
    application.awaitValues("v=lost");
    String origin = application.client.get("other").cluster();
    MusterNode restored = new MusterNode(directory.resolve("restored"));
    resources.add(restored::close);
    assertEquals(
        0, restored.run("restore", "cluster", backup.toString(), "--data-dir", "data").waitFor());

    address.switchTo(restored.start().uri());

    application.awaitValues("v=lost", "deleted");
    assertNotEquals(origin, application.client.get("other").cluster());
  }

  @Test
  void musterSyncKeepsItsFilesAndThenFollows() throws Exception {
    inEast.createNamespace();
    inWest.createNamespace();
    alignRevisions(0);
    inEast.put(ITEM, "v=east");
    Path file = directory.resolve("files").resolve(ITEM);
    Process sync =
        new MusterNode(directory)
            .run("sync", "files", "--url", address.uri().toString(), "--namespace", namespace);
    closing(() -> sync.destroyForcibly().waitFor());
    inEast.awaitReport(ITEM, "applied");

    address.switchTo(west.uri());
    Await.until(
        "the empty cluster is noticed",
        () -> read(directory.resolve("node.log")).contains("no items"));
    assertEquals("v=east", read(file));

    inWest.put(ITEM, "v=west");
    inWest.awaitReport(ITEM, "needs-restart"); // No command reloads the file.
    assertEquals("v=west", read(file));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
