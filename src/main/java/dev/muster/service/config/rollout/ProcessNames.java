package dev.muster.service.config.rollout;

import dev.muster.access.permission.Verb;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Translates between a process's name and its client's. People know a process by the ID of its
 * instance, such as {@code cart-1}, while deliveries and rollouts record the name that its client
 * sends, such as {@code cart@cart-1}. A process without an instance of its own has only the latter.
 *
 * <p>It joins the namespace's processes, so create it on a worker.
 */
public final class ProcessNames {
  private final Call call;
  private final State state;
  private final String namespace;
  private final Processes processes;

  public ProcessNames(Call call, State state, String namespace) {
    this.call = call;
    this.state = state;
    this.namespace = namespace;
    this.processes = Processes.of(state, namespace, new RegisteredInstances());
  }

  /** Returns the ID of a client's instance, or null if it has none, several or a hidden one. */
  public @Nullable String instanceOf(@Nullable String client) {
    RegisteredInstance instance = client == null ? null : processes.onlyInstanceOf(client);
    return instance != null && isVisible(instance) ? instance.id() : null;
  }

  String nameOf(String client) {
    return Objects.requireNonNullElse(instanceOf(client), client);
  }

  /**
   * Returns the clients that a name selects: the one with that name, and that of the instance with
   * that ID. Several services can use an ID, so the item's readers take precedence.
   */
  List<String> clientsNamed(String name, String item) {
    List<String> named = named(name, readersOf(item));
    return named.isEmpty() ? named(name, processes.all()) : named;
  }

  /**
   * Returns the clients that the names of a rollout's targets select. Fails if one selects none,
   * unless no named client is known to read the item: its first processes may be yet to start.
   *
   * @param watchers the clients that watch the item. The newest ones may have no record yet
   */
  SortedSet<String> select(Set<String> names, String item, List<String> watchers) {
    Rollout running = Rollouts.find(state, namespace, item);
    Set<String> known = new HashSet<>(watchers);
    Deliveries.recipients(state, namespace, item).forEach(each -> known.add(each.client()));
    if (running != null) {
      known.addAll(running.plan().audience().clients());
    }
    SortedSet<String> clients = new TreeSet<>();
    for (String name : names) {
      List<String> named = clientsNamed(name, item);
      if (named.isEmpty() && !known.contains(name)) {
        requireNoReader(name, item, watchers);
      }
      clients.addAll(named.isEmpty() ? List.of(name) : named);
    }
    return clients;
  }

  private void requireNoReader(String unknown, String item, List<String> watchers) {
    if (!watchers.isEmpty() || readersOf(item).stream().anyMatch(each -> !each.isEnded())) {
      throw MusterException.invalidParameter(
          "clients",
          "names '%s', but no known process has that name. Name one of the item's listeners, or select processes that start later with 'where' or 'addresses'"
              .formatted(unknown));
    }
  }

  private List<ClientProcess> readersOf(String item) {
    return processes.concernedBy(Set.of(item), Set.of()).stream()
        .filter(each -> each.items().anyMatch(item::equals))
        .toList();
  }

  private List<String> named(String name, List<ClientProcess> candidates) {
    return candidates.stream()
        .filter(each ->
            each.client().equals(name)
                || each.instances().stream()
                    .anyMatch(own -> own.id().equals(name) && isVisible(own)))
        .map(ClientProcess::client)
        .toList();
  }

  private boolean isVisible(RegisteredInstance instance) {
    return call.isAllowed(Verb.READ, Addresses.service(namespace, instance.service()));
  }
}
