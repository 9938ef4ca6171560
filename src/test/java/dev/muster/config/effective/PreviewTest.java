package dev.muster.config.effective;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.effective.merge.EffectiveDiff;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PreviewTest {
  private final ShopNamespace shop = new ShopNamespace();

  @AfterEach
  void close() {
    shop.close();
  }

  private static Preview.Edit put(String item, String content) {
    return new Preview.Edit(item, new Content("application/yaml", Bytes.utf8(content)));
  }

  private static Preview.Edit delete(String item) {
    return new Preview.Edit(item, null);
  }

  private String previewText(ClientSpec client, Preview.Edit... edits) {
    State before = shop.state();
    Preview.PreviewResult result = Preview.of(before, ShopNamespace.NAMESPACE, List.of(edits));
    assertNull(result.rejection());
    assertNull(result.missingItem());
    assertSame(before, shop.state());
    return ShopNamespace.text(
        EffectiveConfig.of(shop.configs.layers(result.state(), client), true));
  }

  @Test
  void previewsPutsAndDeletes() {
    shop.put("application.yaml", "k: 1")
        .put("x/application.yaml", "k: 2")
        .put("x/application+a.yaml", "z: 1", Map.of("for.zone", "a"));
    ClientSpec client = ShopNamespace.labelled("x", Map.of("zone", "a"), "prod");
    assertEquals("k=3\nz=1", previewText(client, put("x/application-prod.yaml", "k: 3")));
    assertEquals("k=1\nz=1", previewText(client, delete("x/application.yaml")));
    assertEquals("k=2\nz=9", previewText(client, put("x/application+a.yaml", "z: 9")));
    assertEquals(
        "k=7",
        previewText(
                client,
                delete("x/application+a.yaml"),
                put("x/application.yaml", "k: ${n}"),
                put("n/ew/s.yaml", "n: 7"),
                put("application.yaml", "muster.include: n/ew/s.yaml"))
            .lines()
            .filter(line -> line.startsWith("k"))
            .collect(Collectors.joining()));
    assertEquals(
        "",
        previewText(
            ShopNamespace.client("x"), delete("application.yaml"), delete("x/application.yaml")));
  }

  @Test
  void previewsItemsThatAreAlsoFolders() {
    shop.put("application.yaml", "k: 1").put("application.yaml/deep.yaml", "d: 1");
    assertEquals("", previewText(ShopNamespace.client("x"), delete("application.yaml")));
    assertEquals(
        "k=2",
        previewText(
            ShopNamespace.client("x"),
            put("application.yaml", "k: 2"),
            delete("application.yaml/deep.yaml")));
    shop.put("o.yaml", "k: 1");
    previewText(ShopNamespace.client("x"), delete("o.yaml"), put("o.yaml/p.yaml", "k: 1"));
  }

  @Test
  void reportsDeletionOfMissingItem() {
    assertEquals(
        "none",
        Preview.of(shop.state(), ShopNamespace.NAMESPACE, List.of(delete("none"))).missingItem());
    shop.put("f/x.yaml", "k: 1");
    assertEquals(
        "f", Preview.of(shop.state(), ShopNamespace.NAMESPACE, List.of(delete("f"))).missingItem());
  }

  @Test
  void diffListsChangedKeys() {
    shop.put("application.yaml", "a: 1\nb: 1\nc: ${a}");
    EffectiveConfig before = shop.effective("x");
    shop.put("x/application.yaml", "a: 2\nb: 1\nd: 1");
    List<EffectiveDiff.KeyChange> changes = EffectiveDiff.between(before, shop.effective("x"));
    assertEquals(
        List.of("a", "c", "d"), changes.stream().map(EffectiveDiff.KeyChange::key).toList());
    assertNull(changes.get(2).before());
    assertNotNull(changes.get(2).after());
  }
}
