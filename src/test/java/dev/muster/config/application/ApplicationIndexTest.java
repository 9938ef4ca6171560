package dev.muster.config.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.Application.Loader;
import dev.muster.config.check.Regressions;
import dev.muster.config.effective.Preview.Edit;
import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class ApplicationIndexTest {
  private final ShopNamespace shop = new ShopNamespace().enableAppNamedLayers();

  @AfterEach
  void close() {
    shop.close();
  }

  private ApplicationIndex index() {
    return ApplicationIndex.of(shop.state(), "shop");
  }

  private List<String> names() {
    return index().applications().stream().map(Application::name).toList();
  }

  private static List<Edit> edit(String item, String yaml) {
    return List.of(new Edit(item, new Content("application/yaml", Bytes.utf8(yaml))));
  }

  private CandidateApplications analyze(String item, String yaml) {
    return CandidateApplications.of(shop.state(), "shop", edit(item, yaml));
  }

  private Regressions regressions(String item, String yaml) {
    return Regressions.of(shop.state(), "shop", edit(item, yaml));
  }

  @Test
  void anItemThatAClientNamesBelongsToItsApplication() {
    shop.put("cart.yaml", "a: 1").put("db.yaml", "b: 2");
    var client =
        new ClientSpec(
            "shop",
            "cart",
            List.of("prod"),
            new TreeMap<>(),
            List.of("db.yaml"),
            ClientSpec.EXTENSIONS);
    shop.observe("cart", new ObservedRead.Effective(client));

    assertEquals(
        List.of(
            new Application(
                "cart",
                List.of("prod"),
                List.of("cart.yaml"),
                List.of("cart.yaml", "db.yaml"),
                List.of("db-prod.yaml"),
                Loader.MUSTER)),
        index().applications());
    assertEquals(Map.of("db.yaml", Set.of("cart")), analyze("db.yaml", "b: 3").readers());
  }

  @Test
  void anOptionalIncludeIsAbsentUntilItIsPublished() {
    shop.put("cart.yaml", "muster.include: shared/tracing.yaml?");
    assertEquals(List.of("shared/tracing.yaml"), index().find("cart").absentFiles());

    shop.put("shared/tracing.yaml", "a: 1");
    assertEquals(List.of(), index().find("cart").absentFiles());
  }

  @Test
  void aClientThatSkipsAnApplicationsFilesDoesNotEndTheirChecks() {
    shop.put("till.yml", "a: 1").put("cart.yml", "a: 2");
    var client =
        new ClientSpec("shop", "till", List.of(), new TreeMap<>(), List.of("cart.yml"), List.of());
    shop.observe("till", new ObservedRead.Effective(client));

    assertEquals(1, regressions("till.yml", "a: [").found().size());
  }

  @Test
  void anAnalysisIsIncompleteOnceAnApplicationHasTooManyReads() {
    shop.put("till.yml", "a: 1").put("gate.yml", "a: 1");
    for (int i = 1; i < ObservedRead.PER_APPLICATION_MAX; i++) {
      shop.observe("till", new ObservedRead.Item("key" + i));
    }
    assertTrue(analyze("till.yml", "a: 2").isComplete());
    shop.observe("till", new ObservedRead.Item("last"));
    assertFalse(analyze("till.yml", "a: 2").hasKnownReaders());
    assertFalse(analyze("gate.yml", "a: 2").isComplete());
    assertTrue(analyze("gate.yml", "a: 2").hasKnownReaders(), "other teams can still commit");
  }

  @Test
  void aRegisteredServiceIsAnApplicationAndNoProfile() {
    shop.put("till.yml", "a: 1").put("till-gateway.yml", "a: 2");
    assertEquals(List.of("till"), names());

    shop.register("till-gateway", "g1", Map.of());

    assertEquals(List.of("till", "till-gateway"), names());
    assertEquals(List.of(), index().find("till").profiles());
    assertEquals(Set.of("till-gateway"), index().readers("till-gateway.yml"));
  }

  @Test
  void aWriteRescansOnlyItsReaders() {
    shop.put("application.yml", "a: 0").put("till.yml", "a: 1").put("cart.yml", "a: 2");
    IndexedApplication cart = index().entry("cart");

    CandidateApplications analysis = analyze("till-prod.yml", "a: 3");
    shop.put("till-prod.yml", "a: 3");

    assertEquals(Map.of("till-prod.yml", Set.of("till")), analysis.readers());
    assertEquals(List.of("prod"), index().find("till").profiles());
    assertSame(cart, index().entry("cart"));
  }

  @Test
  void aNewValueRescansOnlyIfItCanSelectALayer() {
    shop.put("application.yml", "env: eu")
        .put("cart.yml", "a: 1")
        .put("till.yml", "spring.config.import: lib/${env}.yml")
        .put("lib/eu.yml", "a: 1")
        .put("lib/us.yml", "a: 2");
    IndexedApplication cart = index().entry("cart");

    shop.put("application.yml", "env: us");

    assertSame(cart, index().entry("cart"));
    assertEquals(
        List.of("application.yml", "lib/us.yml", "till.yml"), index().find("till").files());
  }

  @Test
  void assigningOneFamilyAgreesWithAssigningAllFiles() {
    List<String> stems =
        List.of("a", "a-b", "a-b-c", "a-b-eu", "a-b-prod", "a-c", "a-eu", "a-prod", "ab", "b-c");
    var random = new Random(1);
    for (int step = 0; step < 300; step++) {
      String stem = stems.get(random.nextInt(stems.size()));
      String profile = stem.substring(stem.indexOf('-') + 1);
      switch (random.nextInt(10)) {
        case 0 -> shop.register(stem, "i1", Map.of());
        case 1, 2, 3 -> shop.deregister(stem, "i1");
        case 4 -> toggle(stem + "/application.yml");
        case 5 -> toggle("application-" + (profile.contains("-") ? "b-c" : "eu") + ".yml");
        default -> toggle(stem + ".yml");
      }
      assertEquals(
          ApplicationIndex.build(shop.state(), "shop").entries().toList(),
          index().entries().toList(),
          "step " + step);
    }
  }

  private void toggle(String item) {
    if (Configs.find(shop.state(), "shop", item) == null) {
      shop.put(item, "a: 1");
    } else {
      shop.delete(item);
    }
  }

  @Test
  void anOlderStateGetsItsOwnIndex() {
    shop.put("till.yml", "a: 1");
    State older = shop.state();
    shop.put("cart.yml", "a: 1");

    assertEquals(List.of("cart", "till"), names());
    assertNull(ApplicationIndex.of(older, "shop").find("cart"));
  }

  @Test
  void anAnalysisThatReachesItsLimitIsIncomplete() {
    // Each reference doubles the value, until it is as long as a configuration may be.
    String doubling =
        IntStream.range(1, 20)
            .mapToObj(i -> "k%d: ${k%d}${k%d}\n".formatted(i, i - 1, i - 1))
            .collect(Collectors.joining());
    shop.put("application.yml", "k0: a\n" + doubling);
    for (int i = 0; i < 400; i++) {
      shop.put("app" + i + ".yml", "a: 1");
    }

    Regressions analysis = regressions("application.yml", "k0: b\n" + doubling);

    assertEquals(List.of(), analysis.found());
    assertFalse(analysis.isComplete());
  }
}
