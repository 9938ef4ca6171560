package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * The clients and services that must be joined again after some of them have changed.
 *
 * <p>A process can only get an instance of a service that it is {@linkplain InstanceJoin#links
 * linked} to. It may compete for that instance with any other process that is linked to the
 * service, so the scope follows links in both directions. It usually ends up as one application.
 */
final class JoinScope {
  /** Following a longer chain of links would cost more than a join of everything. */
  private static final int SEARCHES_MAX = 8;

  private final ProcessIndex index;
  private final ServiceCatalog catalog;
  private final Set<String> clients = new HashSet<>();
  private final Set<String> services = new HashSet<>();
  private final Set<String> followedNames = new HashSet<>();

  /** The links of added clients, whose services have not been searched for yet. */
  private final Set<String> openLinks = new HashSet<>();

  JoinScope(ProcessIndex index, ServiceCatalog catalog) {
    this.index = index;
    this.catalog = catalog;
  }

  /** Adds what differs from another state, with the links that it had there. */
  void addChangesSince(ProcessIndex oldIndex, ServiceCatalog oldCatalog) {
    for (String client : index.changedClients(oldIndex)) {
      addClient(client);
      openLinksOf(oldIndex.ofClient(client));
    }
    for (String service : catalog.changedServices(oldCatalog)) {
      addService(service);
      addClientsOf(oldCatalog.instances(service));
    }
  }

  /** Adds all that is linked to the scope, directly or not. */
  private void followLinks() {
    for (int i = 0; i < SEARCHES_MAX && !openLinks.isEmpty(); i++) {
      List<String> found =
          catalog.services().stream()
              .filter(each -> !services.contains(each) && hasOpenLink(each))
              .toList();
      openLinks.clear();
      found.forEach(this::addService);
    }
    if (!openLinks.isEmpty()) {
      clients.addAll(index.clients());
      services.addAll(catalog.services());
    }
  }

  /** Returns the clients, including those that no longer have a record. */
  Set<String> clients() {
    return clients;
  }

  InstanceJoin toJoin(BiPredicate<Identity, RegisteredInstance> trust) {
    followLinks();
    return new InstanceJoin(
        ProcessIndex.visit(clients.stream().map(index::ofClient).flatMap(List::stream).toList()),
        catalog,
        catalog.services().stream().filter(services::contains).toList(),
        trust);
  }

  void addClient(String client) {
    if (clients.add(client)) {
      openLinksOf(index.ofClient(client));
    }
  }

  private void openLinksOf(List<ClientProcess> processes) {
    processes.stream().flatMap(InstanceJoin::links).forEach(openLinks::add);
  }

  private void addService(String service) {
    services.add(service);
    index.linkedTo(service).forEach(this::addClient);
    addClientsOf(catalog.instances(service));
  }

  private void addClientsOf(List<RegisteredInstance> instances) {
    instances.stream()
        .flatMap(each -> Stream.of(each.client(), each.id(), each.address(), each.registeredFrom()))
        .filter(Objects::nonNull)
        .filter(followedNames::add)
        .forEach(name -> index.linkedTo(name).forEach(this::addClient));
  }

  /** The instances' names have no index, because a catalog can be much larger than the fleet. */
  private boolean hasOpenLink(String service) {
    return openLinks.contains(service)
        || catalog.instances(service).stream()
            .anyMatch(each ->
                openLinks.contains(each.client())
                    || openLinks.contains(each.id())
                    || openLinks.contains(each.address())
                    || openLinks.contains(each.registeredFrom()));
  }
}
