package dev.muster.config.effective.merge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.merge.EffectiveConfig.Overridden;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MergeTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  private void assertMerged(String expected, String... lowestFirst) {
    for (int i = 0; i < lowestFirst.length; i++) {
      shop.put("p" + i + ".yaml", lowestFirst[i]);
    }
    StringBuilder includes = new StringBuilder("muster.include: ");
    for (int i = 0; i < lowestFirst.length; i++) {
      includes.append("p").append(i).append(".yaml,");
    }
    shop.put("application.yaml", includes.toString());
    assertEquals(expected, ShopNamespace.text(shop.effective("x")));
  }

  @Test
  void mappingsAreMerged() {
    assertMerged("a.b=1\na.c=3\na.d=4", "a: {b: 1, c: 2}", "a: {c: 3, d: 4}");
    assertMerged("a.b=1", "a: {b: 1}", "a: {}");
    assertMerged("a.b=1", "a: {}", "a: {b: 1}");
    assertMerged("a=", "a: {}", "a: {}");
  }

  @Test
  void listsAreReplacedAsAWhole() {
    assertMerged("a[0]=9", "a: [1, 2, 3]", "a: [9]");
    assertMerged("a[0].n=z", "a: [{n: x, m: 1}, {n: y}]", "a: [{n: z}]");
    assertMerged("a=", "a: [1, 2]", "a: []");
    assertMerged("a[0]=1", "a: []", "a: [1]");
    assertMerged("m.a[0][0]=9\nm.b=1", "m: {a: [[1, 2], [3]], b: 1}", "m: {a: [[9]]}");
    assertMerged(
        "ab[0]=1\na[0]=2".lines().sorted().reduce((x, y) -> x + "\n" + y).orElseThrow(),
        "ab: [1]\na: [1, 1]",
        "a: [2]");
  }

  /** Spring Boot uses brackets for names that contain dots. */
  @Test
  void bracketedNamesAreNotListIndexes() {
    assertMerged(
        "logging.level.root=INFO\nlogging.level[com.acme]=DEBUG",
        "logging.level.root: INFO",
        "logging.level: {'[com.acme]': DEBUG}");
    assertMerged(
        "level[com.acme]=DEBUG\nlevel[org.x]=INFO",
        "level: {'[com.acme]': INFO, '[org.x]': INFO}",
        "level[com.acme]: DEBUG");
    assertMerged(
        "m[/a].x=1\nm[/a].y=3\nm[/b]=2", "m: {'[/a]': {x: 1, y: 1}, '[/b]': 2}", "m[/a].y: 3");
    assertMerged("m[/a][0]=9\nm[/b]=2", "m: {'[/a]': [1, 2], '[/b]': 2}", "m[/a]: [9]");
    assertMerged("m.x=2\nm[/a]=1\nm[0]=1", "m: {'[/a]': 1, x: 2}", "m: [1]");
    assertMerged("m=7\nm[/a]=1", "m: {'[/a]': 1}", "m: 7");
    assertMerged("m[/a]=1", "m: {'[/a]': 1}", "m: {}");
    assertMerged("m=7\nm[/a]=1", "m: 7", "m: {'[/a]': 1}");
    assertMerged("a[x=2\na[x]=1", "a: {'[x]': 1}", "'a[x': 2");
    assertMerged("m[0x]=2\nm[1x]=1", "m: {'[1x]': 1}", "m: {'[0x]': 2}");
  }

  @Test
  void keyAndItsChildrenAreIndependent() {
    assertMerged("a=1\na.b.c=1\na.d[0]=1", "a: {b: {c: 1}, d: [1]}", "a: 1");
    assertMerged("a=1\na.b=1", "a: 1", "a: {b: 1}");
    assertMerged("a.b=1\na[0]=1\na[1]=2", "a: [1, 2]", "a: {b: 1}");
    assertMerged("a.b=1\na[0]=1", "a: {b: 1}", "a: [1]");
  }

  @Test
  void anEmptiedSectionKeepsTheDefaults() {
    assertMerged("a.b=1", "a: {b: 1}", "a:\n#  b: 2");
    assertMerged("a=", "a: 1", "a:");
    assertMerged("a=", "a: 1", "a: {}");
  }

  @Test
  void aValueAndAListReplaceEachOther() {
    assertMerged("a=1", "a: [1, 2]", "a: 1");
    assertMerged("a[0]=1", "a: 7", "a: [1]");
    assertMerged("a=", "a: [1]", "a: {}");
  }

  @Test
  void propertiesLayerMayDefineKeyAndItsChildren() {
    shop.put("application.properties", "log=info\nlog.db=debug\nlist[0]=a\nlist[2]=c");
    assertEquals(
        "list[0]=a\nlist[2]=c\nlog=info\nlog.db=debug", ShopNamespace.text(shop.effective("x")));
    shop.put("x/application.properties", "log=warn");
    assertEquals(
        "list[0]=a\nlist[2]=c\nlog=warn\nlog.db=debug", ShopNamespace.text(shop.effective("x")));
  }

  @Test
  void reportsOriginAndOverriddenValues() {
    shop.put("application.yaml", "\nk: 0")
        .put("x/application.yaml", "a: 1\n\nk: 1")
        .put("application-prod.properties", "k=2");
    EffectiveConfig.Setting setting = shop.effective("x", "prod").properties().get("k");
    assertEquals("application-prod.properties", setting.layer().item());
    assertEquals(1, setting.property().line());
    assertEquals(
        List.of(
            new Overridden("x/application.yaml", 3, "1", null),
            new Overridden("application.yaml", 2, "0", null)),
        setting.overrides());
  }
}
