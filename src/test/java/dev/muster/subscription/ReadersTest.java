package dev.muster.subscription;

import static dev.muster.subscription.InstanceCaching.POLLING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.memory.Heap;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/** Tests the clients that read without subscribing, on two nodes that share a store. */
@Timeout(60)
class ReadersTest {
  private static final String ITEM = "/config/shop/cart.yaml";
  private static final String ALL = "/services/shop/*";
  private static final ClientIdentity SPRING =
      new ClientIdentity("cart@10.0.0.1", "10.0.0.1", "Java/17", "spring");
  private static final ClientIdentity EUREKA = new ClientIdentity(null, "10.0.0.1", "", "eureka");
  private static final ClientIdentity CONSUL = new ClientIdentity(null, "10.0.0.1", "", "consul");

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final MemoryPeers peers = new MemoryPeers("n1");
  private final MemoryPeers secondPeers = peers.join("n2");
  private final SubscriptionRegistry first =
      new SubscriptionRegistry(store, "n1", ReadersTest::revision, clock::get);
  private final SubscriptionRegistry second =
      new SubscriptionRegistry(store, "n2", ReadersTest::revision, clock::get);
  private final ClusterSubscriptions cluster =
      new ClusterSubscriptions(store, peers, first, clock::get);

  ReadersTest() {
    var unused = new ClusterSubscriptions(store, secondPeers, second, clock::get);
  }

  @AfterEach
  void close() {
    advance(SubscriberLimits.READ_ONCE_RETENTION_MILLIS); // Releases the subscribers' memory.
    first.close();
    second.close();
    store.close();
  }

  /** Returns the protocols of the readers that a drain at a revision waits for. */
  private List<String> awaited(long revision) {
    var check = new ClusterSubscriptions.DrainCheck(Path.of("/services/shop/Cart"), 1, revision);
    var result = cluster.awaitConfirmations(check, 0, () -> false).join();
    assertEquals(result.unconfirmed().size(), result.unconfirmedTotal());
    return result.unconfirmed().stream().map(SubscriberStatus::query).sorted().toList();
  }

  /** Returns the revision of a drain, on nodes that have run long enough to know their clients. */
  private long drainRevision() {
    advance(SubscriberLimits.RETENTION_MILLIS);
    var put = new Change.Put(Path.of("/drain"), Bytes.EMPTY, TreePMap.empty());
    store.submit(new Command.Transact(List.of(), List.of(put))).join();
    return store.local().revision();
  }

  @Test
  void aDrainWaitsUntilAReadersOlderResponsesAreOutOfUse() {
    long drain = drainRevision();
    second.recordInstancesSent(EUREKA, ALL, drain - 1, POLLING);
    first.recordInstancesSent(CONSUL, "/services/shop/pay", drain - 1, POLLING);
    first.recordInstancesSent(CONSUL, "/services/other/*", drain - 1, POLLING);
    assertEquals(List.of("eureka"), awaited(drain));
    // This may be another process at the same address.
    advance(10_000);
    second.recordInstancesSent(EUREKA, ALL, drain, POLLING);
    advance(24_999);
    assertEquals(List.of("eureka"), awaited(drain));
    advance(1);
    assertEquals(List.of(), awaited(drain));
  }

  @Test
  void aDrainWaitsForAPollingReaderUntilItIsOverdue() {
    long drain = drainRevision();
    first.recordInstancesSent(EUREKA, ALL, drain - 1, POLLING);
    advance(120_000);
    first.recordInstancesSent(EUREKA, ALL, drain - 1, POLLING);
    first.recordInstancesSent(CONSUL, "/services/shop/cart", drain - 1, POLLING);
    var dns = new ClientIdentity(null, "", "", "dns");
    first.recordInstancesSent(dns, "/services/shop/Cart", drain - 1, InstanceCaching.afterTtl(5));
    advance(39_999);
    assertEquals(List.of("consul", "dns", "eureka"), awaited(drain));
    advance(1);
    assertEquals(List.of("consul", "eureka"), awaited(drain));
    advance(25_000);
    assertEquals(List.of("eureka"), awaited(drain));
    advance(175_000);
    assertEquals(List.of(), awaited(drain));
  }

  @Test
  void aSubscriptionConfirmsOnlyForTheReadThatStartedIt() {
    long drain = drainRevision();
    Path cart = Path.of("/services/shop/Cart");
    first.recordInstancesSent(CONSUL, cart.toString(), drain - 1, POLLING);
    first.watchService(cart, CONSUL, WatchKind.POLL, "", drain).close();
    assertEquals(List.of(), awaited(drain));
    for (int i = 0; i < 2; i++) {
      advance(10_000);
      first.recordInstancesSent(CONSUL, cart.toString(), drain - 1, POLLING);
    }
    first.watchService(cart, CONSUL, WatchKind.POLL, "", drain).close();
    assertEquals(List.of("consul"), awaited(drain));
  }

  @ParameterizedTest
  @CsvSource({
    "Apache-HttpClient/4.5.14 (Java/17.0.2), Apache-HttpClient/4.5.14",
    "Java-EurekaClient/v2.0.6, Java-EurekaClient/2.0.6",
    "Nacos-Java-Client:v2.5.1, Nacos-Java-Client/2.5.1",
    "muster-cli, muster-cli",
    "x\"<b>/1, x",
    "1.4.2,",
    "'',"
  })
  void parsesLibrary(String userAgent, String library) {
    assertEquals(library, Library.text(userAgent));
  }

  @Test
  void listsReaderOfAnotherNodeAndShowsWhenItIsBehind() {
    long read = put(ITEM);
    second.recordRead(SPRING, TargetType.ITEM, ITEM, read);
    ClientSummary current = clients(false).get(0);
    assertEquals(SPRING, current.identity());
    assertEquals(WatchKind.READ, current.lastSeen().kind());
    assertEquals(List.of(), clients(true));

    long changed = put(ITEM);
    assertEquals(
        List.of(new Watch(TargetType.ITEM, ITEM, read, changed, true)),
        clients(true).get(0).sample());
  }

  @Test
  void readerOfAllServicesIsBehindWhenAnyChanges() {
    first.recordRead(EUREKA, TargetType.SERVICE, ALL, put("/services/shop/cart/a"));
    put("/services/other/cart/a");
    assertEquals(List.of(), clients(true));
    put("/services/shop/payment/a");
    assertEquals(1, clients(true).size());
  }

  @Test
  void waitingReaderIsConnectedAndCurrent() {
    put(ITEM);
    Subscription wait = first.beginWait(CONSUL, TargetType.PREFIX, "/config/shop/");
    first.recordRead(CONSUL, TargetType.ITEM, ITEM, 0);
    advance(SubscriberLimits.READ_RETENTION_MILLIS - 1);
    ClientSummary waiting = clients(false).get(0);
    assertTrue(waiting.connected());
    assertEquals(1, waiting.watching(), "the prefix covers the item");
    assertEquals(0, waiting.behind());
    wait.close();
    assertFalse(clients(false).get(0).connected());
  }

  @Test
  void subscriptionSupersedesRead() {
    long old = put(ITEM);
    first.recordRead(SPRING, TargetType.ITEM, ITEM, old);
    Subscription poll =
        first.watchConfig(SPRING, WatchKind.POLL, "", WatchTargets.item(ITEM, put(ITEM)));
    ClientSummary client = clients(false).get(0);
    assertEquals(1, client.watching());
    assertEquals(0, client.behind());
    poll.close();
  }

  @Test
  void retainsSpringClientsLonger() {
    first.recordRead(SPRING, TargetType.ITEM, ITEM, 1);
    first.recordRead(EUREKA, TargetType.SERVICE, ALL, 1);
    advance(SubscriberLimits.READ_RETENTION_MILLIS);
    assertEquals(List.of(SPRING), List.copyOf(first.clients()));
    advance(SubscriberLimits.READ_ONCE_RETENTION_MILLIS);
    assertEquals(List.of(), List.copyOf(first.clients()));
  }

  @Test
  void readThroughAnotherNodeEndsBeingBehind() {
    for (ClientIdentity client : List.of(SPRING, CONSUL)) {
      second.recordRead(client, TargetType.ITEM, ITEM, put(ITEM));
      advance(30_000);
      first.recordRead(client, TargetType.ITEM, ITEM, put(ITEM));
      assertTrue(isBehind(client), "the second node has not been notified yet");
      cluster.announceArrivals();
      assertFalse(isBehind(client));
      put(ITEM);
      assertTrue(isBehind(client));
    }
  }

  private boolean isBehind(ClientIdentity client) {
    return clients(true).stream().map(ClientSummary::identity).anyMatch(client::equals);
  }

  @Test
  void limitsReads() {
    int max = Heap.scaled(SubscriberLimits.READS_MAX);
    first.recordRead(
        CONSUL, TargetType.ITEM, ITEM + "x".repeat(SubscriberLimits.READ_PATH_LENGTH_MAX), 1);
    assertEquals(List.of(), clients(false));
    for (int i = 0; i < 2 * SubscriberLimits.READS_PER_CLIENT_MAX; i++) {
      first.recordRead(CONSUL, TargetType.ITEM, ITEM + i, 1);
    }
    assertEquals(SubscriberLimits.READS_PER_CLIENT_MAX, clients(false).get(0).watching());
    for (int i = SubscriberLimits.READS_PER_CLIENT_MAX; i < max + 3; i++) {
      first.recordRead(new ClientIdentity("c" + i, "", "", "eureka"), TargetType.SERVICE, ALL, 1);
    }
    assertEquals(3, first.table.untracked(Role.LISTED));
    advance(SubscriberLimits.READ_RETENTION_MILLIS);
    first.recordRead(EUREKA, TargetType.SERVICE, ALL, 1);
    assertEquals(List.of(EUREKA), List.copyOf(first.clients()));
  }

  @Test
  void mergesConsumersOfOneNamespaceAcrossNodes() {
    first.recordRead(CONSUL, TargetType.SERVICE, "/services/shop/cart", 1);
    first.recordRead(EUREKA, TargetType.SERVICE, "/services/shop2/*", 1);
    first.recordRead(SPRING, TargetType.ITEM, ITEM, 1);
    advance(1_000);
    Subscription poll =
        second.watchService(Path.of("/services/shop/payment"), CONSUL, WatchKind.POLL, "", 1L);
    List<ServiceConsumer> found = cluster.consumers(Path.of("/services/shop")).join().entries();
    poll.close();
    assertEquals(List.of(CONSUL), found.stream().map(ServiceConsumer::identity).toList());
    assertEquals(Set.of("cart", "payment"), found.get(0).services());
    assertEquals(0, found.get(0).idleMillis());
  }

  @Test
  void plainAndDnsLookupsMakeConsumersThatAreNotListed() {
    long drain = drainRevision();
    var curl = new ClientIdentity(null, "10.0.0.2", "curl/8", "rest");
    var dns = new ClientIdentity("dns-clients", "", "", "dns");
    second.recordLookup(curl, "/services/shop/Cart");
    first.recordInstancesSent(dns, "/services/shop/pay", drain, InstanceCaching.afterTtl(5));
    assertEquals(List.of(), awaited(drain));
    assertEquals(List.of(), clients(false));
    assertEquals(List.of(), List.copyOf(second.clients()));
    advance(SubscriberLimits.READ_RETENTION_MILLIS - 1);
    assertEquals(
        List.of("dns [pay]", "rest [Cart]"),
        consumers().entries().stream()
            .map(each -> each.identity().protocol() + " " + each.services())
            .sorted()
            .toList());
    assertEquals(List.of("Cart", "pay"), List.copyOf(called()));
    assertTrue(called().contains("CART"));
    advance(1);
    assertEquals(List.of(), consumers().entries());
    assertEquals(Set.of(), called());
  }

  @Test
  void aSilentNodeMayHaveACallerOfAnyService() {
    first.recordLookup(CONSUL, "/services/other/cart");
    assertEquals(Set.of(), called());
    var unused = peers.join("n3");
    assertEquals(Set.of("*"), called());
  }

  @Test
  void tooManyLookupsAffectOnlyTheConsumers() {
    long drain = drainRevision();
    for (int i = 0; i < Heap.scaled(SubscriberLimits.LOOKUPS_MAX) + 2; i++) {
      first.recordLookup(new ClientIdentity(null, "a" + i, "", "rest"), "/services/other/cart");
    }
    assertEquals(2, consumers().untracked());
    assertEquals(Set.of("*"), called());
    assertEquals(0, cluster.clients(new ClientFilter(null, false, 10)).join().untracked());
    var check = new ClusterSubscriptions.DrainCheck(Path.of("/services/other/cart"), 1, drain);
    var result = cluster.awaitConfirmations(check, 0, () -> false).join();
    assertEquals(0, result.untracked());
    assertEquals(0, result.unconfirmedTotal());
  }

  /** Lets the store's only member answer too, which has no clients. */
  private Set<String> called() {
    MemoryPeers member = peers.join("local");
    try (var none = new SubscriptionRegistry(store, "local", ReadersTest::revision, clock::get)) {
      var unused = new ClusterSubscriptions(store, member, none, clock::get);
      return cluster.calledServices(Path.of("/services/shop")).join();
    } finally {
      member.leave();
    }
  }

  private SubscriptionListing<ServiceConsumer> consumers() {
    return cluster.consumers(Path.of("/services/shop")).join();
  }

  private List<ClientSummary> clients(boolean onlyBehind) {
    return cluster.clients(new ClientFilter(null, onlyBehind, 10)).join().entries();
  }

  private void advance(long millis) {
    clock.addAndGet(millis);
    first.tick();
    second.tick();
  }

  private static long revision(State state, Path path) {
    Node node = state.tree().find(path);
    return node == null ? 0 : node.stat().modifiedRevision();
  }

  private long put(String text) {
    Path path = Path.of(text);
    List<Change> changes = new ArrayList<>();
    for (int depth = 1; depth < path.depth(); depth++) {
      changes.add(new Change.Ensure(path.ancestor(depth), NodeLifetime.persistent()));
    }
    changes.add(new Change.Put(path, Bytes.utf8("" + store.local().revision()), TreePMap.empty()));
    return ((Reply.Done) store.submit(new Command.Transact(List.of(), changes)).join()).revision();
  }
}
