package dev.muster.service.discovery;

import dev.muster.access.Address;
import dev.muster.access.Verb;
import dev.muster.core.State;
import dev.muster.discovery.Hosts;
import dev.muster.discovery.InstanceKey;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The services of a namespace that one caller may see, at one revision. */
public final class NamespaceView extends CatalogView {
  private final String namespace;
  private final Call call;
  private final Set<Verb> verbs;
  private final boolean complete;

  NamespaceView(State state, String namespace, Call call, Set<Verb> verbs) {
    super(state, state.tree().find(InstanceKey.namespacePath(namespace)));
    this.namespace = namespace;
    this.call = call;
    this.verbs = verbs;
    this.complete = isVisible(Addresses.services(namespace));
  }

  /** Returns whether nothing is hidden. Only then may callers share an encoding. */
  public boolean isComplete() {
    return complete;
  }

  /** Returns the visible services that have instances, sorted by name. */
  public Stream<ServiceView> services() {
    return services(service -> service.size() > 0);
  }

  /**
   * Returns the visible services that pass a test, which runs before the slower permission check.
   */
  public Stream<ServiceView> services(Predicate<ServiceView> test) {
    return node == null
        ? Stream.empty()
        : node.children().entrySet().stream()
            .map(child -> new ServiceView(state, namespace, child.getKey(), child.getValue()))
            .filter(test)
            .filter(service -> complete || isVisible(Addresses.service(namespace, service.name())));
  }

  private boolean isVisible(Address address) {
    return verbs.stream().anyMatch(verb -> call.may(verb, address));
  }

  /** Returns why the caller's own host is in maintenance, or null if it is not. */
  public @Nullable String callerMaintenance() {
    String address = call.caller().address();
    return address.isEmpty() ? null : Hosts.maintenance(state, address);
  }
}
