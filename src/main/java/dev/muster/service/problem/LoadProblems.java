package dev.muster.service.problem;

import dev.muster.config.check.FailingReads;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the running applications whose configuration fails to load. Their processes cannot report
 * that, because they never receive the change. Not thread-safe.
 */
final class LoadProblems {
  private final Secrets secrets;
  private final Map<String, FailingReads> byNamespace = new HashMap<>();

  LoadProblems(Secrets secrets) {
    this.secrets = secrets;
  }

  List<Finding> find(State state) {
    Set<String> namespaces = state.tree().children(NamespaceNodes.PROCESSES).keySet();
    byNamespace.keySet().retainAll(namespaces);
    List<Finding> found = new ArrayList<>();
    for (String namespace : namespaces) {
      FailingReads reads =
          byNamespace.computeIfAbsent(namespace, name -> new FailingReads(name, secrets));
      reads.find(state).entrySet().stream()
          .map(failure -> problem(failure.getKey(), failure.getValue()))
          .distinct()
          .sorted(Comparator.comparing(Finding::subject).thenComparing(Finding::detail))
          .forEach(found::add);
    }
    return found;
  }

  private static Finding problem(ClientSpec request, String reason) {
    String profiles =
        request.profiles().isEmpty()
            ? ""
            : "with --profile " + String.join(",", request.profiles()) + ", ";
    return ProblemKind.CONFIG_BROKEN.at(
        request.namespace(), request.app(), profiles + "because " + reason);
  }
}
