package dev.muster.service.config.effective;

import static dev.muster.service.config.effective.WatchFixture.NONE;
import static dev.muster.service.config.effective.WatchFixture.NS;
import static dev.muster.service.config.effective.WatchFixture.plan;
import static dev.muster.service.config.effective.WatchFixture.yaml;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.permission.Verb;
import dev.muster.config.WriteResult;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.item.Configs;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.ChangeRollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.error.ErrorCode;
import dev.muster.service.config.ItemWatches;
import dev.muster.service.config.effective.WatchFixture.Client;
import dev.muster.service.config.effective.WatchFixture.Served;
import dev.muster.service.watch.View;
import dev.muster.store.replicated.LocalStore;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a watch misses no change of its own files, and pays for no other. */
class EffectiveWatchesTest {
  private static final List<String> APPLICATIONS = List.of("cart", "cart-worker", "till");
  private static final List<String> INCLUDED = List.of("lib/db.yml", "lib/deep/pool.yml");
  private static final List<String> FILES =
      List.of(
          "application.yml",
          "application-prod.yml",
          "application-extra.yml",
          "cart.yml",
          "cart-prod.yml",
          "cart+a.yml",
          "cart/application.yml",
          "cart/notes.yml",
          "cart-worker.yml",
          "till.yml",
          "till/till-extra.yml",
          "lib/db.yml",
          "lib/db-prod.yml",
          "lib/deep/pool.yml");

  private final WatchFixture world = new WatchFixture();
  private boolean expiresAtOnce;

  @AfterEach
  void close() {
    world.close();
  }

  private static LongStream seeds() {
    return LongStream.iterate(Long.getLong("muster.seed", 1), seed -> seed + 1)
        .limit(Long.getLong("muster.watch.seeds", 12));
  }

  static LongStream firstSeeds() {
    return seeds().limit(2);
  }

  static LongStream otherSeeds() {
    return seeds().skip(2);
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void everyWatchEqualsAFullEvaluation(long seed) {
    runHistory(seed, world::startNode);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("otherSeeds")
  @Tag("extended")
  void everyWatchEqualsAFullEvaluationForTheOtherSeeds(long seed) {
    runHistory(seed, world::startNode);
  }

  /** In this history, a client's own search for a secret is newer than the shared one. */
  @Test
  void aClientWithASecretIsNotSentTheSameConfigurationForever() {
    expiresAtOnce = true;
    runHistory(75, world::startNode);
  }

  @Test
  void aChangeTakesNothingFromAClientWhoseOtherCanaryHasDroppedTheFile() {
    world.put("lib/db.yml", "pool: 1", false);
    world.put("cart.yml", "muster.include: lib/db.yml", false);
    world.startCanary("cart.yml", "size: 1", plan(0, "c"));
    Client client = world.new Client("c", "cart", false, world.startNode());
    String before = client.outcome();

    startChange(List.of(deletion("lib/db.yml", plan(0, "c"))));

    client.catchUp();
    assertEquals(before, client.outcome());
    assertEquals(before, client.evaluateFully().text());
  }

  @Test
  void aCanaryLearnsThatTheDeletionOfAnImportedFileIsPublished() {
    world.put("lib/db.yml", "pool: 1", false);
    world.put("cart.yml", "spring.config.import: lib/db.yml", false);
    startChange(List.of(deletion("cart.yml", plan(0, "c"))));
    startChange(List.of(deletion("lib/db.yml", plan(0, "c"))));
    Client client = world.new Client("c", "cart", true, world.startNode());
    assertTrue(client.outcome().contains("lib/db.yml"), client::outcome);

    promote("lib/db.yml");

    client.poll();
    assertEquals(client.evaluateFully().text(), client.outcome());
    assertFalse(client.outcome().contains("lib/db.yml"), client::outcome);
  }

  @Test
  void controlANodeThatSeesNoEventsMissesAChange() {
    try (var silent = new LocalStore()) {
      assertThrows(
          AssertionError.class,
          () -> runHistory(1, () -> world.startNode(new ItemWatches(silent))));
    }
  }

  private void runHistory(long seed, Supplier<EffectiveQuery.Shared> newNode) {
    var random = new SplittableRandom(seed);
    var nodes = new ArrayList<>(List.of(newNode.get(), newNode.get()));
    List<Client> clients =
        IntStream.range(0, 18)
            .mapToObj(
                i -> world.new Client("c" + i, APPLICATIONS.get(i % 3), i % 2 == 0, nodes.get(0)))
            .toList();
    for (int step = 0; step < 150; step++) {
      write(random);
      if (random.nextInt(30) == 0) {
        nodes.set(random.nextInt(2), newNode.get());
      }
      for (Client client : clients) {
        if (expiresAtOnce || (step + clients.indexOf(client)) % 20 == 0) {
          world.expireSecrets();
        }
        Served expected = client.evaluateFully();
        switch (random.nextInt(12)) {
          case 0, 1, 2 -> {
            continue; // It is offline, or its node lags.
          }
          case 3 -> {
            client.node = pick(nodes, random);
            client.poll();
          }
          case 4 -> { // It comes from a node of release 0.7.0.
            client.held = expected.etag() == 0 ? client.held : expected;
            client.poll();
          }
          case 5 -> { // Its poll times out.
            client.held =
                client.error == null
                    ? new Served(client.held.text(), client.pendingEtag)
                    : client.held;
            client.poll();
          }
          case 6 -> {
            client.grant(
                random.nextInt(10) == 0 ? Verb.LOCK : Verb.READ,
                random.nextInt(5) == 0 ? Verb.LOCK : Verb.REVEAL);
            expected = client.evaluateFully();
            client.poll();
          }
          default -> client.catchUp();
        }
        assertEquals(expected.text(), client.outcome(), client.name + " in step " + step);
      }
    }
    assertTrue(clients.stream().allMatch(each -> each.deliveries > 1), "all have had changes");
  }

  /** Many of these writes are rejected, as the abort of a rollout that does not exist is. */
  private void write(SplittableRandom random) {
    String item = pick(FILES, random);
    List<ChangeRollout> running = ChangeRollout.list(world.store.local(), NS);
    String tried = running.isEmpty() ? item : pick(running, random).first().item();
    RolloutPlan plan = plan(random.nextInt(80));
    switch (random.nextInt(12)) {
      case 0, 1 -> world.items.delete(NS, item, Publication.ANONYMOUS, NONE).join();
      case 2 -> world.startCanary(item, text(item, random), plan);
      case 3 -> propose(plan, random);
      case 4 -> world.abort(tried);
      case 5 -> promote(tried);
      case 6 ->
          world
              .rollouts
              .updatePlan(NS, tried, old -> old.withAudience(plan.audience()), NONE)
              .join();
      case 7 -> world.items.purgeHistory(NS, item, NONE).join();
      default -> world.put(item, text(item, random), random.nextInt(8) == 0);
    }
  }

  /** Starts a canary that adds or changes one item, and deletes another. */
  private void propose(RolloutPlan plan, SplittableRandom random) {
    String written = pick(FILES, random);
    String deleted = pick(FILES, random);
    var proposals =
        new ArrayList<>(
            List.of(
                new Proposal(
                    written, yaml(text(written, random)), MetadataChange.NONE, null, plan)));
    if (!deleted.equals(written) && Configs.find(world.store.local(), NS, deleted) != null) {
      proposals.add(deletion(deleted, plan));
    }
    startChange(proposals);
  }

  private static Proposal deletion(String item, RolloutPlan plan) {
    return new Proposal(item, null, MetadataChange.NONE, null, plan);
  }

  private void promote(String item) {
    world.rollouts.promote(NS, item, Publication.ANONYMOUS, NONE, (state, all) -> true).join();
  }

  private void startChange(List<Proposal> proposals) {
    var requests = new ChangeRequests(world.store, world.secrets);
    if (requests.create(NS, proposals, "author", Publication.ANONYMOUS).join()
        instanceof WriteResult.RequestUpdated created) {
      requests
          .publish(NS, created.number(), new ChangeRequests.Actor("author", any -> {}), null)
          .join();
    }
  }

  private static String text(String item, SplittableRandom random) {
    String selector =
        switch (item.startsWith("lib/") ? -1 : random.nextInt(6)) {
          case 0, 1 -> "muster.include: '" + pick(INCLUDED, random) + "?'\n";
          case 2 -> "spring.config.import: lib/db.yml\n";
          case 3 -> item.equals("till.yml") ? "spring.profiles.include: extra\n" : "";
          default -> "";
        };
    return selector + "key" + FILES.indexOf(item) + ": " + random.nextInt();
  }

  private static <T> T pick(List<T> all, SplittableRandom random) {
    return all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void anotherApplicationsWorkWakesSearchesAndSendsNothing(boolean isSpring, boolean hasSecret) {
    EffectiveQuery.Shared first = world.startNode();
    EffectiveQuery.Shared second = world.startNode();
    world.put("application.yml", "password: a", hasSecret);
    world.put("cart.yml", "size: 1", false);
    List<Client> others =
        IntStream.range(0, 10)
            .mapToObj(i -> world.new Client("c" + i, "cart", isSpring, first))
            .toList();
    world.searches = 0;
    List<Supplier<WriteResult>> work =
        List.of(
            () -> world.put("cart-worker.yml", "size: 1", false),
            () -> world.put("cart-worker.yml", "size: 2", false),
            () -> world.startCanary("cart-worker.yml", "size: 3", plan(50)),
            () -> world.abort("cart-worker.yml"),
            () -> world.items.delete(NS, "cart-worker.yml", Publication.ANONYMOUS, NONE).join());
    for (var write : work) {
      world.evaluations = 0;
      assertFalse(write.get() instanceof WriteResult.Rejected);
      others.forEach(Client::catchUp);
      assertEquals(0, world.evaluations);
      others.forEach(Client::poll);
      assertEquals(others.get(0).evaluateFully().etag(), others.get(0).pendingEtag);
    }
    assertEquals(0, world.searches);

    for (Client client : others) {
      client.node = second;
      client.poll();
      assertEquals(1, client.deliveries);
      assertEquals(hasSecret, client.call.hasRevealedSecret(), "each caller is audited");
    }
    assertEquals(hasSecret ? 2 : 1, world.searches, "a secret moves the one search to a worker");
  }

  @Test
  void aChangeIsDecryptedOnceAndThenForgotten() {
    world.put("application.yml", "password: a", true);
    EffectiveQuery.Shared node = world.startNode();
    List<Client> clients =
        IntStream.range(0, 10)
            .mapToObj(i -> world.new Client("c" + i, "cart", true, node))
            .toList();
    world.put("application.yml", "password: hunter2", true);
    world.searches = 0;
    clients.forEach(Client::catchUp);
    assertEquals(2, world.searches, "a secret moves the one search to a worker");
    assertTrue(clients.stream().allMatch(each -> each.outcome().contains("hunter2")));

    View shared = clients.get(0).view;
    assertTrue(clients.stream().allMatch(each -> each.view == shared), "all have one view");
    assertNotNull(node.views().body(shared));

    world.expireSecrets();
    assertNull(node.views().body(shared));
    world.searches = 0;
    clients.forEach(Client::poll);
    assertEquals(0, world.searches, "a view without its body still confirms an ETag");
    assertTrue(world.new Client("late", "cart", true, node).outcome().contains("hunter2"));
    assertNull(node.views().body(shared));
  }

  @Test
  void aSharedSecretServesNoCallerWithoutTheRight() {
    world.put("application.yml", "password: hunter2", true);
    Client client = world.new Client("c", "cart", true, world.startNode());

    assertTrue(client.outcome().contains("hunter2"));
    assertNotNull(client.node.views().body(client.view));

    client.grant(Verb.READ);
    client.held = null;
    client.poll();
    assertEquals(ErrorCode.NOT_ALLOWED, client.error);
  }
}
