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
import dev.muster.store.replicated.MemoryPeers;
import dev.muster.store.replicated.Peers;
import dev.muster.subscription.ClusterSubscribers.Claim;
import dev.muster.subscription.ClusterSubscribers.Confirmation;
import dev.muster.subscription.ClusterSubscribers.Result;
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

/** Two nodes that share a store. Queries go to the first. */
@Timeout(60)
class ServiceSubscribersTest {
  private static final Path SERVICE = Path.of("/services/shop/cart");
  private static final long LONG = 50_000;

  private final LocalStore store = new LocalStore();
  private final AtomicLong clock = new AtomicLong(1_000);
  private final MemoryPeers peers = new MemoryPeers("local");
  private final MemoryPeers secondPeers = peers.join("n2");
  private final List<Subscribers> all = new ArrayList<>();
  private Subscribers first;
  private Subscribers second;
  private ClusterSubscribers cluster;
  private long since;

  @BeforeEach
  void start() throws Exception {
    first = node("local", peers);
    second = node("n2", secondPeers);
    since = change();
  }

  private Subscribers node(String name, MemoryPeers its) {
    Subscribers node = new Subscribers(store, name, (state, item) -> 0, clock::get);
    node.start();
    all.add(node);
    ClusterSubscribers queries =
        new ClusterSubscribers(store, its, node, () -> System.nanoTime() / 1_000_000);
    if (its == peers) {
      cluster = queries;
    }
    return node;
  }

  @AfterEach
  void close() {
    all.forEach(Subscribers::close);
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

  private static ClientIdentity nobody() {
    return new ClientIdentity(null, "10.0.0.9", "curl");
  }

  private Subscription poll(Subscribers node, ClientIdentity identity, @Nullable Long known) {
    return node.follow(SERVICE, identity, Kind.POLL, "", known);
  }

  /** Runs a complete poll, including its response. */
  private void poll(Subscribers node, ClientIdentity identity, @Nullable Long known, long told) {
    Subscription subscription = poll(node, identity, known);
    subscription.told(told);
    subscription.leave();
  }

  private CompletableFuture<Result> prove(long revision, long waitMillis) {
    return cluster.prove(new Claim(SERVICE, since, revision), waitMillis, () -> false);
  }

  private Result now(long revision) throws Exception {
    return prove(revision, 0).get(30, TimeUnit.SECONDS);
  }

  private static List<String> names(Result result) {
    return result.unconfirmed().stream()
        .map(each -> String.valueOf(each.identity().client()))
        .sorted()
        .toList();
  }

  @Test
  void itIsProvenOnceAllHaveConfirmedOnAllNodes() throws Exception {
    Subscription a = poll(first, named("a"), since);
    Subscription b = poll(second, named("b"), since);
    long drained = change();
    assertEquals(List.of("a", "b"), names(now(drained)));
    CompletableFuture<Result> proof = prove(drained, LONG);
    for (Subscription each : List.of(a, b)) {
      each.told(drained);
      each.leave();
    }
    assertEquals(List.of("a", "b"), names(now(drained)), "a sent revision is not yet confirmed");
    poll(first, named("a"), drained);
    assertFalse(proof.isDone());
    poll(second, named("b"), drained);
    assertTrue(proof.get(30, TimeUnit.SECONDS).isProven());
  }

  @Test
  void whoHangsIsNamedAndWhoIsGoneIsForgotten() throws Exception {
    poll(first, named("a"), since);
    Subscription hangs = poll(second, named("hangs"), since);
    long drained = change();
    poll(first, named("a"), drained);
    Result result;
    do {
      result = prove(drained, 20).get(30, TimeUnit.SECONDS);
    } while (!result.silentNodes().isEmpty()); // Retries if a response missed the short timeout.
    assertFalse(result.isProven());
    assertEquals(List.of("hangs"), names(result));
    SubscriberStatus standing = result.unconfirmed().get(0);
    assertEquals("n2", standing.node());
    assertEquals(since, standing.confirmed());
    assertEquals(1, result.unconfirmedTotal());

    hangs.leave(); // The client was killed, and its connection closed.
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS - 1);
    all.forEach(Subscribers::tick);
    assertEquals(List.of("hangs"), names(now(drained)), "the client may reconnect");
    clock.incrementAndGet();
    all.forEach(Subscribers::tick);
    assertTrue(now(drained).isProven());
  }

  @Test
  void whoMovesToAnotherNodeIsTheSame() throws Exception {
    poll(first, named("a"), since, since);
    long drained = change();
    CompletableFuture<Result> proof = prove(drained, LONG);
    clock.incrementAndGet();
    poll(second, named("a"), since, drained);
    assertFalse(proof.isDone());
    poll(second, named("a"), drained);
    assertTrue(proof.get(30, TimeUnit.SECONDS).isProven());
    assertEquals(
        1, cluster.subscribers(SERVICE, 10).get().entries().size(), "the client is listed once");
    assertEquals(1, cluster.subscribers(SERVICE, 10).get().total());
  }

  @Test
  void whoReadsAnewElsewhereHasNotConfirmed() throws Exception {
    poll(first, named("a"), null, since);
    long drained = change();
    clock.incrementAndGet();
    poll(second, named("a"), null, drained); // The response may not have arrived.
    assertEquals(List.of("a"), names(now(drained)));
  }

  @Test
  void whoSaysNotWhatItHasConfirmsNothingByAskingAgain() throws Exception {
    poll(first, named("a"), null, since);
    long drained = change();
    for (int i = 0; i < 3; i++) {
      poll(first, named("a"), null, drained); // Each poll may be a retry after a lost response.
      assertEquals(-1, now(drained).unconfirmed().get(0).confirmed());
    }
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "a", drained).get());
    assertTrue(now(drained).isProven());
  }

  @Test
  void whoBeginsAfterwardsIsNotWaitedFor() throws Exception {
    long drained = change();
    poll(first, named("new"), null, drained);
    assertTrue(now(drained).isProven());
    Subscription reading = poll(first, named("reading"), null);
    assertEquals(
        List.of("reading"), names(now(drained)), "the response may come from an old state");
    reading.leave();
    assertTrue(now(drained).isProven(), "the client was sent nothing");
  }

  @Test
  void eachViewOfAClientCounts() throws Exception {
    first.follow(SERVICE, named("a"), Kind.POLL, "health=passing", since);
    first.follow(SERVICE, named("a"), Kind.POLL, "", since);
    long drained = change();
    first.follow(SERVICE, named("a"), Kind.POLL, "", drained);
    assertEquals("health=passing", now(drained).unconfirmed().get(0).query());
  }

  @Test
  void longViewsThatBeginAlikeAreNotOne() throws Exception {
    String begin = "client=" + "c".repeat(SubscriberLimits.TEXT_LENGTH_MAX) + "&where=zone%3D";
    first.follow(SERVICE, named("a"), Kind.POLL, begin + "a", since);
    first.follow(SERVICE, named("a"), Kind.POLL, begin + "b", since);
    long drained = change();
    first.follow(SERVICE, named("a"), Kind.POLL, begin + "b", drained);
    assertEquals(1, now(drained).unconfirmedTotal());
    String query = now(drained).unconfirmed().get(0).query();
    assertEquals(SubscriberLimits.TEXT_LENGTH_MAX, query.length());
    first.follow(SERVICE, named("a"), Kind.POLL, begin + "a", drained);
    assertTrue(now(drained).isProven());
  }

  @Test
  void longAgentsThatBeginAlikeAreNotOne() throws Exception {
    String begin = "x".repeat(SubscriberLimits.TEXT_LENGTH_MAX);
    ClientIdentity one = new ClientIdentity(null, "10.0.0.9", begin + "1");
    ClientIdentity other = new ClientIdentity(null, "10.0.0.9", begin + "2");
    assertEquals(
        one, new ClientIdentity(null, one.address(), one.agent()), "shortening is idempotent");
    poll(first, one, since, since);
    long drained = change();
    poll(first, other, drained, drained);
    assertEquals(
        List.of(one), now(drained).unconfirmed().stream().map(SubscriberStatus::identity).toList());
  }

  @Test
  void clientsWithoutANameAreCounted() throws Exception {
    List<Subscription> three = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      three.add(poll(first, nobody(), since));
    }
    assertEquals(3, first.subscriberCount());
    long drained = change();
    for (Subscription each : three) {
      each.told(drained);
      each.leave();
    }
    assertEquals(3, now(drained).unconfirmedTotal());
    for (int i = 0; i < 5; i++) {
      poll(first, nobody(), drained, drained); // The same client polls repeatedly.
      assertEquals(2, now(drained).unconfirmedTotal());
    }
    poll(first, nobody(), drained); // This poll stays open, so the next one is from another client.
    poll(first, nobody(), since); // A retry after a lost response.
    assertEquals(2, now(drained).unconfirmedTotal());
    poll(first, nobody(), drained);
    assertEquals(1, now(drained).unconfirmedTotal());
    assertEquals(3, first.subscriberCount());
  }

  @Test
  void aNodeThatDoesNotAnswerProvesNothing() throws Exception {
    secondPeers.hang(true);
    Result result = now(change());
    assertFalse(result.isProven());
    assertEquals(Set.of("n2"), result.silentNodes());
    assertEquals(List.of(), result.unconfirmed());
    secondPeers.hang(false);
    assertTrue(now(since).isProven());
  }

  @Test
  void aNodeThatHasJustBegunDoesNotKnowWhomItToldBefore() throws Exception {
    long drained = change();
    all.remove(second);
    second.close();
    second = node("n2", secondPeers); // Restarts the node.
    Result result = now(drained);
    assertEquals(Set.of("n2"), result.silentNodes());
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertTrue(now(drained).isProven());
  }

  @Test
  void whatItWasToldOfOnlySinceItBeganItKnows() throws Exception {
    since = change();
    long drained = change();
    assertTrue(now(drained).isProven());
  }

  @Test
  void aStreamConfirmsOnItsOwnAccount() throws Exception {
    Subscription stream = second.follow(SERVICE, named("s"), Kind.STREAM, "", null);
    stream.told(since);
    Subscription anonymous = second.follow(SERVICE, nobody(), Kind.STREAM, "", null);
    anonymous.told(since);
    long drained = change();
    stream.told(drained);
    anonymous.told(drained);
    assertEquals(List.of("null", "s"), names(now(drained)));
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "s", drained).get());
    assertEquals(Confirmation.UNKNOWN_CLIENT, cluster.confirm(SERVICE, "unknown", drained).get());
    assertEquals(List.of("null"), names(now(drained)), "an anonymous stream cannot confirm");
    anonymous.leave();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    all.forEach(Subscribers::tick);
    assertTrue(now(drained).isProven());
  }

  @Test
  void aRevisionThatIsNotThereYetIsNotConfirmed() throws Exception {
    first.follow(SERVICE, named("here"), Kind.STREAM, "", null).told(since);
    second.follow(SERVICE, named("there"), Kind.STREAM, "", null).told(since);
    assertEquals(
        Confirmation.FUTURE_REVISION, cluster.confirm(SERVICE, "here", Long.MAX_VALUE).get());
    // The receiving node must also reject the revision, in case the sender did not check it.
    peers
        .ask(
            "n2",
            Peers.Topic.SUBSCRIBERS,
            SubscriptionCodec.confirm(SERVICE, "there", since + 1).bytes().get(),
            Duration.ofSeconds(30))
        .get();
    long drained = change();
    assertEquals(List.of("here", "there"), names(now(drained)));
    assertEquals(Confirmation.FUTURE_REVISION, cluster.confirm(SERVICE, "here", drained + 1).get());
  }

  @Test
  void aNodeThatLagsBehindBelievesInWhatIsThereElsewhere() throws Exception {
    first.follow(SERVICE, named("s"), Kind.STREAM, "", null).told(since);
    store.holdBack();
    store.submitElsewhere(
        new Command.Transact(
            List.of(), List.of(new Change.Put(Path.of("/y"), Bytes.EMPTY, TreePMap.empty()))));
    CompletableFuture<Confirmation> confirmed = cluster.confirm(SERVICE, "s", since + 1);
    assertFalse(confirmed.isDone(), "the node waits for a linearizable read");
    store.catchUp();
    assertEquals(Confirmation.CONFIRMED, confirmed.get(30, TimeUnit.SECONDS));
    assertTrue(now(since + 1).isProven());
  }

  @Test
  void whetherSomebodyIsKnownIsNotDeniedWhileANodeIsSilent() throws Exception {
    first.follow(SERVICE, named("here"), Kind.STREAM, "", null).told(since);
    second.follow(SERVICE, named("there"), Kind.STREAM, "", null).told(since);
    long drained = change();
    secondPeers.hang(true);
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "here", drained).get());
    assertEquals(Confirmation.INCONCLUSIVE, cluster.confirm(SERVICE, "there", drained).get());
    secondPeers.hang(false);
    assertEquals(List.of("there"), names(now(drained)));
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "there", drained).get());
    assertTrue(now(drained).isProven());
  }

  @Test
  void aClientConfirmsAllItsViewsAndNoOthers() throws Exception {
    first.follow(SERVICE, named("s"), Kind.STREAM, "", null).told(since);
    first.follow(SERVICE, named("s"), Kind.STREAM, "health=passing", null).told(since);
    first.follow(SERVICE, named("other"), Kind.STREAM, "", null).told(since);
    long drained = change();
    assertEquals(Confirmation.CONFIRMED, cluster.confirm(SERVICE, "s", drained).get());
    assertEquals(List.of("other"), names(now(drained)));
  }

  @Test
  void whoeverThereIsNoRoomForMakesAProofImpossible() throws Exception {
    List<Subscription> subscriptions = new ArrayList<>();
    for (int i = 0; i <= SubscriberLimits.PER_SERVICE_MAX; i++) {
      subscriptions.add(poll(first, named("c" + i), since + 1));
    }
    long drained = change();
    Result result = now(drained);
    assertFalse(result.isProven());
    assertEquals(0, result.unconfirmedTotal());
    assertEquals(1, result.notKept());
    assertTrue(
        cluster
            .prove(new Claim(Path.of("/services/shop/other"), since, drained), 0, () -> false)
            .get()
            .isProven(),
        "another service is below its limit");
    subscriptions.get(subscriptions.size() - 1).leave();
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    assertTrue(now(drained).isProven());
  }

  @Test
  void aNodeThatLagsBehindCatchesUpFirst() throws Exception {
    store.holdBack();
    var written =
        store.submit(
            new Command.Transact(
                List.of(), List.of(new Change.Put(Path.of("/y"), Bytes.EMPTY, TreePMap.empty()))));
    CompletableFuture<Result> proof = prove(since + 1, LONG);
    poll(first, named("late"), null, since); // The lagging node sends its old revision.
    store.catchUp();
    assertEquals(since + 1, ((Reply.Done) written.get()).revision());
    assertEquals(List.of("late"), names(now(since + 1)));
    assertFalse(proof.isDone());
    poll(first, named("late"), since + 1);
    assertTrue(proof.get(30, TimeUnit.SECONDS).isProven());
  }

  @Test
  void nothingIsLeftOfThoseWhoAreForgotten() {
    poll(first, named("a"), since, since);
    poll(first, nobody(), since, since);
    poll(first, nobody(), null, since);
    assertEquals(3, first.subscriberCount());
    clock.addAndGet(SubscriberLimits.RETENTION_MILLIS);
    first.tick();
    assertEquals(0, first.subscriberCount());
  }
}
