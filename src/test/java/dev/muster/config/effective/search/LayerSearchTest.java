package dev.muster.config.effective.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layers;
import dev.muster.error.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LayerSearchTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  private EffectiveException assertRejected(ErrorCode code, String app, String... profiles) {
    EffectiveException error =
        assertThrows(EffectiveException.class, () -> shop.effective(app, profiles));
    assertEquals(code, error.code(), error.detail());
    return error;
  }

  @Test
  void profilesOverrideFoldersAndEarlierProfiles() {
    shop.put("application.yaml", "k: 0")
        .put("checkout/application.yaml", "k: 1")
        .put("application-prod.yaml", "k: 2")
        .put("checkout/application-prod.yaml", "k: 3")
        .put("application-eu.yaml", "k: 4")
        .put("checkout/application-eu.yaml", "k: 5")
        .put("billing/application.yaml", "k: 6")
        .put("application-dev.yaml", "k: 7");
    Layers layers = shop.layers("checkout", "prod", "eu");
    assertEquals(
        """
        application.yaml: defaults
        checkout/application.yaml: application
        application-prod.yaml: profile prod
        checkout/application-prod.yaml: profile prod
        application-eu.yaml: profile eu
        checkout/application-eu.yaml: profile eu\
        """,
        layers.layers().stream()
            .map(layer -> layer.item() + ": " + layer.reason())
            .collect(Collectors.joining("\n")));
    assertEquals("k=5", ShopNamespace.text(shop.effective("checkout", "prod", "eu")));
    assertEquals("k=3", ShopNamespace.text(shop.effective("checkout", "eu", "prod")));
    assertEquals("k=1", ShopNamespace.text(shop.effective("checkout")));
    assertEquals("k=2", ShopNamespace.text(shop.effective("unheard-of", "prod")));
  }

  @Test
  void ordersLayersByExtension() {
    shop.put("application.properties", "k=p")
        .put("application.yml", "k: yml")
        .put("application.yaml", "k: yaml")
        .put("application.toml", "k = 't'")
        .put("application.json", "{\"k\": \"j\"}")
        .put("application.conf", "k = c")
        .put("application.xml", "<k>x</k>")
        .put("application.txt", "k");
    assertEquals(
        "application.conf application.json application.toml application.yaml application.yml"
            + " application.properties",
        ShopNamespace.names(shop.layers("a")));
  }

  @Test
  void variantAppliesIfAllConditionsMatch() {
    shop.put("application.yaml", "k: 0")
        .put("application+zone-a.yaml", "k: 1", Map.of("for.zone", "a", "team", "x"))
        .put("application+a.yaml", "k: 2", Map.of("for.zone", "a", "for.tier", "gold"))
        .put("application+b.yaml", "k: 3", Map.of("for.tier", "gold"))
        .put("application+none.yaml", "k: 4", Map.of("team", "x"))
        .put("application+.yaml", "k: 5", Map.of("for.zone", "a"))
        .put("checkout/application.yaml", "k: 6")
        .put("application-prod+a.properties", "k=7", Map.of("for.zone", "a"));
    ClientSpec gold = ShopNamespace.labelled("checkout", Map.of("zone", "a", "tier", "gold"));
    Layers layers = shop.configs.layers(shop.state(), gold);
    assertEquals(
        "application.yaml application+b.yaml application+zone-a.yaml application+a.yaml"
            + " checkout/application.yaml",
        ShopNamespace.names(layers));
    assertEquals("labels tier=gold,zone=a", layers.layers().get(3).reason());
    assertEquals(1, layers.ignored().size());
    assertEquals("application+none.yaml", layers.ignored().get(0).item());
    assertTrue(layers.ignored().get(0).reason().startsWith("The variant has no conditions"));
    Layers silver =
        shop.configs.layers(
            shop.state(),
            ShopNamespace.labelled("x", Map.of("zone", "a", "tier", "silver"), "prod"));
    assertEquals(
        "application.yaml application+zone-a.yaml application-prod+a.properties",
        ShopNamespace.names(silver));
    assertEquals(
        List.of(
            "The variant requires tier=gold, but the client has tier=silver.",
            "The variant requires tier=gold, but the client has tier=silver."),
        silver.ignored().stream()
            .map(Layers.Ignored::reason)
            .filter(reason -> reason.startsWith("The variant requires"))
            .toList());
    assertEquals("application.yaml", ShopNamespace.names(shop.layers("x")));
  }

  @Test
  void includesComeDirectlyBelowTheIncludingItem() {
    shop.put("application.yaml", "k: 0\nroot: 0")
        .put(
            "checkout/application.yaml",
            "muster:\n  include:\n  - shared/db.yaml\n  - shared/mq.properties, shared/gone?\nk: 3")
        .put("shared/db.yaml", "k: 1\ndb: 1\nmuster.include: shared/base.json")
        .put("shared/base.json", "{\"db\": 0, \"base\": true}")
        .put("shared/mq.properties", "k=2\nmq=1");
    Layers layers = shop.layers("checkout");
    assertEquals(
        "application.yaml shared/base.json shared/db.yaml shared/mq.properties"
            + " checkout/application.yaml",
        ShopNamespace.names(layers));
    assertEquals("include of shared/db.yaml line 3", layers.layers().get(1).reason());
    assertEquals("include of checkout/application.yaml line 4", layers.layers().get(3).reason());
    assertEquals(
        "base=true\ndb=1\nk=3\nmq=1\nroot=0", ShopNamespace.text(shop.effective("checkout")));
  }

  @Test
  void reportsIncludeCycle() {
    shop.put("application.yaml", "x: 1\nmuster.include: a.yaml")
        .put("a.yaml", "muster.include: b.yaml")
        .put("b.yaml", "\nmuster.include: a.yaml?");
    EffectiveException error = assertRejected(ErrorCode.REFERENCE_CYCLE, "checkout");
    assertTrue(error.detail().endsWith("a.yaml -> b.yaml -> a.yaml"), error.detail());
    assertEquals(List.of("a.yaml", "b.yaml", "a.yaml"), error.members().get("cycle"));
    assertEquals(
        List.of(
            new EffectiveException.ItemLine("a.yaml", 1),
            new EffectiveException.ItemLine("b.yaml", 2)),
        error.members().get("places"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"shared", "no/such.yaml", "/application.yaml", "a//b", "..", "x/"})
  void rejectsMissingInclude(String name) {
    shop.put("shared/x.yaml", "k: 1")
        .put("checkout/application.yaml", "k: 1\nmuster.include: " + name);
    EffectiveException error = assertRejected(ErrorCode.UNKNOWN_INCLUDE, "checkout");
    assertEquals("checkout/application.yaml", error.members().get("item"));
    assertEquals(2, error.members().get("line"));
    assertEquals(name, error.members().get("include"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"muster.include.a: b", "muster: {include: [{a: b}]}"})
  void rejectsMappingAsInclude(String include) {
    shop.put("checkout/application.yaml", "k: 1\n" + include);
    EffectiveException error = assertRejected(ErrorCode.UNREADABLE_LAYER, "checkout");
    assertEquals(2, error.members().get("line"));
  }

  @Test
  void limitsNestedIncludes() {
    for (int i = 0;
        i < 14;
        i++) { // Each item includes the next one twice, which gives 2^14 layers.
      shop.put(
          "s" + i + ".properties",
          "muster.include=s" + (i + 1) + ".properties, s" + (i + 1) + ".properties");
    }
    shop.put("s14.properties", "k=v").put("application.properties", "muster.include=s0.properties");
    assertRejected(ErrorCode.EFFECTIVE_TOO_LARGE, "a");
    for (int i = 0; i < 40; i++) {
      shop.put("t" + i + ".properties", "muster.include=t" + (i + 1) + ".properties?");
    }
    shop.put("application.properties", "muster.include=t0.properties");
    assertRejected(ErrorCode.EFFECTIVE_TOO_LARGE, "a");
  }

  @Test
  void unreadableLayerFailsTheConfiguration() {
    shop.put("application.yaml", "text/plain", "a: 1", Map.of());
    assertEquals("a=1", ShopNamespace.text(shop.effective("x")));
    shop.put("application.yaml", "a: 1\n---\n- 2\n");
    EffectiveException error = assertRejected(ErrorCode.UNREADABLE_LAYER, "x");
    assertEquals("application.yaml", error.members().get("item"));
    assertEquals(3, error.members().get("line"));
    shop.put("application.yaml", "- 1\n");
    assertRejected(ErrorCode.UNREADABLE_LAYER, "x");
    shop.put("application.yaml", "text/plain; charset=no-such", "a: 1", Map.of());
    assertRejected(ErrorCode.UNREADABLE_LAYER, "x");
    shop.put("application.yaml", "muster.include: image.bin").put("image.bin", "x");
    assertEquals(
        "image.bin", assertRejected(ErrorCode.UNREADABLE_LAYER, "x").members().get("item"));
    shop.put("application.yaml", "# nothing\n");
    assertEquals("", ShopNamespace.text(shop.effective("x")));
  }

  @Test
  void revisionChangesOnlyWithLayers() {
    shop.put("application.yaml", "muster.include: s/db.yaml, s/more.yaml?")
        .put("s/db.yaml", "k: 1")
        .put("other/application.yaml", "k: 1")
        .put("checkout/readme.txt", "x");
    long before = shop.revision("checkout", "prod");
    shop.put("other/application.yaml", "k: 2")
        .put("other/application-prod.yaml", "k: 2")
        .put("checkout/readme.txt", "y")
        .delete("other/application.yaml");
    assertEquals(before, shop.revision("checkout", "prod"));
    long last = before;
    for (Runnable change :
        List.<Runnable>of(
            () -> shop.put("s/db.yaml", "k: 2"),
            () -> shop.put("s/more.yaml", "k: 2"),
            () -> shop.delete("s/more.yaml"),
            () -> shop.put("checkout/application-prod.yaml", "k: 3"),
            () -> shop.put("checkout/application+a.yaml", "k: 3"),
            () -> shop.put("checkout/application+a.yaml", "k: 3", Map.of("for.zone", "a")),
            () -> shop.delete("checkout/application+a.yaml"),
            () -> shop.delete("checkout/application-prod.yaml"),
            () -> shop.put("application.yaml", "muster.include: s/more.yaml?"),
            () -> shop.delete("s"),
            () -> shop.delete("checkout"),
            () -> shop.put("checkout/application.yaml", "k: 4"),
            () -> shop.delete("application.yaml"))) {
      change.run();
      long now = shop.revision("checkout", "prod");
      assertEquals(shop.state().revision(), now);
      assertTrue(now > last);
      last = now;
    }
  }

  @Test
  void largeItemNeedsWorkerUntilCached() {
    shop.put("application.yaml", "k: " + "x".repeat(EffectiveLimits.INLINE_BYTES_MAX));
    ClientSpec client = ShopNamespace.client("checkout");
    assertNull(shop.configs.tryLayersInline(shop.state(), client, secret -> false));
    Layers first = shop.configs.layers(shop.state(), client);
    assertEquals(first, shop.configs.tryLayersInline(shop.state(), client, secret -> false));
    shop.put("checkout/other.yaml", "k: 1");
    assertNotNull(shop.configs.tryLayersInline(shop.state(), client, secret -> false));
    assertEquals(
        first.layers().get(0).properties(),
        shop.configs.layers(shop.state(), client).layers().get(0).properties());
    assertTrue(first.size().isLarge());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "application.yaml|a: &a [1]\nb: [*a]",
        "application.conf|a = 1\nb = ${a}",
      })
  void expandableContentNeedsWorker(String item) {
    String[] parts = item.split("\\|", -1);
    shop.put(parts[0], parts[1]);
    assertNull(
        shop.configs.tryLayersInline(shop.state(), ShopNamespace.client("x"), secret -> false));
    assertFalse(shop.layers("x").size().isLarge());
    assertNotNull(
        shop.configs.tryLayersInline(shop.state(), ShopNamespace.client("x"), secret -> false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // These expand to 1,000 properties, to 100 KB of values, and by nine references.
        "a: &a [1,1,1,1,1,1,1,1,1,1]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\n"
            + "c: [*b,*b,*b,*b,*b,*b,*b,*b,*b]",
        "a: &a [X,X,X,X,X,X,X,X,X,X]\nb: [*a,*a,*a,*a,*a,*a,*a,*a,*a]",
        "a: x\nb: ${a}${a}${a}\nc: ${b}${b}${b}\nd: ${c}${c}${c}",
      })
  void shortContentCanExpandToLargeConfiguration(String content) {
    shop.put("application.yaml", content.replace("X", "x".repeat(1_000)));
    assertTrue(shop.layers("x").size().isLarge());
  }

  @Test
  void cacheEvictsByExpandedSize() {
    StringBuilder aliasBomb = new StringBuilder("a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n");
    for (int i = 1; i < 5; i++) {
      String alias = "*a" + (i - 1);
      aliasBomb.append("a%d: &a%d [%s]\n".formatted(i, i, (alias + ",").repeat(9) + alias));
    }
    String last = "a4: &a4 [" + "*a3,".repeat(9) + "*a3]";
    String big = aliasBomb.toString().replace(last, "a4: &a4 [" + "*a3,".repeat(8) + "*a3]");
    shop.put("small/application.yaml", "a: &a [x]\nb: [*a]");
    assertFalse(isCached("small"));
    shop.layers("small");
    assertTrue(isCached("small"));

    List<String> apps = List.of("a", "b", "c", "d");
    for (String app : apps) {
      shop.put(app + "/application.yaml", big);
      assertEquals(101_110, shop.layers(app).size().properties());
    }
    // All tests share the cache, and which entries it evicts depends on their earlier reads.
    assertFalse(apps.stream().allMatch(this::isCached));
  }

  /** A file with aliases is served inline only from the cache. */
  private boolean isCached(String app) {
    return shop.configs.tryLayersInline(shop.state(), ShopNamespace.client(app), secret -> false)
        != null;
  }

  @Test
  void limitsTotalCharsOfLayers() {
    String megabytes = "a: &a " + "x".repeat(100_000) + "\nb: [" + "*a, ".repeat(90) + "1]\n";
    shop.put("application.yaml", megabytes);
    assertTrue(shop.layers("x").size().chars() > 9_000_000);
    shop.put("x/application.yaml", megabytes);
    assertRejected(ErrorCode.EFFECTIVE_TOO_LARGE, "x");
  }

  @Test
  void limitsTotalBytesOfLayers() {
    String half = "k: " + "x".repeat(1 << 19);
    StringBuilder includes = new StringBuilder("muster.include: ");
    for (int i = 0; i < 17; i++) {
      shop.put("s" + i + ".yaml", half);
      includes.append("s").append(i).append(".yaml,");
    }
    shop.put("application.yaml", includes.toString());
    assertRejected(ErrorCode.EFFECTIVE_TOO_LARGE, "a");
  }
}
