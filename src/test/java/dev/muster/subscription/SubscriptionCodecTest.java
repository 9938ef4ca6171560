package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.MemoryPeers;
import dev.muster.store.replicated.Peers;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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
    final Subscribers registry;
    final Listeners listeners = new Listeners(clock::get);
    final ClusterSubscribers cluster;
    final ClusterListeners clusterListeners;

    Member(Peers peers) {
      registry = new Subscribers(store, peers.self(), clock::get);
      cluster = new ClusterSubscribers(store, peers, registry, clock::get);
      clusterListeners =
          new ClusterListeners(store, peers, listeners, registry, (state, item) -> 3, clock::get);
      cluster.listen();
      clusterListeners.listen();
    }
  }

  @AfterEach
  void close() {
    local.clusterListeners.close();
    remote.clusterListeners.close();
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
    var claim = new ClusterSubscribers.Claim(SERVICE, 1, 3);
    local.cluster.prove(claim, 0, () -> true).get(); // The node has only just started.
    clock.addAndGet(SubscriberLimits.REMEMBERED_MILLIS);

    remote.registry.follow(SERVICE, NAMED, Kind.STREAM, "health=passing", 2L).told(4);
    Subscription poll = remote.registry.follow(SERVICE, ANONYMOUS, Kind.POLL, "", 3L);
    poll.leave();
    poll = remote.listeners.follow(NAMED, Kind.POLL, "raw", Followed.item(FOLDER + "a", 2));
    poll.told(3);
    poll.leave();
    remote.listeners.follow(ANONYMOUS, Kind.STREAM, "", Followed.prefix(FOLDER, -1)).told(4);
    clock.addAndGet(300);

    var subscribers = local.cluster.list(SERVICE, 10).get();
    local.cluster.prove(claim, 7, () -> true).get();
    var confirmed = local.cluster.confirm(SERVICE, "app", 4).get();
    var unknown = local.cluster.confirm(SERVICE, "other", 4).get();
    var listeners = local.clusterListeners.ofItem(Path.of(FOLDER + "a"), 10).get();
    var firstPage = local.clusterListeners.listened(new ListenedPage.Wish(FOLDER, "", null, 1)).get();
    var after = new ListenedPage.Spot("", true);
    var lastPage = local.clusterListeners.listened(new ListenedPage.Wish(FOLDER, "a", after, 5)).get();
    var clients = local.clusterListeners.clients(new Client.Wish(null, false, 10)).get();
    local.clusterListeners.clients(new Client.Wish("APP", true, 1)).get();
    local.listeners.follow(NAMED, Kind.POLL, "", Followed.item(FOLDER + "a", 3));
    local.clusterListeners.tick();

    try (InputStream golden = getClass().getResourceAsStream("/golden/subscription-messages.txt")) {
      byte[] expected = Objects.requireNonNull(golden).readAllBytes();
      assertEquals(new String(expected, StandardCharsets.UTF_8), recorder.transcript());
    }
  }

  /** Records each request to the remote node as a line: topic, request, response. */
  private final class RecordingPeers implements Peers {
    private final List<CompletableFuture<String>> lines = new CopyOnWriteArrayList<>();

    String transcript() {
      return String.join("", lines.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletableFuture<byte[]> ask(
        String node, Topic topic, byte[] request, Duration timeout) {
      // A generous timeout keeps a slow machine from changing the transcript.
      var response = localPeers.ask(node, topic, request, Duration.ofSeconds(30));
      if (!node.equals(self())) {
        HexFormat hex = HexFormat.of();
        String start = topic.number() + " " + hex.formatHex(request) + " [";
        lines.add(response.thenApply(bytes -> start + hex.formatHex(bytes) + "]\n"));
      }
      return response;
    }

    @Override
    public void onQuestion(Topic topic, Function<byte[], CompletableFuture<byte[]>> handler) {
      localPeers.onQuestion(topic, handler);
    }

    @Override
    public boolean toLeader(Topic topic, byte[] message) {
      return localPeers.toLeader(topic, message);
    }

    @Override
    public void onMessage(Topic topic, Consumer<byte[]> handler) {
      localPeers.onMessage(topic, handler);
    }

    @Override
    public String self() {
      return localPeers.self();
    }

    @Override
    public SortedSet<String> up() {
      return localPeers.up();
    }
  }
}
