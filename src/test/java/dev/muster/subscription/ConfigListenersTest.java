package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.LastSeen;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import dev.muster.subscription.ListenerCounts.Count;
import dev.muster.subscription.ListenerCounts.PageRequest;
import dev.muster.subscription.ListenerCounts.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** Tests listener tracking on two nodes that share a store. Queries go to the first node. */
@Timeout(60)
class ConfigListenersTest {
  private static final String FOLDER = "/config/shop/";

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final MemoryPeers peers = new MemoryPeers("local");
  private final MemoryPeers secondPeers = peers.join("n2");
  private final Member first = new Member(peers);
  private final Member second = new Member(secondPeers);

  private final class Member {
    final SubscriptionRegistry registry;
    final ClusterSubscriptions cluster;

    Member(MemoryPeers nodePeers) {
      registry =
          new SubscriptionRegistry(
              store, nodePeers.self(), ConfigListenersTest::revision, clock::get);
      cluster = new ClusterSubscriptions(store, nodePeers, registry, clock::get);
    }

    void tick() {
      registry.tick();
      cluster.announceArrivals();
    }

    Subscription startPoll(String client, WatchTargets targets) {
      return registry.watchConfig(named(client), WatchKind.POLL, "", targets);
    }

    void completePoll(String client, WatchTargets targets, long sent) {
      Subscription subscription = startPoll(client, targets);
      subscription.markSent(sent);
      subscription.close();
    }

    void close() {
      registry.close();
    }
  }

  /** The targets of a batch poll. */
  private static final class Batch implements WatchTargets {
    private final String[] paths;
    private final long[] revisions;
    private final int unsharedCount;

    Batch(String[] paths, long[] revisions, int unsharedCount) {
      this.paths = paths;
      this.revisions = revisions;
      this.unsharedCount = unsharedCount;
    }

    static Batch of(Map<String, Long> known) {
      Map<String, Long> sorted = new TreeMap<>(known);
      return new Batch(
          sorted.keySet().stream().map(name -> FOLDER + name).toArray(String[]::new),
          sorted.values().stream().mapToLong(Long::longValue).toArray(),
          sorted.size());
    }

    @Override
    public int size() {
      return paths.length;
    }

    @Override
    public String path(int index) {
      return paths[index];
    }

    @Override
    public long revision(int index) {
      return revisions[index];
    }

    @Override
    public int indexOf(String path) {
      return Arrays.binarySearch(paths, path);
    }

    @Override
    public Object sharedPaths() {
      return paths;
    }

    @Override
    public int pathsHash() {
      return Arrays.hashCode(paths);
    }

    @Override
    public int unsharedPathCount() {
      return unsharedCount;
    }
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
    store.close();
  }

  private static int listenerCount(Member member) {
    return member.registry.table.all(Role.LISTENER).watches.size();
  }

  private static ClientIdentity named(String client) {
    return new ClientIdentity(client, "10.0.0.1", "test");
  }

  /** Treats nodes with data as items, and the others as folders. */
  private static long revision(State state, Path path) {
    Node node = state.tree().find(path);
    return node == null || node.data().length() == 0 ? 0 : node.stat().modifiedRevision();
  }

  private long put(String item) throws Exception {
    Path path = Path.of(FOLDER + item);
    for (int depth = 1; depth < path.depth(); depth++) {
      if (store.local().tree().find(path.ancestor(depth)) == null) {
        submit(new Change.Put(path.ancestor(depth), Bytes.EMPTY, TreePMap.empty()));
      }
    }
    return submit(new Change.Put(path, Bytes.utf8("" + System.nanoTime()), TreePMap.empty()));
  }

  private long submit(Change change) throws Exception {
    Reply reply = store.submit(new Command.Transact(List.of(), List.of(change))).get();
    return ((Reply.Done) reply).revision();
  }

  private static WatchTargets item(String name, long revision) {
    return WatchTargets.item(FOLDER + name, revision);
  }

  private SubscriptionListing<ListenerStatus> listenersOf(String item) throws Exception {
    return first.cluster.listeners(Path.of(FOLDER + item), 100).get(30, TimeUnit.SECONDS);
  }

  private SubscriptionListing<ClientSummary> clients(@Nullable String search, boolean behind)
      throws Exception {
    return first.cluster.clients(new ClientFilter(search, behind, 100)).get(30, TimeUnit.SECONDS);
  }

  private static List<String> names(SubscriptionListing<ListenerStatus> listeners) {
    return listeners.entries().stream()
        .map(each -> each.status().identity().client() + "@" + each.status().node())
        .toList();
  }

  private static List<String> clientNames(SubscriptionListing<ClientSummary> clients) {
    return clients.entries().stream()
        .map(each -> String.valueOf(each.identity().client()))
        .toList();
  }

  @Test
  void countsEveryKindOfListenerOnAllNodes() throws Exception {
    long a = put("x/a");
    first.startPoll("poll", item("x/a", a));
    second.startPoll("many", Batch.of(Map.of("x/a", a, "x/b", 0L)));
    second
        .registry
        .watchConfig(named("stream"), WatchKind.STREAM, "", WatchTargets.prefix(FOLDER + "x/", a))
        .markSent(a);
    second.startPoll("other", item("x/b", 0));
    second.registry.watchConfig(
        named("elsewhere"), WatchKind.STREAM, "", WatchTargets.prefix(FOLDER + "y", a));
    SubscriptionListing<ListenerStatus> found = listenersOf("x/a");
    assertEquals(List.of("many@n2", "poll@local", "stream@n2"), names(found));
    assertEquals(3, found.total());
    assertEquals(0, found.behind());
    assertEquals(FOLDER + "x/", found.entries().get(2).prefix(FOLDER + "x/a"));
    assertNull(found.entries().get(0).prefix(FOLDER + "x/a"));
    assertEquals(
        List.of("elsewhere", "many", "other", "poll", "stream"), clientNames(clients(null, false)));
  }

  @Test
  void reportsSilentNode() throws Exception {
    first.startPoll("a", item("a", 0));
    second.startPoll("b", item("a", 0));
    secondPeers.hang(true);
    assertEquals(Set.of("n2"), listenersOf("a").silentNodes());
    assertEquals(List.of("a@local"), names(listenersOf("a")));
    assertEquals(Set.of("n2"), page(null, 10).silentNodes());
    assertEquals(Set.of("n2"), clients(null, false).silentNodes());
    secondPeers.hang(false);
    assertEquals(Set.of(), listenersOf("a").silentNodes());
  }

  @Test
  void listsOldestRevisionFirst() throws Exception {
    long one = put("a");
    long two = put("a");
    long three = put("a");
    second.startPoll("now", item("a", three));
    second.completePoll("late", item("a", two), three);
    first.completePoll("latest", Batch.of(Map.of("a", one)), three);
    first.completePoll("unsaid", item("a", WatchTargets.UNKNOWN_REVISION), three);
    SubscriptionListing<ListenerStatus> found = listenersOf("a");
    assertEquals(List.of("latest@local", "late@n2", "now@n2", "unsaid@local"), names(found));
    assertEquals(2, found.behind());
    assertEquals(List.of("latest", "late"), clientNames(clients(null, true)));
    second.startPoll("late", item("a", three));
    first.startPoll("latest", Batch.of(Map.of("a", three)));
    assertEquals(0, listenersOf("a").behind());
    assertEquals(4, listenersOf("a").total(), "a new poll replaces the client's previous one");
    submit(new Change.Delete(Path.of(FOLDER + "a")));
    assertEquals(
        2, listenersOf("a").behind(), "single-item polls have not received the deletion yet");
  }

  @Test
  void streamHoldsRevisionItWasSent() throws Exception {
    Subscription subscription =
        second.registry.watchConfig(
            named("s"), WatchKind.STREAM, "", item("a", WatchTargets.UNKNOWN_REVISION));
    subscription.markSent(put("a"));
    assertEquals(0, listenersOf("a").behind());
    long current = put("a");
    assertEquals(1, listenersOf("a").behind());
    subscription.markSent(current);
    assertEquals(0, listenersOf("a").behind());
    subscription.close();
    assertEquals(0, listenersOf("a").total(), "a closed stream is removed");
  }

  @Test
  void retainsCompletedPollUntilExpiry() throws Exception {
    first.completePoll("a", item("a", 0), 1);
    first.startPoll("gone", item("a", 0)).close();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS - 1);
    first.tick();
    assertEquals(List.of("a@local"), names(listenersOf("a")));
    clock.incrementAndGet();
    first.tick();
    assertEquals(0, listenersOf("a").total());
    assertEquals(0, listenerCount(first));
  }

  @Test
  void removesEntryOfClientThatMoved() throws Exception {
    long old = put("a");
    second.completePoll("moves", item("a", old), put("a"));
    second.completePoll("stays", item("a", old), 1);
    assertEquals(2, listenersOf("a").behind());
    first.startPoll("moves", item("b", 0));
    first.tick();
    assertEquals(List.of("stays@n2"), names(listenersOf("a")));
    assertEquals(1, listenerCount(second));
  }

  @Test
  void batchPollReplacesPreviousOne() {
    first.completePoll("a", Batch.of(Map.of("a", 0L, "b", 0L)), 1);
    first.completePoll("a", Batch.of(Map.of("a", 0L, "b", 0L, "c", 0L)), 1);
    assertEquals(1, listenerCount(first), "the larger batch replaces the previous one");
    ClientIdentity anonymous = new ClientIdentity(null, "10.0.0.9", "curl");
    for (int i = 0; i < 3; i++) {
      first.registry.watchConfig(anonymous, WatchKind.POLL, "", Batch.of(Map.of("a", 0L)));
    }
    assertEquals(4, listenerCount(first), "each anonymous poll has its own entry");
  }

  @Test
  void countsListenersBeyondLimitAsUntracked() throws Exception {
    List<Subscription> subscriptions = new ArrayList<>();
    for (int i = 0; i < SubscriberLimits.LISTENERS_MAX + 2; i++) {
      subscriptions.add(first.startPoll("c" + i, item("a", 0)));
    }
    assertEquals(SubscriberLimits.LISTENERS_MAX, listenerCount(first));
    RevisionView view = new RevisionView(store.local(), ConfigListenersTest::revision, "local");
    SubscriptionListing<ListenerStatus> found =
        ListenerScan.listeners(first.registry.table.all(Role.LISTENER), view, FOLDER + "a", 100);
    assertEquals(SubscriberLimits.LISTENERS_MAX, found.total());
    assertEquals(100, found.entries().size());
    assertEquals(2, found.untracked());
    subscriptions.forEach(Subscription::close);
    assertEquals(0, listenerCount(first));
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertEquals(0, listenersOf("a").untracked());
  }

  @Test
  void limitsItemsRetainedBetweenPolls() {
    int unsharedCount = SubscriberLimits.IDLE_ITEMS_MAX / 2;
    Batch large = new Batch(new String[] {FOLDER + "a"}, new long[1], unsharedCount);
    for (int i = 0; i < 3; i++) {
      first.completePoll("c" + i, large, 1);
    }
    assertEquals(2, listenerCount(first));
    assertEquals(1, first.registry.table.all(Role.LISTENER).untracked());
    first.completePoll("c0", large, 1);
    assertEquals(2, listenerCount(first), "the replaced poll released its items");
    Batch shared = new Batch(large.paths, large.revisions, 0);
    first.completePoll("d", shared, 1);
    assertEquals(3, listenerCount(first));
  }

  private ListenerCounts page(@Nullable Target after, int limit) throws Exception {
    return page("", after, limit);
  }

  private ListenerCounts page(String prefix, @Nullable Target after, int limit) throws Exception {
    return first
        .cluster
        .listenerCounts(new PageRequest(FOLDER, prefix, after, limit))
        .get(30, TimeUnit.SECONDS);
  }

  private List<Count> pages(String prefix, int limit) throws Exception {
    List<Count> lines = new ArrayList<>();
    Target after = null;
    while (true) {
      ListenerCounts page = page(prefix, after, limit);
      assertTrue(page.counts().size() <= limit);
      lines.addAll(page.counts());
      if (!page.hasMore()) {
        return lines;
      }
      after = page.counts().get(page.counts().size() - 1).target();
    }
  }

  /** Compares pages of several sizes with counts computed independently from random listeners. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void pagesCountEachListenerOnce(long seed) throws Exception {
    Random random = new Random(seed);
    List<String> names = List.of("a", "a/b", "a-b", "a/c", "b", "b/a", "b/a/c", "c", "d");
    Map<String, Long> current = new TreeMap<>();
    for (String name : names) {
      current.put(name, random.nextBoolean() ? put(name) : 0L);
    }
    long newest = put("z");
    TreeMap<Target, int[]> expected = new TreeMap<>();
    Batch shared = Batch.of(current);
    for (int i = 0; i < 40; i++) {
      Member member = random.nextBoolean() ? first : second;
      if (random.nextInt(4) == 0) {
        String prefix = List.of("", "a", "a/", "b/").get(random.nextInt(4));
        member.startPoll("c" + i, WatchTargets.prefix(FOLDER + prefix, newest));
        expected.computeIfAbsent(new Target(prefix, true), target -> new int[2])[0]++;
        continue;
      }
      Map<String, Long> known = new TreeMap<>();
      for (String name : names) {
        if (random.nextInt(3) == 0) {
          known.put(name, random.nextBoolean() ? current.get(name) : 1L);
        }
      }
      boolean isShared = known.isEmpty();
      member.completePoll("c" + i, isShared ? shared : Batch.of(known), newest);
      (isShared ? current : known)
          .forEach((name, has) -> {
            int[] count = expected.computeIfAbsent(new Target(name, false), target -> new int[2]);
            count[0]++;
            count[1] += has.equals(current.get(name)) ? 0 : 1;
          });
    }
    for (String prefix : List.of("", "a", "b/")) {
      List<Count> lines = new ArrayList<>();
      expected.forEach((target, count) -> {
        if (target.name().startsWith(prefix)) {
          lines.add(new Count(target, count[0], count[1]));
        }
      });
      for (int limit : new int[] {1, 2, 3, 100}) {
        assertEquals(lines, pages(prefix, limit));
      }
    }
  }

  @Test
  void continuesOversizedResponseOnNextPage() throws Exception {
    Map<String, Long> known = new TreeMap<>();
    for (int i = 0; i < 1_000; i++) {
      known.put(String.format("%04d", i) + "\u20AC".repeat(500), 0L);
    }
    second.startPoll("a", Batch.of(known));
    ListenerCounts page = page(null, 1_000);
    assertTrue(page.hasMore());
    assertEquals(Set.of(), page.silentNodes());
    assertEquals(1_000, pages("", 1_000).size());
  }

  @Test
  void summarizesAllWatchesOfClient() throws Exception {
    long a = put("a");
    long b = put("b");
    Path cart = Path.of("/services/shop/cart");
    first.startPoll("app", item("a", a));
    first.completePoll("app", Batch.of(Map.of("b", a, "c", 0L)), b);
    second.registry.watchService(cart, named("app"), WatchKind.STREAM, "", 0L);
    second.startPoll("other", item("a", a));
    SubscriptionListing<ClientSummary> found = clients(null, false);
    assertEquals(List.of("app", "other"), clientNames(found));
    assertEquals(2, found.total());
    ClientSummary app = found.entries().get(0);
    assertTrue(app.connected());
    assertEquals(4, app.watching());
    assertEquals(1, app.behind());
    assertEquals(new Watch(TargetType.ITEM, FOLDER + "b", a, b, true), app.sample().get(0));
    assertTrue(app.sample().contains(new Watch(TargetType.SERVICE, cart.toString(), 0, 0, false)));
    assertEquals(4, app.sample().size());
  }

  @Test
  void searchesClientsByNameAddressAndAgent() throws Exception {
    first.startPoll("Cart-1", item("a", 0));
    second.registry.watchConfig(
        new ClientIdentity(null, "10.7.7.7", "Curl/8"), WatchKind.POLL, "", item("a", 0));
    assertEquals(List.of("Cart-1"), clientNames(clients("cart", false)));
    assertEquals(List.of("null"), clientNames(clients("7.7", false)));
    assertEquals(List.of("null"), clientNames(clients("cURL", false)));
    assertEquals(0, clients("cur-", false).total());
    assertEquals(0, clients(null, true).total());
  }

  @Test
  void truncatesSamplesToFitResponse() {
    List<Watch> watches =
        Collections.nCopies(
            SubscriberLimits.CLIENT_SAMPLE_MAX,
            new Watch(TargetType.ITEM, FOLDER + "x".repeat(1_000), 1, 2, true));
    List<ClientSummary> clientList = new ArrayList<>();
    for (int i = 0; i < SubscriberLimits.LISTED_MAX; i++) {
      ClientIdentity identity = new ClientIdentity("c" + i, "10.0.0.1", "\u00E4".repeat(128));
      clientList.add(
          new ClientSummary(
              new LastSeen(identity, WatchKind.POLL, "n", 0), true, 20, 20, 2, watches));
    }
    byte[] bytes =
        SubscriptionCodec.encodeClients(SubscriptionListing.ofNode(clientList, 5_000, 0, 0));
    assertTrue(bytes.length <= Peers.RESPONSE_BYTES_MAX, bytes.length + " bytes");
    SubscriptionListing<ClientSummary> read =
        SubscriptionCodec.clients(0, new ClientFilter(null, false, 1_000))
            .decoder()
            .apply(bytes, "n");
    assertEquals(clientNames(SubscriptionListing.ofNode(clientList, 0, 0, 0)), clientNames(read));
    assertEquals(20, read.entries().get(999).watching());
    assertFalse(read.entries().get(0).sample().isEmpty());
  }
}
