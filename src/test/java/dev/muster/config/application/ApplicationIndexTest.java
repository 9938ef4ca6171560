package dev.muster.config.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.Application.Loader;
import dev.muster.config.effective.Preview.Edit;
import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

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

  private ChangeAnalysis analyze(String item, String yaml) {
    var content = new Content("application/yaml", Bytes.utf8(yaml));
    return ChangeAnalysis.of(shop.state(), "shop", List.of(new Edit(item, content)));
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

    assertEquals(1, analyze("till.yml", "a: [").regressions().size());
  }

  @Test
  void anAnalysisIsIncompleteOnceAnApplicationHasTooManyReads() {
    shop.put("till.yml", "a: 1").put("gate.yml", "a: 1");
    for (int i = 1; i < ObservedRead.PER_APPLICATION_MAX; i++) {
      shop.observe("till", new ObservedRead.Item("key" + i));
    }
    assertTrue(analyze("till.yml", "a: 2").isComplete());
    shop.observe("till", new ObservedRead.Item("last"));
    assertFalse(analyze("till.yml", "a: 2").hasCheckedCandidates());
    assertFalse(analyze("gate.yml", "a: 2").isComplete());
    assertTrue(analyze("gate.yml", "a: 2").hasCheckedCandidates(), "other teams can still commit");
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
    IndexedApplication cart = index().entries().get("cart");

    ChangeAnalysis analysis = analyze("till-prod.yml", "a: 3");
    shop.put("till-prod.yml", "a: 3");

    assertEquals(Map.of("till-prod.yml", Set.of("till")), analysis.readers());
    assertEquals(List.of("prod"), index().find("till").profiles());
    assertSame(cart, index().entries().get("cart"));
  }

  @Test
  void aNewValueRescansOnlyIfItCanSelectALayer() {
    shop.put("application.yml", "env: eu")
        .put("cart.yml", "a: 1")
        .put("till.yml", "spring.config.import: lib/${env}.yml")
        .put("lib/eu.yml", "a: 1")
        .put("lib/us.yml", "a: 2");
    IndexedApplication cart = index().entries().get("cart");

    shop.put("application.yml", "env: us");

    assertSame(cart, index().entries().get("cart"));
    assertEquals(
        List.of("application.yml", "lib/us.yml", "till.yml"), index().find("till").files());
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

    ChangeAnalysis analysis = analyze("application.yml", "k0: b\n" + doubling);

    assertEquals(List.of(), analysis.regressions());
    assertFalse(analysis.isComplete());
  }
}
