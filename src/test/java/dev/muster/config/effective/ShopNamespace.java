package dev.muster.config.effective;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.config.NamespaceAttributes;
import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.ObservedRead;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.merge.EffectiveConfig;
import dev.muster.config.item.Configs;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.format.Format;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pcollections.TreePMap;

/** A test fixture: an in-memory store with the namespace {@code shop}. */
public final class ShopNamespace implements AutoCloseable {
  static final String NAMESPACE = "shop";

  public final EffectiveConfigs configs = new EffectiveConfigs(new Secrets(MasterKeys.NONE));
  private final LocalStore store = new LocalStore();

  public ShopNamespace() {
    submit(new Change.Ensure(Path.of("/config/shop"), NodeLifetime.persistent()));
  }

  /** Turns appNamedLayers on, as it is in a new namespace. */
  public ShopNamespace enableAppNamedLayers() {
    return withAppNamedLayers(true);
  }

  public ShopNamespace withAppNamedLayers(boolean enabled) {
    submit(
        new Change.Ensure(NamespaceNodes.ALL, NodeLifetime.persistent()),
        new Change.Put(
            NamespaceNodes.path(NAMESPACE),
            Bytes.EMPTY,
            NamespaceAttributes.withAppNamedLayers(TreePMap.empty(), enabled)));
    return this;
  }

  public State state() {
    return store.local();
  }

  private long submit(Change... changes) {
    Reply reply = store.submit(new Command.Transact(List.of(), List.of(changes))).join();
    return assertInstanceOf(Reply.Done.class, reply, reply::toString).revision();
  }

  public ShopNamespace put(String item, String content) {
    return put(item, content, Map.of());
  }

  /** Writes an item with labels, which are stored as node attributes. */
  public ShopNamespace put(String item, String content, Map<String, String> labels) {
    return put(item, Format.ofName(item).orElseThrow().contentType(), content, labels);
  }

  public ShopNamespace put(String item, String type, String content, Map<String, String> labels) {
    Map<String, String> attributes = new TreeMap<>(Map.of(Configs.CONTENT_TYPE, type));
    labels.forEach((name, value) -> attributes.put("label." + name, value));
    Path path = Configs.path(NAMESPACE, item);
    submit(
        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
        new Change.Put(path, Bytes.utf8(content), Change.attributes(attributes)));
    return this;
  }

  /** Registers an instance with metadata. */
  public ShopNamespace register(String service, String id, Map<String, String> metadata) {
    Path path = new InstanceKey(NAMESPACE, service, id).path();
    Instance instance =
        new Instance(
            "10.0.0.1",
            80,
            List.of(),
            1,
            null,
            null,
            null,
            new TreeSet<>(),
            new TreeMap<>(metadata));
    submit(
        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
        new Change.Put(
            path, StoredInstance.encode(instance, null, List.of(), null), TreePMap.empty()));
    return this;
  }

  public ShopNamespace deregister(String service, String id) {
    return deleteIfPresent(new InstanceKey(NAMESPACE, service, id).path());
  }

  public ShopNamespace forgetReads(String app) {
    return deleteIfPresent(ObservedRead.path(NAMESPACE).child(app));
  }

  private ShopNamespace deleteIfPresent(Path path) {
    if (state().tree().find(path) != null) {
      submit(new Change.DeleteSubtree(path));
    }
    return this;
  }

  /** Records that an application reads in this way. */
  public ShopNamespace observe(String app, ObservedRead read) {
    Path path = ObservedRead.path(NAMESPACE, app, read.encode());
    submit(
        new Change.Ensure(path.parent(), NodeLifetime.persistent()),
        new Change.Put(path, read.encode(), TreePMap.empty()));
    return this;
  }

  public KeySearch.Uses uses(String key) {
    return configs
        .keySearch(state(), NAMESPACE)
        .uses(key, ApplicationIndex.of(state(), NAMESPACE)::clientsReading);
  }

  public ShopNamespace delete(String item) {
    submit(new Change.DeleteSubtree(Configs.path(NAMESPACE, item)));
    return this;
  }

  public static ClientSpec client(String app, String... profiles) {
    return ClientSpec.of(NAMESPACE, app, List.of(profiles));
  }

  public static ClientSpec labelled(String app, Map<String, String> labels, String... profiles) {
    return client(app, profiles).withLabels(new TreeMap<>(labels));
  }

  public EffectiveConfig effective(String app, String... profiles) {
    return effective(client(app, profiles));
  }

  EffectiveConfig effective(ClientSpec client) {
    return EffectiveConfig.of(configs.layers(state(), client), true);
  }

  public Layers layers(String app, String... profiles) {
    return configs.layers(state(), client(app, profiles));
  }

  public long revision(String app, String... profiles) {
    return layers(app, profiles).revision();
  }

  /** Formats the properties as {@code key=value} lines. */
  public static String text(EffectiveConfig effective) {
    return effective.properties().values().stream()
        .map(setting -> setting.property().key() + "=" + setting.property().value())
        .collect(Collectors.joining("\n"));
  }

  /** Returns the layers' item names, lowest precedence first. */
  public static String names(Layers layers) {
    return layers.layers().stream().map(Layer::item).collect(Collectors.joining(" "));
  }

  @Override
  public void close() {
    store.close();
  }
}
