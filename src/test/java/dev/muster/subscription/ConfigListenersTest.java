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
import dev.muster.store.replicated.MemoryPeers;
import dev.muster.store.replicated.Peers;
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

/** Two nodes that share a store. Queries go to the first. */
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
    final Subscribers registry;
    final ClusterSubscribers cluster;

    Member(MemoryPeers nodePeers) {
      registry =
          new Subscribers(store, nodePeers.self(), ConfigListenersTest::revision, clock::get);
      cluster = new ClusterSubscribers(store, nodePeers, registry, clock::get);
    }

    void tick() {
      registry.tick();
      cluster.announceArrivals();
    }

    Subscription polls(String client, Followed followed) {
      return registry.watchConfig(named(client), Kind.POLL, "", followed);
    }

    void polled(String client, Followed followed, long told) {
      Subscription subscription = polls(client, followed);
      subscription.told(told);
      subscription.leave();
    }

    void close() {
      registry.close();
    }
  }

  /** The targets of a batch poll. */
  private static final class Many implements Followed {
    private final String[] paths;
    private final long[] revisions;
    private final int weight;

    Many(String[] paths, long[] revisions, int weight) {
      this.paths = paths;
      this.revisions = revisions;
      this.weight = weight;
    }

    static Many of(Map<String, Long> known) {
      Map<String, Long> sorted = new TreeMap<>(known);
      return new Many(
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
    public Object sameItems() {
      return paths;
    }

    @Override
    public int hashOfItems() {
      return Arrays.hashCode(paths);
    }

    @Override
    public int weight() {
      return weight;
    }
  }

  @AfterEach
  void close() {
    first.close();
    second.close();
    store.close();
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

  private static Followed item(String name, long revision) {
    return Followed.item(FOLDER + name, revision);
  }

  private SubscriptionListing<ListenerStatus> of(String item) throws Exception {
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
  void allWaysOfFollowingCountOnAllNodes() throws Exception {
    long a = put("x/a");
    first.polls("poll", item("x/a", a));
    second.polls("many", Many.of(Map.of("x/a", a, "x/b", 0L)));
    second
        .registry
        .watchConfig(named("stream"), Kind.STREAM, "", Followed.prefix(FOLDER + "x/", a))
        .told(a);
    second.polls("other", item("x/b", 0));
    second.registry.watchConfig(
        named("elsewhere"), Kind.STREAM, "", Followed.prefix(FOLDER + "y", a));
    SubscriptionListing<ListenerStatus> found = of("x/a");
    assertEquals(List.of("many@n2", "poll@local", "stream@n2"), names(found));
    assertEquals(3, found.total());
    assertEquals(0, found.behind());
    assertEquals(FOLDER + "x/", found.entries().get(2).prefix(FOLDER + "x/a"));
    assertNull(found.entries().get(0).prefix(FOLDER + "x/a"));
    assertEquals(
        List.of("elsewhere", "many", "other", "poll", "stream"), clientNames(clients(null, false)));
  }

  @Test
  void aNodeThatDoesNotAnswerIsNamed() throws Exception {
    first.polls("a", item("a", 0));
    second.polls("b", item("a", 0));
    secondPeers.hang(true);
    assertEquals(Set.of("n2"), of("a").silentNodes());
    assertEquals(List.of("a@local"), names(of("a")));
    assertEquals(Set.of("n2"), page(null, 10).silentNodes());
    assertEquals(Set.of("n2"), clients(null, false).silentNodes());
    secondPeers.hang(false);
    assertEquals(Set.of(), of("a").silentNodes());
  }

  @Test
  void whoHasTheOldestComesFirst() throws Exception {
    long one = put("a");
    long two = put("a");
    long three = put("a");
    second.polls("now", item("a", three));
    second.polled("late", item("a", two), three);
    first.polled("latest", Many.of(Map.of("a", one)), three);
    first.polled("unsaid", item("a", Followed.UNSAID), three);
    SubscriptionListing<ListenerStatus> found = of("a");
    assertEquals(List.of("latest@local", "late@n2", "now@n2", "unsaid@local"), names(found));
    assertEquals(2, found.behind());
    assertEquals(List.of("latest", "late"), clientNames(clients(null, true)));
    second.polls("late", item("a", three));
    first.polls("latest", Many.of(Map.of("a", three)));
    assertEquals(0, of("a").behind());
    assertEquals(4, of("a").total(), "a new poll replaces the client's previous one");
    submit(new Change.Delete(Path.of(FOLDER + "a")));
    assertEquals(2, of("a").behind(), "single-item polls have not received the deletion yet");
  }

  @Test
  void aStreamHasWhatItWasSent() throws Exception {
    Subscription subscription =
        second.registry.watchConfig(named("s"), Kind.STREAM, "", item("a", Followed.UNSAID));
    subscription.told(put("a"));
    assertEquals(0, of("a").behind());
    long current = put("a");
    assertEquals(1, of("a").behind());
    subscription.told(current);
    assertEquals(0, of("a").behind());
    subscription.leave();
    assertEquals(0, of("a").total(), "a closed stream is removed");
  }

  @Test
  void whoWasAnsweredIsRememberedForAWhile() throws Exception {
    first.polled("a", item("a", 0), 1);
    first.polls("gone", item("a", 0)).leave();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS - 1);
    first.tick();
    assertEquals(List.of("a@local"), names(of("a")));
    clock.incrementAndGet();
    first.tick();
    assertEquals(0, of("a").total());
    assertEquals(0, first.registry.listeners.size());
  }

  @Test
  void whoGoesToAnotherNodeIsForgottenWhereItWas() throws Exception {
    long old = put("a");
    second.polled("moves", item("a", old), put("a"));
    second.polled("stays", item("a", old), 1);
    assertEquals(2, of("a").behind());
    first.polls("moves", item("b", 0));
    first.tick();
    assertEquals(List.of("stays@n2"), names(of("a")));
    assertEquals(1, second.registry.listeners.size());
  }

  @Test
  void pollsForManyTakeEachOthersPlace() {
    first.polled("a", Many.of(Map.of("a", 0L, "b", 0L)), 1);
    first.polled("a", Many.of(Map.of("a", 0L, "b", 0L, "c", 0L)), 1);
    assertEquals(1, first.registry.listeners.size(), "the larger batch replaces the previous one");
    ClientIdentity nobody = new ClientIdentity(null, "10.0.0.9", "curl");
    for (int i = 0; i < 3; i++) {
      first.registry.watchConfig(nobody, Kind.POLL, "", Many.of(Map.of("a", 0L)));
    }
    assertEquals(4, first.registry.listeners.size(), "each anonymous poll has its own entry");
  }

  @Test
  void whoeverThereIsNoRoomForIsCounted() throws Exception {
    List<Subscription> subscriptions = new ArrayList<>();
    for (int i = 0; i < SubscriberLimits.LISTENERS_MAX + 2; i++) {
      subscriptions.add(first.polls("c" + i, item("a", 0)));
    }
    assertEquals(SubscriberLimits.LISTENERS_MAX, first.registry.listeners.size());
    RevisionView view =
        new RevisionView(store.local(), ConfigListenersTest::revision, 1_000, "local");
    SubscriptionListing<ListenerStatus> found =
        ListenerScan.listeners(first.registry.listeners, view, FOLDER + "a", 100);
    assertEquals(SubscriberLimits.LISTENERS_MAX, found.total());
    assertEquals(100, found.entries().size());
    assertEquals(2, found.untracked());
    subscriptions.forEach(Subscription::leave);
    assertEquals(0, first.registry.listeners.size());
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertEquals(0, of("a").untracked());
  }

  @Test
  void whatIsKeptOfThoseAwayIsBounded() {
    int weight = SubscriberLimits.IDLE_ITEMS_MAX / 2;
    Many large = new Many(new String[] {FOLDER + "a"}, new long[1], weight);
    for (int i = 0; i < 3; i++) {
      first.polled("c" + i, large, 1);
    }
    assertEquals(2, first.registry.listeners.size());
    assertEquals(1, first.registry.listeners.untracked.count());
    first.polled("c0", large, 1);
    assertEquals(2, first.registry.listeners.size(), "the replaced poll released its items");
    Many shared = new Many(large.paths, large.revisions, 0);
    first.polled("d", shared, 1);
    assertEquals(3, first.registry.listeners.size());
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
  void pagesTellEachListenerOfEachItemOnce(long seed) throws Exception {
    Random random = new Random(seed);
    List<String> names = List.of("a", "a/b", "a-b", "a/c", "b", "b/a", "b/a/c", "c", "d");
    Map<String, Long> current = new TreeMap<>();
    for (String name : names) {
      current.put(name, random.nextBoolean() ? put(name) : 0L);
    }
    long newest = put("z");
    TreeMap<Target, int[]> expected = new TreeMap<>();
    Many shared = Many.of(current);
    for (int i = 0; i < 40; i++) {
      Member member = random.nextBoolean() ? first : second;
      if (random.nextInt(4) == 0) {
        String prefix = List.of("", "a", "a/", "b/").get(random.nextInt(4));
        member.polls("c" + i, Followed.prefix(FOLDER + prefix, newest));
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
      member.polled("c" + i, isShared ? shared : Many.of(known), newest);
      (isShared ? current : known)
          .forEach(
              (name, has) -> {
                int[] count =
                    expected.computeIfAbsent(new Target(name, false), target -> new int[2]);
                count[0]++;
                count[1] += has.equals(current.get(name)) ? 0 : 1;
              });
    }
    for (String prefix : List.of("", "a", "b/")) {
      List<Count> lines = new ArrayList<>();
      expected.forEach(
          (target, count) -> {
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
  void whatIsTooLongForAnAnswerComesWithTheNextPages() throws Exception {
    Map<String, Long> known = new TreeMap<>();
    for (int i = 0; i < 1_000; i++) {
      known.put(String.format("%04d", i) + "\u20AC".repeat(500), 0L);
    }
    second.polls("a", Many.of(known));
    ListenerCounts page = page(null, 1_000);
    assertTrue(page.hasMore());
    assertEquals(Set.of(), page.silentNodes());
    assertEquals(1_000, pages("", 1_000).size());
  }

  @Test
  void aClientIsShownWithAllThatItFollows() throws Exception {
    long a = put("a");
    long b = put("b");
    Path cart = Path.of("/services/shop/cart");
    first.polls("app", item("a", a));
    first.polled("app", Many.of(Map.of("b", a, "c", 0L)), b);
    second.registry.follow(cart, named("app"), Kind.STREAM, "", 0L);
    second.polls("other", item("a", a));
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
  void clientsAreFoundByAPartOfNameAddressAndAgent() throws Exception {
    first.polls("Cart-1", item("a", 0));
    second.registry.watchConfig(
        new ClientIdentity(null, "10.7.7.7", "Curl/8"), Kind.POLL, "", item("a", 0));
    assertEquals(List.of("Cart-1"), clientNames(clients("cart", false)));
    assertEquals(List.of("null"), clientNames(clients("7.7", false)));
    assertEquals(List.of("null"), clientNames(clients("cURL", false)));
    assertEquals(0, clients("cur-", false).total());
    assertEquals(0, clients(null, true).total());
  }

  @Test
  void ofManyClientsWithMuchAnAnswerTellsWhatFits() {
    List<Watch> watches =
        Collections.nCopies(
            SubscriberLimits.CLIENT_SAMPLE_MAX,
            new Watch(TargetType.ITEM, FOLDER + "x".repeat(1_000), 1, 2, true));
    List<ClientSummary> some = new ArrayList<>();
    for (int i = 0; i < SubscriberLimits.LISTED_MAX; i++) {
      ClientIdentity identity = new ClientIdentity("c" + i, "10.0.0.1", "\u00E4".repeat(128));
      some.add(
          new ClientSummary(new LastSeen(identity, Kind.POLL, "n", 0), true, 20, 20, 2, watches));
    }
    byte[] bytes = SubscriptionCodec.encodeClients(SubscriptionListing.ofNode(some, 5_000, 0, 0));
    assertTrue(bytes.length <= Peers.ANSWER_BYTES_MAX, bytes.length + " bytes");
    SubscriptionListing<ClientSummary> read =
        SubscriptionCodec.clients(0, new ClientFilter(null, false, 1_000))
            .decoder()
            .apply(bytes, "n");
    assertEquals(clientNames(SubscriptionListing.ofNode(some, 0, 0, 0)), clientNames(read));
    assertEquals(20, read.entries().get(999).watching());
    assertFalse(read.entries().get(0).sample().isEmpty());
  }
}
