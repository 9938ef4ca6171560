package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.LastSeen;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import dev.muster.subscription.ClusterSubscriptions.Confirmation;
import dev.muster.subscription.ListenerCounts.Count;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.ListenerCounts.Target;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pcollections.TreePMap;

/**
 * Compares the messages between two nodes with those of a released build. Both builds run in one
 * cluster during a rolling upgrade, so the golden file must never be regenerated.
 */
@Timeout(60)
class SubscriptionCodecTest {
  private static final Path SERVICE = Path.of("/services/shop/cart");
  private static final String FOLDER = "/config/shop/";
  private static final ClientIdentity NAMED = new ClientIdentity("app", "10.0.0.1", "caf\u00E9");
  private static final ClientIdentity ANONYMOUS = new ClientIdentity(null, "10.0.0.9", "curl");

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final MemoryPeers localPeers = new MemoryPeers("local");
  private final RecordingPeers recorder = new RecordingPeers();
  private final Member local = new Member(recorder);
  private final Member remote = new Member(localPeers.join("n2"));

  private final class Member {
    final SubscriptionRegistry registry;
    final ClusterSubscriptions cluster;

    Member(Peers peers) {
      registry = new SubscriptionRegistry(store, peers.self(), (state, item) -> 3, clock::get);
      cluster = new ClusterSubscriptions(store, peers, registry, clock::get);
    }
  }

  @AfterEach
  void close() {
    local.registry.close();
    remote.registry.close();
    store.close();
  }

  @Test
  void exchangesReleasedBytes() throws Exception {
    for (int i = 0; i < 4; i++) {
      Change put = new Change.Put(Path.of("/x"), Bytes.EMPTY, TreePMap.empty());
      store.submit(new Command.Transact(List.of(), List.of(put))).get();
    }
    var check = new ClusterSubscriptions.DrainCheck(SERVICE, 1, 3);
    local.cluster.awaitConfirmations(check, 0, () -> true).get(); // The node has only just started.
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);

    remote
        .registry
        .watchService(SERVICE, viaRest(NAMED), WatchKind.STREAM, "health=passing", 2L)
        .markSent(4);
    Subscription poll =
        remote.registry.watchService(SERVICE, viaRest(ANONYMOUS), WatchKind.POLL, "", 3L);
    poll.close();
    poll =
        remote.registry.watchConfig(
            viaRest(NAMED), WatchKind.POLL, "raw", WatchTargets.item(FOLDER + "a", 2));
    poll.markSent(3);
    poll.close();
    remote
        .registry
        .watchConfig(viaRest(ANONYMOUS), WatchKind.STREAM, "", WatchTargets.prefix(FOLDER, -1))
        .markSent(4);
    clock.addAndGet(300);

    var subscribers = local.cluster.subscribers(SERVICE, 10).get();
    local.cluster.awaitConfirmations(check, 7, () -> true).get();
    var confirmed = local.cluster.confirm(SERVICE, "app", 4).get();
    var unknown = local.cluster.confirm(SERVICE, "other", 4).get();
    var listeners = local.cluster.listeners(Path.of(FOLDER + "a"), 10).get();
    var firstPage = local.cluster.listenerCounts(new PageRequest(FOLDER, "", null, 1)).get();
    var after = new Target("", true);
    var lastPage = local.cluster.listenerCounts(new PageRequest(FOLDER, "a", after, 5)).get();
    var clients = local.cluster.clients(new ClientFilter(null, false, 10)).get();
    local.cluster.clients(new ClientFilter("APP", true, 1)).get();
    local.registry.watchConfig(
        viaRest(NAMED), WatchKind.POLL, "", WatchTargets.item(FOLDER + "a", 3));
    local.cluster.announceArrivals();

    try (InputStream golden = getClass().getResourceAsStream("/golden/subscription-messages.txt")) {
      byte[] expected = Objects.requireNonNull(golden).readAllBytes();
      assertEquals(new String(expected, StandardCharsets.UTF_8), recorder.transcript());
    }

    // The released build decoded these values from the same bytes.
    assertEquals(
        SubscriptionListing.ofNode(
            List.of(
                new SubscriberStatus(
                    NAMED, WatchKind.STREAM, "health=passing", 2, 4, true, 300, "n2"),
                new SubscriberStatus(ANONYMOUS, WatchKind.POLL, "", 3, -1, false, 300, "n2")),
            2,
            0,
            0),
        subscribers);
    assertEquals(Confirmation.CONFIRMED, confirmed);
    assertEquals(Confirmation.UNKNOWN_CLIENT, unknown);
    var named = new SubscriberStatus(NAMED, WatchKind.POLL, "raw", 2, 3, false, 300, "n2");
    var anonymous = new SubscriberStatus(ANONYMOUS, WatchKind.STREAM, "", -1, 4, true, 300, "n2");
    assertEquals(
        SubscriptionListing.ofNode(
            List.of(new ListenerStatus(named, true, -1), new ListenerStatus(anonymous, false, 13)),
            2,
            1,
            0),
        listeners);
    assertEquals(
        new ListenerCounts(List.of(new Count(after, 1, 0)), true, 0, new TreeSet<>()), firstPage);
    assertEquals(
        new ListenerCounts(
            List.of(new Count(new Target("a", false), 1, 1)), false, 0, new TreeSet<>()),
        lastPage);
    var namedWatches =
        List.of(
            new Watch(TargetType.ITEM, FOLDER + "a", 2, 3, true),
            new Watch(TargetType.SERVICE, SERVICE.toString(), 4, 0, false));
    var anonymousWatches =
        List.of(
            new Watch(TargetType.SERVICE, SERVICE.toString(), 3, 0, false),
            new Watch(TargetType.PREFIX, FOLDER, 4, 4, false));
    assertEquals(
        SubscriptionListing.ofNode(
            List.of(
                new ClientSummary(
                    new LastSeen(viaRest(NAMED), WatchKind.STREAM, "n2", 0),
                    true,
                    2,
                    1,
                    2,
                    namedWatches),
                new ClientSummary(
                    new LastSeen(viaRest(ANONYMOUS), WatchKind.STREAM, "n2", 300),
                    true,
                    2,
                    0,
                    Long.MAX_VALUE,
                    anonymousWatches)),
            2,
            0,
            0),
        clients);
  }

  private static ClientIdentity viaRest(ClientIdentity id) {
    return new ClientIdentity(id.client(), id.address(), id.agent(), Protocols.REST);
  }

  /** Records each request to the remote node as a line: topic, request, response. */
  private final class RecordingPeers implements Peers {
    private final List<CompletableFuture<String>> lines = new CopyOnWriteArrayList<>();

    String transcript() {
      return String.join("", lines.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletableFuture<byte[]> request(
        String node, Topic topic, byte[] request, Duration timeout) {
      // A generous timeout keeps a slow machine from changing the transcript.
      var response = localPeers.request(node, topic, request, Duration.ofSeconds(30));
      if (!node.equals(self())) {
        HexFormat hex = HexFormat.of();
        String start = topic.number() + " " + hex.formatHex(request) + " [";
        lines.add(response.thenApply(bytes -> start + hex.formatHex(bytes) + "]\n"));
      }
      return response;
    }

    @Override
    public void onRequest(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
      localPeers.onRequest(topic, handler);
    }

    @Override
    public String self() {
      return localPeers.self();
    }

    @Override
    public SortedSet<String> reachable() {
      return localPeers.reachable();
    }
  }
}
