package dev.muster.service.config.impact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.access.permission.Address;
import dev.muster.config.check.ChangeImpact;
import dev.muster.config.effective.Preview.Edit;
import dev.muster.config.effective.ShopNamespace;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.service.Addresses;
import dev.muster.service.config.impact.Impact.AffectedInstance;
import dev.muster.service.config.impact.Impact.ApplicationChange;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ImpactTest {
  private final ShopNamespace shop = new ShopNamespace().enableAppNamedLayers();

  @AfterEach
  void close() {
    shop.close();
  }

  private static Edit put(String item, String content) {
    return new Edit(item, new Content("application/yaml", Bytes.utf8(content)));
  }

  private static Edit put(String item, String content, ItemMetadata metadata) {
    return new Edit(item, put(item, content).content(), metadata);
  }

  private Impact impact(Predicate<Address> mayRead, List<Edit> edits) {
    var secrets = new Secrets(MasterKeys.NONE);
    var impact = new ChangeImpact(shop.state(), "shop", edits, secrets, ChangeImpact.Terms.PLAIN);
    return new ImpactSearch(impact.applications(), impact.values(item -> false), mayRead).run();
  }

  private List<String> lines(Edit... edits) {
    Impact impact = impact(address -> true, List.of(edits));
    assertFalse(impact.truncated());
    return lines(impact);
  }

  private static List<String> lines(Impact impact) {
    return impact.applications().stream()
        .map(app ->
            "%s %s %s %s %s"
                .formatted(
                    app.name(),
                    app.profiles(),
                    app.labels(),
                    app.keys().stream()
                        .map(key -> key.key() + ":" + key.before() + ">" + key.after())
                        .collect(Collectors.joining(",")),
                    app.instances().stream().map(AffectedInstance::id).toList()))
        .toList();
  }

  @Test
  void listsOnlyProfilesThatDoNotOverrideTheKey() {
    shop.put("web.yaml", "timeout: 5\nurl: /${timeout}\nold: 1")
        .put("web-prod.yaml", "timeout: 9\nold: 1")
        .put("web-dev.yaml", "debug: true")
        .put("cart.yaml", "timeout: 5");
    assertEquals(
        List.of("web [default, dev] {} old:1>null,timeout:5>6,url:/5>/6 []"),
        lines(put("web.yaml", "timeout: 6\nurl: /${timeout}")));
  }

  @Test
  void aRemovedListEntryIsOneChange() {
    shop.put("web.yaml", "hosts: [a, b, c, d, e, f]");
    assertEquals(
        List.of("web [default] {} hosts[1]:b>null []"),
        lines(put("web.yaml", "hosts: [a, c, d, e, f]")));
  }

  @Test
  void listsTheImportersOfAChangedFile() {
    shop.put("web.yaml", "spring.config.import: shared/db.yaml\nurl: /${pool}")
        .put("cart.yaml", "spring.config.import: [shared/all.yaml]")
        .put("pay.yaml", "pool: 1")
        .put("shared/all.yaml", "spring.config.import: db.yaml")
        .put("shared/db.yaml", "pool: 1");
    Edit edit = put("shared/db.yaml", "pool: 2");
    assertEquals(
        List.of("cart [default] {} pool:1>2 []", "web [default] {} pool:1>2,url:/1>/2 []"),
        lines(edit));

    Address imported = Addresses.item("shop", "shared/db.yaml");
    assertEquals(List.of(), lines(impact(address -> !address.equals(imported), List.of(edit))));
  }

  @Test
  void ignoresChangesThatKeepEveryValue() {
    shop.put("web.yaml", "timeout: 5");
    assertEquals(List.of(), lines(put("web.yaml", "# seconds\ntimeout: '5'"), put("a/b.txt", "x")));
  }

  @Test
  void removingALabelChangesTheValuesOfItsZone() {
    shop.put("web.yaml", "timeout: 5")
        .put("web+a.yaml", "timeout: 1", Map.of("for.zone", "a"))
        .register("web", "w1", Map.of("zone", "a"))
        .register("web", "w2", Map.of("zone", "b"));
    assertEquals(
        List.of("web [default] {zone=a} timeout:1>5 [w1]"),
        lines(put("web+a.yaml", "timeout: 1", ItemMetadata.NONE)));

    var zoneB = new ItemMetadata("", "", new TreeMap<>(Map.of("for.zone", "b")));
    assertEquals(
        List.of(
            "web [default] {zone=a} timeout:1>5 [w1]", "web [default] {zone=b} timeout:5>1 [w2]"),
        lines(put("web+a.yaml", "timeout: 1", zoneB)));
  }

  @Test
  void assignsEachInstanceToTheChangeThatItSees() {
    shop.put("web.yaml", "timeout: 5\npool: 1")
        .put("web+a.yaml", "timeout: 1", Map.of("for.zone", "a"))
        .put("web+gold.yaml", "pool: 9", Map.of("for.tier", "gold"))
        .put("web+b.yaml", "other: 1", Map.of("for.zone", "b"))
        .register("web", "w1", Map.of("zone", "a"))
        .register("web", "w2", Map.of("zone", "b"))
        .register("web", "w3", Map.of("zone", "c"))
        .register("web", "w4", Map.of("zone", "a", "tier", "gold"));
    assertEquals(
        List.of(
            "web [default] {} pool:1>2,timeout:5>6 [w2, w3]",
            "web [default] {zone=a} pool:1>2 [w1]",
            "web [default] {tier=gold} timeout:5>6 []"),
        lines(put("web.yaml", "timeout: 6\npool: 2")));
  }

  @Test
  void defaultsReachServicesWithoutItems() {
    shop.put("application.yaml", "log: info")
        .put("web.yaml", "log: warn")
        .register("mail", "m1", Map.of());
    assertEquals(
        List.of(
            "application [default] {} log:info>debug []", "mail [default] {} log:info>debug [m1]"),
        lines(put("application.yaml", "log: debug")));
  }

  @Test
  void coversNewAndDeletedApplicationsIncludesAndPlatforms() {
    String kubernetes = "spring.config.activate.on-cloud-platform: kubernetes\nk: ";
    shop.put("old.yaml", "a: 1")
        .put("pod.yaml", kubernetes + 1)
        .put("web.yaml", "muster.include: lib/db.yaml")
        .put("lib/db.yaml", "db: 1");
    assertEquals(
        List.of(
            "new [prod] {} b:null>2 []",
            "old [default] {} a:1>null []",
            "pod [default] {cloud-platform=kubernetes} k:1>2 []",
            "web [default] {} db:1>2 []"),
        lines(
            new Edit("old.yaml", null),
            put("new-prod.yaml", "b: 2"),
            put("pod.yaml", kubernetes + 2),
            put("lib/db.yaml", "db: 2")));
  }

  @Test
  void reportsAConfigurationThatWouldFail() {
    shop.put("web.yaml", "muster.include: lib/db.yaml").put("lib/db.yaml", "db: 1");
    ApplicationChange web =
        impact(address -> true, List.of(new Edit("lib/db.yaml", null))).applications().get(0);
    assertEquals("web", web.name());
    assertTrue(String.valueOf(web.problem()).contains("lib/db.yaml"), web.problem());
  }

  @Test
  void namesASecretWithoutItsOldOrNewValues() {
    shop.put("web.yaml", "muster.include: lib/db.yaml\nurl: ${password}")
        .put("lib/db.yaml", "password: old-value");
    Impact impact =
        impact(
            address -> true,
            List.of(put("lib/db.yaml", "password: new-value", ItemMetadata.NONE.withSecret(true))));
    assertEquals(List.of("lib/db.yaml"), impact.applications().get(0).secrets());
    assertEquals(List.of("web [default] {}  []"), lines(impact));
  }

  @Test
  void omitsWhatTheCallerMayNotRead() {
    shop.put("application.yaml", "log: info")
        .put("web.yaml", "a: 1")
        .put("vault.yaml", "b: ${log}")
        .put("hr-prod.yaml", "c: 1")
        .register("web", "w1", Map.of())
        .register("mail", "m1", Map.of());
    List<Address> readable =
        List.of(Addresses.item("shop", "application.yaml"), Addresses.item("shop", "web.yaml"));
    Impact impact = impact(readable::contains, List.of(put("application.yaml", "log: debug")));
    assertEquals(
        List.of("application [default] {} log:info>debug []", "web [default] {} log:info>debug []"),
        lines(impact));
    assertTrue(impact.truncated());
  }

  @Test
  void findsOneChangeAmongThousandApplicationsAndLimitsThousandChanges() {
    IntStream.range(0, 1_000).forEach(i -> shop.put("app" + i + ".yaml", "a: 1"));
    assertEquals(List.of("app999 [default] {} a:1>2 []"), lines(put("app999.yaml", "a: 2")));

    String large = "a: " + "x".repeat(10_000);
    Impact all =
        impact(
            address -> true,
            IntStream.range(0, 1_000).mapToObj(i -> put("app" + i + ".yaml", large)).toList());
    assertTrue(all.truncated());
    assertEquals(EffectiveLimits.IMPACT_ENTRIES_MAX, all.applications().size());
    assertTrue(all.applications().stream().allMatch(app -> app.keyCount() == 1));
    assertEquals(
        EffectiveLimits.IMPACT_CHARS_MAX / 10_002,
        all.applications().stream().mapToLong(app -> app.keys().size()).sum());
  }

  @Test
  void countsTheKeysAndInstancesThatItDoesNotList() {
    IntStream.range(0, 30).forEach(i -> shop.register("web", "w" + i, Map.of()));
    String keys =
        IntStream.range(0, 150).mapToObj(i -> "k" + i + ": 1\n").collect(Collectors.joining());
    ApplicationChange web = impact(a -> true, List.of(put("web.yaml", keys))).applications().get(0);
    assertEquals(
        List.of(150, 100, 30, 20),
        List.of(web.keyCount(), web.keys().size(), web.instanceCount(), web.instances().size()));
  }

  @Test
  void aProfileGetsTheValuesOfItsAncestors() {
    String parents =
        """
        '%openshift.quarkus.config.profile.parent': cloud
        '%cloud.quarkus.config.profile.parent': prod
        '%loop.quarkus.config.profile.parent': loop
        '%openshift.pool': 9
        """;
    shop.put("web.yaml", parents + "'%prod': {pool: 1, url: a}");
    assertEquals(
        List.of(
            "web [prod,cloud, prod] {} pool:1>2,url:a>b []",
            "web [prod,cloud,openshift] {} url:a>b []"),
        lines(put("web.yaml", parents + "'%prod': {pool: 2, url: b}")));
  }
}
