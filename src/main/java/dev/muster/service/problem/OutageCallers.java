package dev.muster.service.problem;

import dev.muster.discovery.catalog.Failover;
import dev.muster.service.problem.ProblemKind.Harm;
import dev.muster.service.problem.ProblemKind.Severity;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.subscription.SubscriptionRegistry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Rates a service that is down by its callers, whether they watch it, look it up or ask DNS. Only
 * the nodes' memory shows them, so this is not part of the scan of a state.
 *
 * @param called returns the names of the services below a path that have a caller on any node
 */
record OutageCallers(Function<Path, CompletableFuture<Set<String>>> called) {

  /** Returns the same problems in the same order, with the outages rated. */
  CompletableFuture<List<Finding>> rate(State state, List<Finding> found) {
    Map<String, CompletableFuture<Set<String>>> byNamespace = new HashMap<>();
    for (Finding each : found) {
      if (dependsOnCallers(each)) {
        byNamespace.computeIfAbsent(
            each.namespace(), name -> called.apply(NamespaceNodes.services(name)));
      }
    }
    Function<Finding, Set<String>> names =
        each -> Objects.requireNonNull(byNamespace.get(each.namespace())).join();
    return CompletableFuture.allOf(byNamespace.values().toArray(CompletableFuture[]::new))
        .thenApply(_ ->
            found.stream()
                .map(each -> dependsOnCallers(each) ? rate(state, each, names.apply(each)) : each)
                .toList());
  }

  private static boolean dependsOnCallers(Finding problem) {
    return problem.kind().isOutage() && problem.severity() != Severity.CRITICAL;
  }

  /**
   * An outage is critical if a client asks for the service by name, and gets no other region's
   * instances. A client that reads all services may or may not call this one, so it pages nobody.
   * If no client can be a caller, the end of a laptop's or a job's service is harmless.
   */
  private static Finding rate(State state, Finding outage, Set<String> called) {
    if (called.contains(outage.subject())) {
      Path service = NamespaceNodes.services(outage.namespace()).trustedChild(outage.subject());
      boolean hasFailedOver = Failover.of(state.tree().find(service)) == Failover.REACHABLE;
      return hasFailedOver ? outage : outage.rated(Severity.CRITICAL, Harm.NOW);
    }
    boolean isHarmless =
        outage.kind() == ProblemKind.SERVICE_ENDED
            && outage.severity() == Severity.NOTICE
            && !called.contains(SubscriptionRegistry.ALL_SERVICES);
    return isHarmless ? outage.rated(Severity.NOTICE, Harm.NONE) : outage;
  }
}
