package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.Cli;
import dev.muster.cluster.MusterClient.Response;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Joins two regions of three nodes over a link with a round trip of 100 ms. Under constant calls,
 * it cuts the link, heals it, kills the primary region and promotes the standby.
 */
@Tag("extended")
class RegionsIT {
  private static final String API = "/api/v1/namespaces/";
  private static final String BRIDGE = "shop/bridges/east";
  private static final String CART = "shop/services/cart";

  /** Runs only in the east, until that region dies. */
  private static final String STOCK = "shop/services/stock";

  private static final String ALL = "?regions=all";
  private static final int ITEMS = 5;

  @TempDir private Path directory;
  private Region east;
  private Region west;
  private SlowLink link;

  private final ScheduledExecutorService callers = Executors.newScheduledThreadPool(3);
  private final AtomicInteger written = new AtomicInteger();
  private final List<Write> acknowledged = new CopyOnWriteArrayList<>();
  private final AtomicInteger lookups = new AtomicInteger();
  private final Queue<String> wrongLookups = new ConcurrentLinkedQueue<>();

  /** A write of an increasing number to one of the items. */
  private record Write(int number, long acknowledgedNanos) {
    static String item(int number) {
      return "shop/configs/item-" + number % ITEMS;
    }
  }

  @AfterEach
  void stop() throws IOException {
    callers.shutdownNow();
    east.close();
    west.close();
    link.close();
  }

  @Test
  void standbyLosesNoChangeThatIsOlderThanItsLag() throws Exception {
    east = new Region(3, directory.resolve("east"));
    west = new Region(3, directory.resolve("west"));
    link = new SlowLink(east.cluster, Duration.ofMillis(100));
    Region.start(east, west);
    join();
    var eastLookups = repeat(() -> lookUp(east, "10.1."));
    var unusedLookups = repeat(() -> lookUp(west, "10.2."));
    var unusedWrites = repeat(this::writeInTheEast);
    awaitFollowed(awaitWrites());

    partition();
    Write duringPartition = awaitWrites();
    heal();
    awaitFollowed(duringPartition);
    // The lag must shrink again, or any loss would be within it.
    Await.until(
        Region.TIMEOUT,
        () -> "the lag ends after the partition",
        () -> safeBeforeNanos() > duringPartition.acknowledgedNanos);

    eastLookups.cancel(false);
    link.cut(); // The region's last writes never leave it.
    awaitWrites();
    east.cluster.nodes().forEach(MusterProcess::kill);
    link.heal();
    promoteTheWest(duringPartition);

    assertTrue(lookups.get() > 0);
    assertEquals(List.of(), List.copyOf(wrongLookups));
  }

  private void join() {
    for (Region region : List.of(east, west)) {
      region.write("PUT", "shop", "{}");
    }
    east.register(CART, "a", "10.1.0.1");
    east.register(CART, "old", "10.1.0.2");
    east.register(STOCK, "a", "10.1.0.9");
    west.register(CART, "a", "10.2.0.1");
    west.write("PUT", BRIDGE, "{'type':'muster','url':'%s','config':{}}".formatted(link.urls()));
    for (Region region : List.of(east, west)) {
      region.awaitAddresses(CART, ALL, "10.1.0.1", "10.1.0.2", "10.2.0.1");
    }
    west.awaitAddresses(STOCK, "", "10.1.0.9");
  }

  /** Cuts the link. Both regions notice it, and both keep accepting registrations. */
  private void partition() throws IOException {
    link.cut();
    east.write("DELETE", CART + "/instances/old", "");
    east.register(CART, "b", "10.1.0.3");
    west.register(CART, "b", "10.2.0.3");
    Region.awaitEqual("unreachable in the east", 1L, () -> unreachable(east));
    Region.awaitEqual("unreachable in the west", 2L, () -> unreachable(west));
    assertEquals(List.of("10.1.0.9"), west.addresses(STOCK, ""));
  }

  private void heal() {
    link.heal();
    for (Region region : List.of(east, west)) {
      region.awaitAddresses(CART, ALL, "10.1.0.1", "10.1.0.3", "10.2.0.1", "10.2.0.3");
      Region.awaitEqual("unreachable", 0L, () -> unreachable(region));
    }
    Region.awaitEqual("the bridge", "synced", () -> status().path("state").asText());
  }

  private void promoteTheWest(Write longAgo) throws IOException {
    Region.awaitEqual("the bridge", "failing", () -> status().path("state").asText());
    long safeBeforeNanos = safeBeforeNanos();
    assertTrue(safeBeforeNanos > longAgo.acknowledgedNanos, "the lag covers only the last cut");
    String url = west.uri().toString();
    String[] cutOver = {"--url", url, "-n", "shop", "bridge", "cut-over", "east", "--anyway"};
    Await.until(Region.TIMEOUT, () -> "the cut-over", () -> Cli.run(() -> {}, cutOver) == 0);
    assertTrue(west.get(BRIDGE).path("config").isMissingNode());

    assertEquals(List.of(), lostBefore(safeBeforeNanos));
    assertFalse(lostBefore(System.nanoTime()).isEmpty(), "control: a lag of 0 would be wrong");

    Region.HTTP.put(west.uri(), API + Write.item(0), "promoted").expect(200);
    west.register(STOCK, "west", "10.2.0.9");
    west.awaitAddresses(STOCK, "", "10.2.0.9");
  }

  /** Returns the time before which, by the reported lag, the west has every acknowledged change. */
  private long safeBeforeNanos() throws IOException {
    long askedNanos = System.nanoTime();
    JsonNode status = status();
    assertTrue(status.has("lagMillis"), status::toString);
    return askedNanos - TimeUnit.MILLISECONDS.toNanos(status.path("lagMillis").asLong());
  }

  /** Returns the writes that were acknowledged before a time, and that the west does not have. */
  private List<Write> lostBefore(long nanos) throws IOException {
    List<Integer> present = new ArrayList<>();
    for (int item = 0; item < ITEMS; item++) {
      present.add(numberInTheWest(item));
    }
    return acknowledged.stream()
        .filter(write -> write.acknowledgedNanos < nanos)
        .filter(write -> write.number > present.get(write.number % ITEMS))
        .toList();
  }

  private int numberInTheWest(int item) throws IOException {
    Response read = west.send("GET", Write.item(item) + "?consistency=linearizable", "");
    return read.status() == 404 ? -1 : Integer.parseInt(read.expect(200).text());
  }

  private void awaitFollowed(Write write) {
    Await.until(
        Region.TIMEOUT,
        () -> "the west has " + write,
        () -> numberInTheWest(write.number) >= write.number && status().has("lagMillis"));
  }

  /** Waits until more writes have been acknowledged than there are items, and returns the last. */
  private Write awaitWrites() {
    int wanted = acknowledged.size() + ITEMS + 1;
    Await.until(Region.TIMEOUT, () -> "more writes", () -> acknowledged.size() >= wanted);
    return acknowledged.get(wanted - 1);
  }

  private JsonNode status() throws IOException {
    return west.get(BRIDGE).path("status");
  }

  private static long unreachable(Region region) throws IOException {
    JsonNode instances = region.get(CART + "/instances" + ALL).path("instances");
    return instances.valueStream().filter(each -> each.path("unreachable").asBoolean()).count();
  }

  private Future<?> repeat(Runnable call) {
    return callers.scheduleWithFixedDelay(call, 0, 100, TimeUnit.MILLISECONDS);
  }

  private void writeInTheEast() {
    int number = written.incrementAndGet();
    URI node = east.cluster.uris().get(number % 3);
    try {
      if (Region.HTTP.put(node, API + Write.item(number), "" + number).status() / 100 == 2) {
        acknowledged.add(new Write(number, System.nanoTime()));
      }
    } catch (IOException unacknowledged) {
      // The region may be dead. The write may or may not survive.
    }
  }

  /** A region always has a healthy cart, so its consumers must get some, and only its own. */
  private void lookUp(Region region, String ownNetwork) {
    URI node = region.cluster.uris().get(lookups.incrementAndGet() % 3);
    try {
      Response response = Region.HTTP.get(node, API + CART + "/instances");
      List<String> addresses =
          response
              .json()
              .path("instances")
              .valueStream()
              .map(each -> each.path("address").asText())
              .toList();
      if (addresses.isEmpty() || !addresses.stream().allMatch(ip -> ip.startsWith(ownNetwork))) {
        wrongLookups.add(response.toString());
      }
    } catch (IOException failure) {
      if (region.cluster.nodes().stream().allMatch(MusterProcess::isAlive)) {
        wrongLookups.add(node + ": " + failure);
      }
    }
  }
}
