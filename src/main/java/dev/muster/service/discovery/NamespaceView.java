package dev.muster.service.discovery;

import dev.muster.access.permission.Address;
import dev.muster.access.permission.Verb;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.HostMaintenance;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.Versioned;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services of a namespace that one caller may see, at one revision. */
public final class NamespaceView extends CatalogView {
  private final String namespace;
  private final Call call;
  private final Set<Verb> verbs;
  private final boolean fullyVisible;

  public NamespaceView(State state, String namespace, Call call, Set<Verb> verbs) {
    super(state, state.tree().find(InstanceKey.namespacePath(namespace)));
    this.namespace = namespace;
    this.call = call;
    this.verbs = verbs;
    this.fullyVisible = isVisible(Addresses.services(namespace));
  }

  @Override
  public boolean isCallerSpecific() {
    return !fullyVisible;
  }

  /** Returns the visible services that have instances, sorted by name. */
  public Stream<ServiceView> services() {
    return node == null
        ? Stream.empty()
        : node.children().entrySet().stream()
            .map(child -> new ServiceView(state, namespace, child.getKey(), child.getValue()))
            .filter(service -> !service.name().equals(AgentOptions.NODES_SERVICE))
            .filter(service -> service.size() > 0)
            .filter(this::isVisible);
  }

  /** Returns the visible services that have an instance with a {@code host:name} id, by name. */
  public Stream<ServiceView> servicesWithId(String id) {
    return servicesOf(state.tree().instances().withId(namespace, id));
  }

  /** Like {@link #servicesWithId}, for all ids that start with {@code host:}. */
  public Stream<ServiceView> servicesWithIdPrefix(String prefix) {
    return servicesOf(state.tree().instances().withIdPrefix(namespace, prefix));
  }

  /** Like {@link #servicesWithId}, for all ids that end with {@code :name}. Scans the ids. */
  public Stream<ServiceView> servicesWithIdSuffix(String suffix) {
    Stream<Path> all = state.tree().instances().withIdPrefix(namespace, "");
    return servicesOf(all.filter(instance -> instance.name().endsWith(suffix)));
  }

  /** Returns whether more than so many instances and node records have an id with the prefix. */
  public boolean hasMoreIdsThan(int count, String prefix) {
    return state.tree().instances().withIdPrefix(namespace, prefix).limit(count + 1L).count()
        > count;
  }

  private Stream<ServiceView> servicesOf(Stream<Path> instances) {
    return instances
        .map(instance -> instance.parent().name())
        .filter(name -> !name.equals(AgentOptions.NODES_SERVICE))
        .sorted()
        .distinct()
        .map(name -> ServiceView.at(state, namespace, name))
        .filter(this::isVisible);
  }

  /** Returns the visible services whose names differ from the text at most in case. */
  public Stream<ServiceView> servicesIgnoringCase(String text) {
    return ServiceView.ignoringCase(state, namespace, text).stream().filter(this::isVisible);
  }

  /** Returns the latest revision that created or deleted a service. */
  public long servicesVersion() {
    return node == null ? Versioned.ABSENT : node.stat().childrenRevision();
  }

  /** Returns the Consul nodes and standalone checks, even if they are not {@link #isVisible}. */
  public ServiceView nodeRecords() {
    return ServiceView.at(state, namespace, AgentOptions.NODES_SERVICE);
  }

  public boolean isVisible(ServiceView service) {
    return fullyVisible || isVisible(Addresses.service(namespace, service.name()));
  }

  private boolean isVisible(Address address) {
    return verbs.stream().anyMatch(verb -> call.isAllowed(verb, address));
  }

  /** Returns why the caller's own host is in maintenance, or null if it is not. */
  public @Nullable String callerMaintenance() {
    String address = call.caller().address();
    return address.isEmpty() ? null : HostMaintenance.maintenanceReason(state, address);
  }
}
