package dev.muster.discovery.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.muster.discovery.catalog.ServiceSettings.WeightRule;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class SettingsCacheTest {
  private static final Path SERVICE = InstanceKey.servicePath("shop", "cart");

  private final LocalStore store = new LocalStore();

  @AfterEach
  void close() {
    store.close();
  }

  @BeforeEach
  void createNamespace() throws Exception {
    List<Change> changes =
        List.of(
            new Change.Ensure(NamespaceNodes.path("shop"), NodeLifetime.persistent()),
            new Change.Ensure(NamespaceNodes.services("shop"), NodeLifetime.persistent()));
    store.submit(new Command.Transact(List.of(), changes)).get();
  }

  private void put(Path path) throws Exception {
    store
        .submit(
            new Command.Transact(
                List.of(), List.of(new Change.Put(path, Bytes.EMPTY, TreePMap.empty()))))
        .get();
  }

  private void putWeightRule(int weight) throws Exception {
    new ServiceSettingsStore(store)
        .update(
            "shop",
            "cart",
            null,
            settings ->
                settings.withWeights(List.of(new WeightRule(Selector.parse("version=2"), weight))))
        .get();
  }

  private Node service() {
    return store.local().tree().find(SERVICE);
  }

  @Test
  void aRuleWithoutVersionSpellingsKeepsItsMeaningUntilItIsWrittenAgain() {
    var settings = new ServiceSettingsStore(store);
    var rules = List.of(new WeightRule(Selector.parse("version < 2"), 0));
    Instance old = Instance.of("10.0.0.1", 80).withMetadata("version", "v1.9");
    var stored =
        List.of(new WeightRule(Selector.parse("version < 2").withVersionSpellings(false), 0));
    settings.update("shop", "cart", null, before -> before.withWeights(stored)).join();
    assertEquals(1, ServiceSettings.of(service()).weight("a", old));

    settings.update("shop", "cart", null, before -> before).join();
    assertEquals(1, ServiceSettings.of(service()).weight("a", old));

    settings.update("shop", "cart", null, before -> before.withWeights(rules)).join();
    assertEquals(0, ServiceSettings.of(service()).weight("a", old));
  }

  @Test
  void parsesSettingsAgainOnlyAfterChange() throws Exception {
    putWeightRule(5);
    ServiceSettings first = ServiceSettings.of(service());
    assertEquals(5, first.weights().get(0).weight());
    Node before = service();
    put(SERVICE.child("cart-1"));
    assertNotSame(before, service(), "the service has changed");
    assertSame(first, ServiceSettings.of(service()), "its settings have not changed");
    putWeightRule(90);
    assertEquals(90, ServiceSettings.of(service()).weights().get(0).weight());
  }

  @Test
  void usesDefaultsWithoutSettings() throws Exception {
    put(SERVICE);
    assertSame(ServiceSettings.DEFAULT, ServiceSettings.of(service()));
    assertSame(ServiceSettings.DEFAULT, ServiceSettings.of(null));
  }

  @Test
  void readsEmptyDataAsDefaults() {
    assertEquals(ServiceSettings.DEFAULT.encode(), ServiceSettings.decode(Bytes.EMPTY).encode());
    assertEquals(
        ServiceSettings.DEFAULT.encode(), ServiceSettings.decode(Bytes.utf8("null")).encode());
  }
}
