package dev.muster.config.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.check.ChangeImpact;
import dev.muster.config.check.Regressions;
import dev.muster.config.check.ShownValues;
import dev.muster.config.check.ShownValues.Effect;
import dev.muster.config.check.ValueChange;
import dev.muster.config.effective.Preview.Edit;
import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the index and the analysis with a full recomputation, after random edits. */
@Tag("extended")
class ApplicationIndexSeedsTest {
  private static final String NS = "shop";
  private static final int STEPS = 40;

  private static final List<String> APPS = List.of("till", "till-gateway", "cart", "db");
  private static final List<String> PROFILES = List.of("prod", "eu", "gateway");
  private static final List<String> ITEMS =
      List.of(
          "application.yml",
          "application-eu.yml",
          "till.yml",
          "till.json",
          "till-prod.yml",
          "till-gateway.yml",
          "till-gateway-eu.yml",
          "till+a.yml",
          "cart.yaml",
          "cart/application.yml",
          "cart/application-eu.yml",
          "db.yaml",
          "shared/db.yml",
          "shared/db-prod.yml",
          "shared/all.yml");
  private static final List<String> LINES =
      List.of(
          "a: #",
          "b: x${a}",
          "a: ${b}",
          "c: ${d.e:none}",
          "d: {e: #, f: [#, 2]}",
          "d: {f: [{g: #}]}",
          "d.f[1]: #",
          "d: #",
          "d: {}",
          "d.e: null",
          "'%eu.a': #",
          "spring.application.name: x",
          "spring.profiles.include: eu",
          "spring.profiles.include: ${p:none}",
          "p: prod",
          "p: eu",
          "spring.config.import: shared/db.yml",
          "spring.config.import: [shared/all.yml]",
          "spring.config.import: db.yml",
          "muster.include: db.yaml",
          "muster.include: 'shared/db.yml?'",
          "---\nspring.config.activate.on-profile: prod\nh: #");

  private Random random;
  private ShopNamespace shop;
  private int differences;
  private int regressions;

  @Test
  @Tag("gate")
  void agreesWithFullRecomputationForTheFirstSeed() {
    runSeeds(1);
  }

  @Test
  void agreesWithFullRecomputation() {
    runSeeds(15);
  }

  @Test
  @Tag("release")
  void agreesWithFullRecomputationForManySeeds() {
    runSeeds(Integer.getInteger("muster.differential.seeds", 60));
  }

  private void runSeeds(int seeds) {
    for (int seed = 0; seed < seeds; seed++) {
      random = new Random(new SplittableRandom(seed).nextLong());
      try (ShopNamespace namespace = new ShopNamespace()) {
        shop = namespace.withAppNamedLayers(random.nextInt(4) > 0);
        for (int step = 0; step < STEPS; step++) {
          step();
        }
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("Seed " + seed + ": " + e, e);
      }
    }
    assertTrue(differences > seeds && regressions > seeds / 2, differences + " " + regressions);
  }

  private void step() {
    String app = pick(APPS);
    switch (random.nextInt(24)) {
      case 0 -> shop.register(app, "i1", Map.of());
      case 1 -> shop.deregister(app, "i1");
      case 2 -> shop.observe(app, new ObservedRead.Item(pick(ITEMS)));
      case 3 -> shop.observe(app, new ObservedRead.Effective(randomClient(app)));
      case 4 -> shop.forgetReads(app);
      case 5 -> shop.withAppNamedLayers(random.nextBoolean());
      default -> editItems();
    }
    // Some indexes are derived across several writes.
    if (random.nextBoolean()) {
      State state = shop.state();
      ApplicationIndex full = ApplicationIndex.build(state, NS);
      assertEquals(full.entries().toList(), ApplicationIndex.of(state, NS).entries().toList());
      full.entries().forEach(entry -> assertListsEveryLayer(state, entry));
    }
  }

  private ClientSpec randomClient(String app) {
    ClientSpec client = ShopNamespace.client(app, pick(PROFILES), pick(PROFILES));
    return random.nextBoolean()
        ? client.throughConfigServer()
        : new ClientSpec(
            NS,
            app,
            client.profiles(),
            client.labels(),
            random.nextBoolean() ? List.of("db.yaml") : List.of(),
            ClientSpec.EXTENSIONS);
  }

  private void editItems() {
    State before = shop.state();
    Map<String, Edit> edits = new TreeMap<>();
    for (int count = random.nextInt(1, 3); count > 0; count--) {
      String item = pick(ITEMS);
      if (edits.containsKey(item)) {
        continue;
      }
      if (Configs.find(before, NS, item) != null && random.nextInt(3) == 0) {
        shop.delete(item);
        edits.put(item, new Edit(item, null));
      } else {
        Map<String, String> labels = item.contains("+") ? Map.of("for.zone", "a") : Map.of();
        shop.put(item, content(item), labels);
        Content content = Content.of(Configs.find(shop.state(), NS, item));
        edits.put(item, new Edit(item, content, new ItemMetadata("", "", new TreeMap<>(labels))));
      }
    }
    assertAnalysisIsRight(before, shop.state(), edits);
  }

  private String content(String item) {
    if (item.endsWith(".json")) {
      return pick(List.of("[1]", "{\"a\": \"json\"}"));
    }
    Node old = Configs.find(shop.state(), NS, item);
    if (old != null && random.nextBoolean()) {
      return old.data().utf8().replace("1", "2").replace("0", "1").replace("p: eu", "p: prod");
    }
    Map<String, String> linesByKey = new LinkedHashMap<>();
    for (int count = random.nextInt(4); count > 0; count--) {
      String line = pick(LINES).replace("#", Integer.toString(random.nextInt(3)));
      linesByKey.put(line.substring(0, line.indexOf(':')), line);
    }
    return random.nextInt(25) == 0 ? "a: [" : String.join("\n", linesByKey.values());
  }

  private void assertListsEveryLayer(State state, IndexedApplication entry) {
    for (ClientSpec client : clients(entry)) {
      if (values(state, client) != null) {
        for (Layer layer : shop.configs.layers(state, client).layers()) {
          assertTrue(entry.reads(layer.item()), () -> client + " reads " + layer.item());
        }
      }
    }
  }

  /** Computes every configuration before and after the edits, whether affected or not. */
  private void assertAnalysisIsRight(State before, State after, Map<String, Edit> edits) {
    List<Edit> all = List.copyOf(edits.values());
    var secrets = new Secrets(MasterKeys.NONE);
    var impact = new ChangeImpact(before, NS, all, secrets, ChangeImpact.Terms.PLAIN);
    ShownValues shown = impact.values(item -> false);
    Set<String> candidates = new HashSet<>();
    impact
        .applications()
        .all()
        .forEach(candidate -> candidates.add(candidate.application().name()));
    for (IndexedApplication entry : ApplicationIndex.build(before, NS).entries().toList()) {
      for (ClientSpec client : clients(entry)) {
        Map<String, String> old = values(before, client);
        Map<String, String> now = values(after, client);
        if (!Objects.equals(old, now)) {
          differences++;
          assertTrue(candidates.contains(entry.name()), () -> client + " " + edits.keySet());
          Effect effect = shown.effectOn(client);
          assertEquals(now == null, effect.problem() != null, () -> client + " " + effect);
          if (now != null) {
            assertEquals(diff(old == null ? Map.of() : old, now), effect.keys(), client::toString);
          } else if (keepsRules(after, entry) && keepsAnItem(after, entry)) {
            regressions++;
            assertFalse(
                Regressions.of(before, NS, all).found().isEmpty(),
                () -> client + " " + edits.keySet());
          }
        }
      }
    }
    assertTrue(impact.applications().isComplete() && shown.isComplete());
    // A waiting poll relies on the footprint of its own search, for any application and profile.
    ClientSpec client = randomClient(pick(APPS));
    Footprint footprint = footprint(before, client);
    if (footprint != null && !footprint.overlaps(Footprint.ofItems(edits.keySet()))) {
      assertEquals(values(before, client), values(after, client), client::toString);
    }
  }

  /** An application without an item of its own may be retired, and is not protected. */
  private static boolean keepsAnItem(State after, IndexedApplication entry) {
    return !entry.application().files().isEmpty()
        && entry.application().items().stream()
            .anyMatch(item -> Configs.find(after, NS, item) != null);
  }

  /** An edit can reveal that an application which nobody has run uses Spring. */
  private static boolean keepsRules(State after, IndexedApplication entry) {
    IndexedApplication later = ApplicationIndex.build(after, NS).entry(entry.name());
    return later == null || entry.union(later).requests().equals(entry.requests());
  }

  private static List<ClientSpec> clients(IndexedApplication entry) {
    return entry.clients().stream()
        .flatMap(client -> IndexedApplication.labelled(client, entry.labelSets()).stream())
        .toList();
  }

  /** Returns null if the configuration fails. */
  private Map<String, String> values(State state, ClientSpec client) {
    try {
      Map<String, String> values = new TreeMap<>();
      EffectiveConfig.of(shop.configs.layers(state, client), true)
          .values()
          .forEach((key, property) -> values.put(key, property.value()));
      return values;
    } catch (EffectiveException broken) {
      return null;
    }
  }

  private Footprint footprint(State state, ClientSpec client) {
    Set<String> stems = new HashSet<>();
    var viewer =
        new Viewer() {
          @Override
          public boolean mayReveal(String item) {
            return true;
          }

          @Override
          public void checkRead(String item) {
            stems.add(item);
          }

          @Override
          public void lookedFor(String stem) {
            stems.add(stem);
          }
        };
    try {
      shop.configs.layers(state, client, viewer);
      return Footprint.ofSearch(stems);
    } catch (EffectiveException broken) {
      return null;
    }
  }

  private static List<ValueChange> diff(Map<String, String> old, Map<String, String> now) {
    return Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .sorted()
        .filter(key -> !Objects.equals(old.get(key), now.get(key)))
        .map(key -> new ValueChange(key, old.get(key), now.get(key)))
        .toList();
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
