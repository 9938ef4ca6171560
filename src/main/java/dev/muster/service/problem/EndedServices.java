package dev.muster.service.problem;

import static dev.muster.concurrent.Blocking.await;

import dev.muster.store.core.Path;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.subscription.SubscriptionRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tells the end of a laptop's or a job's service from an outage. A service without an owner that
 * has ended harms nobody if no client asks for it. Only the nodes' memory shows that, so it is not
 * part of the scan of a state.
 *
 * @param consumers lists the clients of the services below a path, on all nodes
 */
record EndedServices(
    Function<Path, CompletableFuture<SubscriptionListing<ServiceConsumer>>> consumers) {

  /** Returns the same problems, but without harm where nobody asks for an ended service. Blocks. */
  List<Finding> rate(List<Finding> found) {
    Map<String, CompletableFuture<Set<String>>> wanted = new HashMap<>();
    for (Finding each : found) {
      if (each.kind() == ProblemKind.SERVICE_ENDED && !wanted.containsKey(each.namespace())) {
        var listing = consumers.apply(NamespaceNodes.services(each.namespace()));
        wanted.put(each.namespace(), listing.thenApply(EndedServices::names));
      }
    }
    return found.stream().map(each -> rate(each, wanted)).toList();
  }

  private static Finding rate(Finding problem, Map<String, CompletableFuture<Set<String>>> wanted) {
    var names = wanted.get(problem.namespace());
    if (problem.kind() != ProblemKind.SERVICE_ENDED || names == null) {
      return problem;
    }
    Set<String> asked = await(names);
    return asked.contains(problem.subject()) || asked.contains(SubscriptionRegistry.ALL_SERVICES)
        ? problem
        : problem.withoutHarm();
  }

  /** Returns the names that clients ask for. A client that is unknown may ask for any service. */
  private static Set<String> names(SubscriptionListing<ServiceConsumer> listing) {
    // Eureka's and Consul's clients ignore case.
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    listing.entries().forEach(consumer -> names.addAll(consumer.services()));
    if (listing.untracked() > 0 || !listing.silentNodes().isEmpty()) {
      names.add(SubscriptionRegistry.ALL_SERVICES);
    }
    return names;
  }
}
