package dev.muster.service.timeline;

import dev.muster.config.application.process.Processes;
import dev.muster.service.config.rollout.RegisteredInstances;
import dev.muster.store.core.State;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.subscription.SubscriptionRegistry;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Finds the services that an application's processes watch, or have recently looked up. */
public final class WatchedServices {
  private WatchedServices() {}

  /**
   * Returns a test of a service's name. A consumer that is no known process, such as a plain
   * lookup, counts for each application at its address. If consumers are missing from the listing,
   * the application may watch any service.
   */
  public static Predicate<String> of(
      State state,
      String namespace,
      String application,
      SubscriptionListing<ServiceConsumer> consumers) {
    Processes processes = Processes.of(state, namespace, new RegisteredInstances());
    Set<String> addresses = new HashSet<>();
    processes.ofApplication(application).forEach(each -> addresses.add(each.identity().address()));
    processes.instances(application).forEach(each -> addresses.add(each.address()));
    // Eureka's and Consul's clients ignore case.
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (ServiceConsumer consumer : consumers.entries()) {
      String client = consumer.identity().client();
      Set<String> runs = client == null ? Set.of() : processes.applicationsOf(client);
      if (runs.isEmpty()
          ? addresses.contains(consumer.identity().address())
          : runs.contains(application)) {
        names.addAll(consumer.services());
      }
    }
    boolean mayWatchAll =
        consumers.untracked() > 0
            || !consumers.silentNodes().isEmpty()
            || names.contains(SubscriptionRegistry.ALL_SERVICES);
    return service -> mayWatchAll || names.contains(service);
  }
}
