package dev.muster.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import dev.muster.store.replicated.peer.MemoryPeers;
import dev.muster.store.replicated.peer.Peers;
import dev.muster.subscription.ClusterSubscriptions.Confirmation;
import dev.muster.subscription.ClusterSubscriptions.DrainCheck;
import dev.muster.subscription.ClusterSubscriptions.DrainCheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pcollections.TreePMap;

/**
 * Tests subscriber tracking and drain checks on two nodes that share a store. Queries go to the
 * first node.
 */
@Timeout(60)
class ServiceSubscribersTest {
  private static final Path SERVICE = Path.of("/services/shop/cart");
  private static final long LONG_WAIT_MILLIS = 50_000;

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final MemoryPeers peers = new MemoryPeers("local");
  private final MemoryPeers secondPeers = peers.join("n2");
  private final List<SubscriptionRegistry> registries = new ArrayList<>();
  private SubscriptionRegistry first;
  private SubscriptionRegistry second;
  private ClusterSubscriptions cluster;
  private long createdRevision;

  @BeforeEach
  void start() throws Exception {
    first = node("local", peers);
    second = node("n2", secondPeers);
    createdRevision = change();
  }

  private SubscriptionRegistry node(String name, MemoryPeers nodePeers) {
    SubscriptionRegistry node =
        new SubscriptionRegistry(store, name, (state, item) -> 0, clock::get);
    node.start();
    registries.add(node);
    ClusterSubscriptions queries =
        new ClusterSubscriptions(store, nodePeers, node, () -> System.nanoTime() / 1_000_000);
    if (nodePeers == peers) {
      cluster = queries;
    }
    return node;
  }

  @AfterEach
  void close() {
    registries.forEach(SubscriptionRegistry::close);
    store.close();
  }

  /** Commits a change and returns its revision. */
  private long change() throws Exception {
    Reply reply =
        store
            .submit(
                new Command.Transact(
                    List.of(),
                    List.of(new Change.Put(Path.of("/x"), Bytes.EMPTY, TreePMap.empty()))))
            .get();
    return ((Reply.Done) reply).revision();
  }

  private static ClientIdentity named(String client) {
    return new ClientIdentity(client, "10.0.0.1", "test");
  }

  private static ClientIdentity anonymousClient() {
    return new ClientIdentity(null, "10.0.0.9", "curl");
  }

  private Subscription poll(
      SubscriptionRegistry node, ClientIdentity identity, @Nullable Long known) {
    return node.watchService(SERVICE, identity, WatchKind.POLL, "", known);
  }

  /** Runs a complete poll, including its response. */
  private void poll(
      SubscriptionRegistry node, ClientIdentity identity, @Nullable Long known, long sent) {
    Subscription subscription = poll(node, identity, known);
    subscription.markSent(sent);
    subscription.close();
  }

  private CompletableFuture<DrainCheckResult> checkDrain(long revision, long waitMillis) {
    return cluster.awaitConfirmations(
        new DrainCheck(SERVICE, createdRevision, revision), waitMillis, () -> false);
  }

  private DrainCheckResult checkNow(long revision) throws Exception {
    return checkDrain(revision, 0).get(30, TimeUnit.SECONDS);
  }

  private static List<String> names(DrainCheckResult result) {
    return result.unconfirmed().stream()
        .map(each -> String.valueOf(each.identity().client()))
        .sorted()
        .toList();
  }

  @Test
  void completesOnceAllNodesSubscribersConfirm() throws Exception {
    Subscription a = poll(first, named("a"), createdRevision);
    Subscription b = poll(second, named("b"), createdRevision);
    long drained = change();
    assertEquals(List.of("a", "b"), names(checkNow(drained)));
    CompletableFuture<DrainCheckResult> check = checkDrain(drained, LONG_WAIT_MILLIS);
    for (Subscription each : List.of(a, b)) {
      each.markSent(drained);
      each.close();
    }
    assertEquals(
        List.of("a", "b"), names(checkNow(drained)), "a sent revision is not yet confirmed");
    poll(first, named("a"), drained);
    assertFalse(check.isDone());
    poll(second, named("b"), drained);
    assertTrue(check.get(30, TimeUnit.SECONDS).isComplete());
  }

  @Test
  void reportsStuckSubscriberUntilItExpires() throws Exception {
    poll(first, named("a"), createdRevision);
    Subscription hangs = poll(second, named("hangs"), createdRevision);
    long drained = change();
    poll(first, named("a"), drained);
    DrainCheckResult result;
    do {
      result = checkDrain(drained, 20).get(30, TimeUnit.SECONDS);
    } while (!result.silentNodes().isEmpty()); // Retries if a response missed the short timeout.
    assertFalse(result.isComplete());
    assertEquals(List.of("hangs"), names(result));
    SubscriberStatus status = result.unconfirmed().get(0);
    assertEquals("n2", status.node());
    assertEquals(createdRevision, status.confirmed());
    assertEquals(1, result.unconfirmedTotal());

    hangs.close(); // The client was killed, and its connection closed.
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS - 1);
    registries.forEach(SubscriptionRegistry::tick);
    assertEquals(List.of("hangs"), names(checkNow(drained)), "the client may reconnect");
    clock.incrementAndGet();
    registries.forEach(SubscriptionRegistry::tick);
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void recognizesClientThatMovedToAnotherNode() throws Exception {
    poll(first, named("a"), createdRevision, createdRevision);
    long drained = change();
    CompletableFuture<DrainCheckResult> check = checkDrain(drained, LONG_WAIT_MILLIS);
    clock.incrementAndGet();
    poll(second, named("a"), createdRevision, drained);
    assertFalse(check.isDone());
    poll(second, named("a"), drained);
    assertTrue(check.get(30, TimeUnit.SECONDS).isComplete());
    assertEquals(
        1, cluster.subscribers(SERVICE, 10).get().entries().size(), "the client is listed once");
    assertEquals(1, cluster.subscribers(SERVICE, 10).get().total());
  }

  @Test
  void unconditionalReadOnAnotherNodeDoesNotConfirm() throws Exception {
    poll(first, named("a"), null, createdRevision);
    long drained = change();
    clock.incrementAndGet();
    poll(second, named("a"), null, drained); // The response may not have arrived.
    assertEquals(List.of("a"), names(checkNow(drained)));
  }

  @Test
  void repeatedPollWithoutRevisionDoesNotConfirm() throws Exception {
    poll(first, named("a"), null, createdRevision);
    long drained = change();
    for (int i = 0; i < 3; i++) {
      poll(first, named("a"), null, drained); // Each poll may be a retry after a lost response.
      assertEquals(-1, checkNow(drained).unconfirmed().get(0).confirmed());
    }
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "a", drained).get());
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void doesNotWaitForLaterSubscribers() throws Exception {
    long drained = change();
    poll(first, named("new"), null, drained);
    assertTrue(checkNow(drained).isComplete());
    Subscription reading = poll(first, named("reading"), null);
    assertEquals(
        List.of("reading"), names(checkNow(drained)), "the response may come from an old state");
    reading.close();
    assertTrue(checkNow(drained).isComplete(), "the client was sent nothing");
  }

  @Test
  void tracksEachQueryOfClient() throws Exception {
    first.watchService(SERVICE, named("a"), WatchKind.POLL, "health=passing", createdRevision);
    first.watchService(SERVICE, named("a"), WatchKind.POLL, "", createdRevision);
    long drained = change();
    first.watchService(SERVICE, named("a"), WatchKind.POLL, "", drained);
    assertEquals("health=passing", checkNow(drained).unconfirmed().get(0).query());
  }

  @Test
  void distinguishesLongQueriesWithCommonPrefix() throws Exception {
    String commonPrefix =
        "client=" + "c".repeat(SubscriberLimits.TEXT_LENGTH_MAX) + "&where=zone%3D";
    first.watchService(SERVICE, named("a"), WatchKind.POLL, commonPrefix + "a", createdRevision);
    first.watchService(SERVICE, named("a"), WatchKind.POLL, commonPrefix + "b", createdRevision);
    long drained = change();
    first.watchService(SERVICE, named("a"), WatchKind.POLL, commonPrefix + "b", drained);
    assertEquals(1, checkNow(drained).unconfirmedTotal());
    String query = checkNow(drained).unconfirmed().get(0).query();
    assertEquals(SubscriberLimits.TEXT_LENGTH_MAX, query.length());
    first.watchService(SERVICE, named("a"), WatchKind.POLL, commonPrefix + "a", drained);
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void distinguishesLongAgentsWithCommonPrefix() throws Exception {
    String commonPrefix = "x".repeat(SubscriberLimits.TEXT_LENGTH_MAX);
    ClientIdentity one = new ClientIdentity(null, "10.0.0.9", commonPrefix + "1");
    ClientIdentity other = new ClientIdentity(null, "10.0.0.9", commonPrefix + "2");
    assertEquals(
        one, new ClientIdentity(null, one.address(), one.agent()), "shortening is idempotent");
    poll(first, one, createdRevision, createdRevision);
    long drained = change();
    poll(first, other, drained, drained);
    assertEquals(
        List.of(one),
        checkNow(drained).unconfirmed().stream().map(SubscriberStatus::identity).toList());
  }

  @Test
  void matchesAnonymousClientsByRevision() throws Exception {
    List<Subscription> three = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      three.add(poll(first, anonymousClient(), createdRevision));
    }
    assertEquals(3, first.table.all(Role.SUBSCRIBER).watches.size());
    long drained = change();
    for (Subscription each : three) {
      each.markSent(drained);
      each.close();
    }
    assertEquals(3, checkNow(drained).unconfirmedTotal());
    for (int i = 0; i < 5; i++) {
      poll(first, anonymousClient(), drained, drained); // The same client polls repeatedly.
      assertEquals(2, checkNow(drained).unconfirmedTotal());
    }
    poll(
        first,
        anonymousClient(),
        drained); // This poll stays open, so the next one is from another client.
    poll(first, anonymousClient(), createdRevision); // A retry after a lost response.
    assertEquals(2, checkNow(drained).unconfirmedTotal());
    poll(first, anonymousClient(), drained);
    assertEquals(1, checkNow(drained).unconfirmedTotal());
    assertEquals(3, first.table.all(Role.SUBSCRIBER).watches.size());
  }

  @Test
  void silentNodeBlocksDrain() throws Exception {
    secondPeers.hang(true);
    DrainCheckResult result = checkNow(change());
    assertFalse(result.isComplete());
    assertEquals(Set.of("n2"), result.silentNodes());
    assertEquals(List.of(), result.unconfirmed());
    secondPeers.hang(false);
    assertTrue(checkNow(createdRevision).isComplete());
  }

  @Test
  void restartedNodeCountsAsSilent() throws Exception {
    long drained = change();
    registries.remove(second);
    second.close();
    second = node("n2", secondPeers); // Restarts the node.
    DrainCheckResult result = checkNow(drained);
    assertEquals(Set.of("n2"), result.silentNodes());
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void newNodeReportsOnInstancesCreatedAfterItsStart() throws Exception {
    createdRevision = change();
    long drained = change();
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void streamMustConfirmExplicitly() throws Exception {
    Subscription stream = second.watchService(SERVICE, named("s"), WatchKind.STREAM, "", null);
    stream.markSent(createdRevision);
    Subscription anonymous =
        second.watchService(SERVICE, anonymousClient(), WatchKind.STREAM, "", null);
    anonymous.markSent(createdRevision);
    long drained = change();
    stream.markSent(drained);
    anonymous.markSent(drained);
    assertEquals(List.of("null", "s"), names(checkNow(drained)));
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "s", drained).get());
    assertEquals(Confirmation.UNKNOWN_CLIENT, cluster.confirm(SERVICE, "unknown", drained).get());
    assertEquals(List.of("null"), names(checkNow(drained)), "an anonymous stream cannot confirm");
    anonymous.close();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    registries.forEach(SubscriptionRegistry::tick);
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void rejectsFutureRevision() throws Exception {
    first
        .watchService(SERVICE, named("here"), WatchKind.STREAM, "", null)
        .markSent(createdRevision);
    second
        .watchService(SERVICE, named("there"), WatchKind.STREAM, "", null)
        .markSent(createdRevision);
    assertEquals(
        Confirmation.FUTURE_REVISION, cluster.confirm(SERVICE, "here", Long.MAX_VALUE).get());
    // The receiving node must also reject the revision, in case the sender did not check it.
    peers
        .request(
            "n2",
            Peers.Topic.SUBSCRIBERS,
            SubscriptionCodec.confirm(SERVICE, "there", createdRevision + 1).bytes().get(),
            Duration.ofSeconds(30))
        .get();
    long drained = change();
    assertEquals(List.of("here", "there"), names(checkNow(drained)));
    assertEquals(Confirmation.FUTURE_REVISION, cluster.confirm(SERVICE, "here", drained + 1).get());
  }

  @Test
  void laggingNodeAcceptsCommittedRevision() throws Exception {
    first.watchService(SERVICE, named("s"), WatchKind.STREAM, "", null).markSent(createdRevision);
    store.holdBack();
    store.submitFromOtherNode(
        new Command.Transact(
            List.of(), List.of(new Change.Put(Path.of("/y"), Bytes.EMPTY, TreePMap.empty()))));
    CompletableFuture<Confirmation> confirmed = cluster.confirm(SERVICE, "s", createdRevision + 1);
    assertFalse(confirmed.isDone(), "the node waits for a linearizable read");
    store.catchUp();
    assertEquals(Confirmation.CONFIRMED, confirmed.get(30, TimeUnit.SECONDS));
    assertTrue(checkNow(createdRevision + 1).isComplete());
  }

  @Test
  void confirmationIsInconclusiveWhileNodeIsSilent() throws Exception {
    first
        .watchService(SERVICE, named("here"), WatchKind.STREAM, "", null)
        .markSent(createdRevision);
    second
        .watchService(SERVICE, named("there"), WatchKind.STREAM, "", null)
        .markSent(createdRevision);
    long drained = change();
    secondPeers.hang(true);
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "here", drained).get());
    assertEquals(Confirmation.INCONCLUSIVE, cluster.confirm(SERVICE, "there", drained).get());
    secondPeers.hang(false);
    assertEquals(List.of("there"), names(checkNow(drained)));
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "there", drained).get());
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void confirmationCoversOnlyThatClientsQueries() throws Exception {
    first.watchService(SERVICE, named("s"), WatchKind.STREAM, "", null).markSent(createdRevision);
    first
        .watchService(SERVICE, named("s"), WatchKind.STREAM, "health=passing", null)
        .markSent(createdRevision);
    first
        .watchService(SERVICE, named("other"), WatchKind.STREAM, "", null)
        .markSent(createdRevision);
    long drained = change();
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "s", drained).get());
    assertEquals(List.of("other"), names(checkNow(drained)));
  }

  @Test
  void untrackedSubscriberBlocksDrain() throws Exception {
    List<Subscription> subscriptions = new ArrayList<>();
    for (int i = 0; i <= SubscriberLimits.PER_SERVICE_MAX; i++) {
      subscriptions.add(poll(first, named("c" + i), createdRevision + 1));
    }
    long drained = change();
    DrainCheckResult result = checkNow(drained);
    assertFalse(result.isComplete());
    assertEquals(0, result.unconfirmedTotal());
    assertEquals(1, result.untracked());
    assertTrue(
        cluster
            .awaitConfirmations(
                new DrainCheck(Path.of("/services/shop/other"), createdRevision, drained),
                0,
                () -> false)
            .get()
            .isComplete(),
        "another service is below its limit");
    subscriptions.get(subscriptions.size() - 1).close();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertTrue(checkNow(drained).isComplete());
  }

  @Test
  void laggingNodeCatchesUpBeforeReporting() throws Exception {
    store.holdBack();
    var written =
        store.submit(
            new Command.Transact(
                List.of(), List.of(new Change.Put(Path.of("/y"), Bytes.EMPTY, TreePMap.empty()))));
    CompletableFuture<DrainCheckResult> check = checkDrain(createdRevision + 1, LONG_WAIT_MILLIS);
    poll(first, named("late"), null, createdRevision); // The lagging node sends its old revision.
    store.catchUp();
    assertEquals(createdRevision + 1, ((Reply.Done) written.get()).revision());
    assertEquals(List.of("late"), names(checkNow(createdRevision + 1)));
    assertFalse(check.isDone());
    poll(first, named("late"), createdRevision + 1);
    assertTrue(check.get(30, TimeUnit.SECONDS).isComplete());
  }

  @Test
  void removesExpiredSubscribers() {
    poll(first, named("a"), createdRevision, createdRevision);
    poll(first, anonymousClient(), createdRevision, createdRevision);
    poll(first, anonymousClient(), null, createdRevision);
    assertEquals(3, first.table.all(Role.SUBSCRIBER).watches.size());
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    first.tick();
    assertEquals(0, first.table.all(Role.SUBSCRIBER).watches.size());
  }
}
