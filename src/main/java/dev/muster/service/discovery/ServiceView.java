package dev.muster.service.discovery;

import dev.muster.discovery.catalog.Failover;
import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.catalog.ServiceSettings;
import dev.muster.discovery.catalog.Weights;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.protection.Protection;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A service's instances at one revision. A service that does not exist has none. */
public final class ServiceView extends CatalogView {
  private final String namespace;
  private final String name;

  ServiceView(State state, String namespace, String name, @Nullable Node node) {
    super(state, node);
    this.namespace = namespace;
    this.name = name;
  }

  public static ServiceView at(State state, String namespace, String name) {
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    return new ServiceView(state, namespace, name, services == null ? null : services.child(name));
  }

  public static List<ServiceView> ignoringCase(State state, String namespace, String text) {
    return CaseInsensitiveNames.find(state.tree().find(InstanceKey.namespacePath(namespace)), text)
        .stream()
        .filter(name -> !name.equals(AgentOptions.NODES_SERVICE))
        .map(name -> at(state, namespace, name))
        .toList();
  }

  /** Returns the namespace's Consul nodes and standalone checks, at the same revision. */
  public ServiceView nodeRecords() {
    return at(state, namespace, AgentOptions.NODES_SERVICE);
  }

  public List<String> idsIgnoringCase(String text) {
    return CaseInsensitiveNames.find(node, text);
  }

  public String namespace() {
    return namespace;
  }

  public String name() {
    return name;
  }

  /** Like {@link #version}, but it does not decrease when the service is deleted. */
  public long monotonicVersion() {
    Node services = state.tree().find(InstanceKey.namespacePath(namespace));
    return node != null || services == null ? version() : services.stat().childrenRevision();
  }

  /** Returns the instances whose ids start with a prefix, without applying weight rules. */
  public Stream<InstanceView> withIdPrefix(String prefix) {
    return node == null
        ? Stream.empty()
        : InstanceKey.instances(node, prefix).entrySet().stream()
            .takeWhile(child -> child.getKey().startsWith(prefix))
            .map(child ->
                InstanceView.asRegistered(state, settings(), child.getKey(), child.getValue()));
  }

  /** Returns one instance, without applying weight rules. */
  public Optional<InstanceView> instance(String id) {
    return Optional.ofNullable(node == null || !InstanceKey.isId(id) ? null : node.child(id))
        .map(found -> InstanceView.asRegistered(state, settings(), id, found));
  }

  public int size() {
    return node == null ? 0 : InstanceKey.count(node);
  }

  /** Returns the ids of all instances, in order. */
  public Set<String> ids() {
    return node == null ? Set.of() : InstanceKey.instances(node).keySet();
  }

  public ServiceSettings settings() {
    return ServiceSettings.of(node);
  }

  public Weights weights() {
    return Weights.of(node);
  }

  /** Returns a time at or after the latest change or removal of the settings. */
  public long settingsModifiedMillis() {
    Node settings = ServiceSettings.node(node);
    if (settings != null) {
      return settings.stat().modifiedMillis();
    }
    return node == null ? 0 : node.stat().childrenMillis();
  }

  public @Nullable Protection protection() {
    return node == null ? null : Protection.of(node);
  }

  /** Returns the matching instances, nearest first and then by id, with weight rules applied. */
  public Stream<InstanceView> select(Selection selection) {
    return select(selection, "");
  }

  /** Continues a selection after an {@link InstanceView#position}. */
  public Stream<InstanceView> select(Selection selection, String after) {
    if (node == null) {
      return Stream.empty();
    }
    Weights weights = weights();
    if (selection.filtersOnlyByHealth()) {
      // Nothing has to be sorted, so only the instances of one page are read.
      Failover regions = selection.regionsOf(node);
      return InstanceKey.instances(node, after).entrySet().stream()
          .filter(child -> regions.includes(child.getValue()))
          .map(child -> InstanceView.listed(state, weights, child.getKey(), child.getValue()))
          .filter(view -> selection.matches(view.id(), view.node(), view.traffic()));
    }
    return selection.select(node).stream()
        .map(picked -> InstanceView.selected(state, weights, picked, selection.near() != null))
        .filter(instance -> instance.position().compareTo(after) > 0);
  }
}
