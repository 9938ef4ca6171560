package dev.muster.config.check;

import static dev.muster.config.check.CheckFixture.NONE;
import static dev.muster.config.check.CheckFixture.content;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.muster.config.WriteResult;
import dev.muster.config.change.ChangeSet;
import dev.muster.config.change.ItemChange;
import dev.muster.config.change.ItemEdits;
import dev.muster.config.change.ItemVersion;
import dev.muster.config.change.request.ChangePipeline;
import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.Proposal;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.format.edit.DocumentChoice;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Makes random changes through each way in, and compares each verdict with what the applications
 * then get from the code that serves them.
 */
class RandomChangesTest {
  private static final long SEED = Long.getLong("muster.seed", 1);
  private static final int HISTORIES = 60;

  /** How many of the histories run in the first tier. */
  private static final int FIRST_HISTORIES = 10;

  private static final int CHANGES = 100;

  private static final List<String> ITEMS =
      List.of(
          "application.yaml",
          "cart.yaml",
          "cart-prod.yaml",
          "pay.yaml",
          "pay+eu.yaml",
          "db.yaml",
          "shared/mq.yaml");
  private static final List<ClientSpec> CLIENTS =
      List.of(
          ClientSpec.of("n", "cart", List.of()),
          ClientSpec.of("n", "cart", List.of("prod")),
          ClientSpec.of("n", "cart", List.of("prod")).throughConfigServer(),
          ClientSpec.of("n", "pay", List.of()).withLabels(new TreeMap<>(Map.of("zone", "eu"))),
          ClientSpec.of("n", "pay", List.of()).throughConfigServer());

  /** Each way in which an application could read the items, whether or not it runs. */
  private static final Set<ClientSpec> POSSIBLE =
      Stream.of("cart", "pay", "db", "application")
          .map(app -> ClientSpec.of("n", app, List.of()))
          .flatMap(at -> Stream.of(at, at.withProfiles(List.of("prod"))))
          .flatMap(at -> Stream.of(at, at.throughConfigServer()))
          .flatMap(at ->
              Stream.of("eu", "us", "none")
                  .map(zone -> at.withLabels(new TreeMap<>(Map.of("zone", zone)))))
          .collect(Collectors.toSet());

  /**
   * How many changes each verdict has had, and how many of the passed ones have broken a process.
   */
  private static final class Tally {
    int passed;
    int refused;
    int missed;
  }

  @Test
  void aChangeIsRefusedIfItBreaksAProcessAndNeverInVain() {
    assertRefusedExactlyIfBreaking(FIRST_HISTORIES, FIRST_HISTORIES);
  }

  @Test
  @Tag("extended")
  void aChangeIsRefusedIfItBreaksAProcessAndNeverInVainInAllHistories() {
    assertRefusedExactlyIfBreaking(HISTORIES, 200);
  }

  @Test
  void controlWithoutTheCheckBreaksProcesses() {
    assertBreaksWithoutTheCheck(FIRST_HISTORIES, FIRST_HISTORIES);
  }

  @Test
  @Tag("extended")
  void controlWithoutTheCheckBreaksProcessesInAllHistories() {
    assertBreaksWithoutTheCheck(HISTORIES, 200);
  }

  private static void assertRefusedExactlyIfBreaking(int histories, int refusedAbove) {
    Tally tally =
        run(histories, Set.of(), (seed, broken) -> fail("Seed " + seed + " has broken " + broken));
    assertTrue(tally.refused > refusedAbove, "refused: " + tally.refused);
    assertTrue(tally.passed > histories * CHANGES / 3, "passed: " + tally.passed);
  }

  private static void assertBreaksWithoutTheCheck(int histories, int missedAbove) {
    Tally tally = run(histories, Set.of(Harm.BREAK), (seed, broken) -> {});
    assertTrue(tally.missed > missedAbove, "missed: " + tally.missed);
  }

  private static Tally run(
      int histories, Set<Harm> allowed, BiConsumer<Long, Set<ClientSpec>> onMiss) {
    var tally = new Tally();
    for (long seed = SEED * HISTORIES; seed < SEED * HISTORIES + histories; seed++) {
      try (var fixture = new CheckFixture()) {
        var history = new History(fixture, seed, tally, onMiss);
        for (int i = 0; i < CHANGES; i++) {
          history.step(Publication.ANONYMOUS.allowing(allowed).allowing(Set.of(Harm.DROP)));
        }
      }
    }
    return tally;
  }

  private static final class History {
    private final CheckFixture fixture;
    private final long seed;
    private final Tally tally;
    private final BiConsumer<Long, Set<ClientSpec>> onMiss;
    private final Random random;
    private final Set<ClientSpec> running = new HashSet<>();

    History(
        CheckFixture fixture, long seed, Tally tally, BiConsumer<Long, Set<ClientSpec>> onMiss) {
      this.fixture = fixture;
      this.seed = seed;
      this.tally = tally;
      this.onMiss = onMiss;
      this.random = new Random(seed);
    }

    void step(Publication publication) {
      if (random.nextInt(3) == 0) {
        ClientSpec started = pick(CLIENTS);
        running.add(started);
        fixture.run(started);
      }
      Function<Publication, CompletableFuture<?>> change = randomChange();
      State before = fixture.store.local();
      ErrorCode error = errorOf(change, publication);
      if (error == null) {
        tally.passed++;
        Set<ClientSpec> broken = brokenSince(before, running);
        if (!broken.isEmpty()) {
          tally.missed++;
          onMiss.accept(seed, broken);
        }
      } else if (error == ErrorCode.HARMFUL_CHANGE) {
        tally.refused++;
        assertSame(before.tree().root(), fixture.store.local().tree().root(), "seed " + seed);
        if (random.nextInt(3) == 0) {
          assertNull(errorOf(change, publication.allowing(Set.of(Harm.BREAK))), "seed " + seed);
          assertNotEquals(
              Set.of(), brokenSince(before, POSSIBLE), "Seed " + seed + " was refused in vain");
        }
      }
    }

    private static ErrorCode errorOf(
        Function<Publication, CompletableFuture<?>> change, Publication publication) {
      try {
        return change.apply(publication).join() instanceof WriteResult.Rejected rejected
            ? rejected.code()
            : null;
      } catch (MusterException error) {
        return error.code();
      }
    }

    private Function<Publication, CompletableFuture<?>> randomChange() {
      String item = pick(ITEMS);
      boolean isSecret = item.equals("cart-prod.yaml");
      Content text = content(item, randomText(isSecret));
      var metadata =
          new MetadataChange(
              null,
              null,
              item.contains("+")
                  ? new TreeMap<>(Map.of("for.zone", pick(List.of("eu", "us"))))
                  : null,
              isSecret);
      String key = isSecret ? "port" : "which";
      String value = pick(List.of("a", "b", "c"));
      long release = 1L + random.nextInt(4);
      List<ItemChange> several =
          List.of(
              new ItemChange(item, ItemEdits.put(text, metadata, ItemVersion.Validation.STRICT)),
              new ItemChange(
                  pick(ITEMS.stream().filter(other -> !other.equals(item)).toList()),
                  ItemEdits.DELETE));
      return switch (random.nextInt(10)) {
        case 0, 6 -> by -> fixture.items.delete("n", item, by, NONE);
        case 1, 2 ->
            by ->
                fixture
                    .items
                    .withRevealPermission()
                    .setProperty("n", item, key, value, DocumentChoice.ANY, by, NONE);
        case 3 -> by -> fixture.items.rollback("n", item, release, by, NONE);
        case 4 -> by -> submit(new ChangeSet("n", several, by));
        case 5 -> by -> request(new Proposal(item, text, metadata, null, null), by);
        default -> by -> fixture.items.put("n", item, text, metadata, by, NONE);
      };
    }

    private CompletableFuture<?> submit(ChangeSet changeSet) {
      var route = new ChangePipeline.Route(ChangePipeline.ReviewMode.NEVER, null, "ann", 0);
      return new ChangePipeline(fixture.requests)
          .prepare(fixture.store.local(), changeSet, route)
          .run();
    }

    private CompletableFuture<WriteResult> request(Proposal proposal, Publication by) {
      WriteResult opened = fixture.requests.create("n", List.of(proposal), "ann", by).join();
      return opened instanceof WriteResult.RequestUpdated request
          ? fixture.requests.publish(
              "n", request.number(), new ChangeRequests.Actor("ann", any -> {}), null)
          : CompletableFuture.completedFuture(opened);
    }

    /** A secret's own values select nothing, because the check does not see them. */
    private String randomText(boolean isSecret) {
      StringBuilder text = new StringBuilder("port: 1\n");
      for (String key : List.of("a", "b", "c")) {
        switch (random.nextInt(7)) {
          case 0, 1 -> text.append("%s: x%d\n".formatted(key, random.nextInt(9)));
          case 2 -> text.append("%s: ${%s}\n".formatted(key, pick(List.of("a", "b", "c"))));
          case 3 ->
              text.append(isSecret || random.nextBoolean() ? "" : key + ": ${${which:port}}\n");
          default -> {}
        }
      }
      return text.append(
              switch (random.nextInt(12)) {
                case 0, 1 ->
                    "muster.include: " + pick(List.of("db.yaml", "shared/mq.yaml", "db.yaml?"));
                case 2 -> "spring.config.import: " + pick(List.of("db.yaml", "shared/mq.yaml"));
                case 3 -> "spring.profiles.active: prod";
                case 4, 5 -> isSecret ? "" : "which: " + pick(List.of("a", "b", "port"));
                default -> "";
              })
          .toString();
    }

    private Set<ClientSpec> brokenSince(State before, Set<ClientSpec> clients) {
      return clients.stream()
          .filter(client -> !loads(fixture.store.local(), client) && loads(before, client))
          .collect(Collectors.toSet());
    }

    private boolean loads(State state, ClientSpec client) {
      try {
        EffectiveConfig.of(
            new EffectiveConfigs(fixture.secrets).layers(state, client, secret -> true), true);
        return true;
      } catch (EffectiveException broken) {
        return false;
      }
    }

    private <T> T pick(List<T> options) {
      return options.get(random.nextInt(options.size()));
    }
  }
}
