package dev.muster.config.effective;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.effective.KeySearch.AffectedApplication;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeySearchTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  private KeySearch.Uses uses(String key) {
    return shop.uses(key);
  }

  private static String line(AffectedApplication affected) {
    return affected.app()
        + " "
        + affected.profile()
        + " "
        + (affected.item() == null ? "-" : affected.item())
        + " "
        + affected.through();
  }

  @Test
  void findsDefinitionsAndReferences() {
    shop.put("application.yaml", "other: 1")
        .put("shared/db.yaml", "db.url: jdbc:1\npool: '${db.url}?p'")
        .put("checkout/application.yaml", "muster.include: shared/db.yaml\nuses: '${pool}'")
        .put("checkout/application-prod.yaml", "\ndb.url: jdbc:2")
        .put("billing/application.yaml", "x: '${db.url:none}'")
        .put("search/application.yaml", "x: 1")
        .put("notes.txt", "db.url");
    KeySearch.Uses uses = uses("db.url");
    assertEquals(
        List.of("checkout/application-prod.yaml:2", "shared/db.yaml:1"),
        uses.definitions().stream()
            .map(definition -> definition.item() + ":" + definition.line())
            .toList());
    assertEquals(
        List.of("x", "pool"), uses.references().stream().map(KeySearch.User::key).toList());
    assertEquals(
        List.of(
            "billing null - [x]",
            "checkout null shared/db.yaml [pool, uses]",
            "checkout prod checkout/application-prod.yaml [pool, uses]"),
        uses.affected().stream().map(KeySearchTest::line).toList());
    assertFalse(uses.truncated());
    assertEquals(List.of(), uses("none").affected());
  }

  @Test
  void followsNestedReferences() {
    shop.put("a/application.yaml", "env: prod\nurl.prod: U\nurl: '${url.${env}}'\nx: '${url}'");
    assertEquals(
        List.of("a null a/application.yaml [url, x]"),
        uses("url.prod").affected().stream().map(KeySearchTest::line).toList());
    assertEquals(
        List.of("a null a/application.yaml [url, x]"),
        uses("env").affected().stream().map(KeySearchTest::line).toList());
    assertEquals(List.of(), uses("url.prod").references());
    assertEquals(
        List.of("env", "url.prod"), shop.effective("a").properties().get("url").references());
  }

  @Test
  @Tag("extended")
  void limitsWorkPerSearch() {
    // 226 bytes expand to 101,110 properties.
    StringBuilder aliasBomb = new StringBuilder("a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n");
    for (int i = 1; i < 5; i++) {
      String aliases = ("*a" + (i - 1) + ",").repeat(i == 4 ? 9 : 10);
      aliasBomb.append(
          "a%d: &a%d [%s]\n".formatted(i, i, aliases.substring(0, aliases.length() - 1)));
    }
    shop.put("application.yaml", "muster.include: big.yaml\nk: 1").put("big.yaml", aliasBomb + "");
    for (int app = 0; app < 30; app++) {
      shop.put("a" + app + "/application.yaml", "x: 1");
    }
    KeySearch.Uses uses = uses("k");
    assertTrue(uses.truncated());
    assertEquals(20, uses.affected().size());
  }

  @Test
  void limitsResultSize() {
    String value = "x".repeat(500_000);
    for (int i = 0; i < 10; i++) {
      shop.put(i + ".yaml", "k: " + value);
    }
    KeySearch.Uses uses = uses("k");
    assertEquals(8, uses.definitions().size());
    assertTrue(uses.truncated());
  }

  @Test
  void sharedProfileAffectsEveryApplication() {
    shop.put("application-prod.yaml", "k: 1")
        .put("a/application.yaml", "x: 1")
        .put("b/application+v.yaml", "x: 1");
    assertEquals(
        List.of("a prod application-prod.yaml []", "b prod application-prod.yaml []"),
        uses("k").affected().stream().map(KeySearchTest::line).toList());
  }

  @Test
  void reportsBrokenConfigurationsAndSkipsUnreadableItems() {
    shop.put("a/application.yaml", "k: ${j}\nj: ${k}").put("other.yaml", "k: 1\n---\n- 2");
    KeySearch.Uses uses = uses("k");
    assertEquals(1, uses.definitions().size());
    assertTrue(uses.affected().get(0).problem().contains("j -> k -> j"));
  }

  @Test
  void keysAreListedByPrefixInPages() {
    shop.put("a.yaml", "db: {url: 1, user: 2}\nx: 1")
        .put("b.properties", "db.url=1\ndb.zone=1\ne=1");
    KeySearch search = shop.configs.keySearch(shop.state(), ShopNamespace.NAMESPACE);
    KeySearch.Page page = search.page("db.", "", 2);
    assertEquals(
        List.of(
            new KeySearch.Key("db.url", List.of("a.yaml", "b.properties")),
            new KeySearch.Key("db.user", List.of("a.yaml"))),
        page.keys());
    assertTrue(page.more());
    KeySearch.Page next = search.page("db.", "db.user", 2);
    assertEquals(List.of(new KeySearch.Key("db.zone", List.of("b.properties"))), next.keys());
    assertFalse(next.more());
  }
}
