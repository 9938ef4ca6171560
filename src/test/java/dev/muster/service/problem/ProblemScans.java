package dev.muster.service.problem;

import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.service.problem.ProblemView.ListedProblem;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ServiceConsumer;
import dev.muster.subscription.SubscriptionListing;
import dev.muster.supervision.traffic.Traffic;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Scans a store for the problems of quotas, services and changes, as one node does. */
public final class ProblemScans {
  private final ReplicatedStore store;
  private Map<DataProblems.Step, Long> waits = Map.of();

  public ProblemScans(ReplicatedStore store) {
    this.store = store;
  }

  public List<String> next() {
    return alerting(scan());
  }

  /** Returns the kind and the subject of all problems, including notices. */
  public List<String> kinds() {
    return scan().stream().map(at -> at.kind() + " " + at.subject()).toList();
  }

  /** Returns the details of all problems, including notices. */
  public List<String> details() {
    return all().stream().map(Finding::detail).toList();
  }

  public List<Finding> ofService(String name) {
    return scan().stream().filter(each -> each.subject().equals(name)).toList();
  }

  /** Like {@link #next}, with the problems of restarts. */
  public List<String> withRestarts() {
    return alerting(all());
  }

  /** Returns a source of the details of the problems that request counts show, as on one node. */
  public Supplier<List<String>> ofCounts(Traffic traffic) {
    var requests = new RequestProblems(traffic, store.clock());
    return () -> requests.find(store.local()).stream().map(Finding::detail).toList();
  }

  /**
   * Returns a source of the whole list with its causes, as one node shows it.
   *
   * @param consumers returns the clients of the services
   */
  public Supplier<List<ListedProblem>> listed(
      Traffic traffic, Supplier<List<ServiceConsumer>> consumers) {
    var requests = new RequestProblems(traffic, store.clock());
    return () -> {
      State state = store.local();
      List<ServiceConsumer> clients = consumers.get();
      Set<String> called =
          clients.stream().flatMap(each -> each.services().stream()).collect(Collectors.toSet());
      List<Finding> found = scan();
      found.addAll(requests.find(state));
      ProblemView view = ProblemTexts.view();
      List<Finding> visible =
          view.select(
              new OutageCallers(_ -> CompletableFuture.completedFuture(called))
                  .rate(state, found)
                  .join());
      var listing = new SubscriptionListing<>(clients, clients.size(), 0, 0, new TreeSet<>());
      Map<Finding, List<Causes.Cause>> causes =
          visible.stream()
              .filter(each -> each.clues() != null)
              .collect(
                  Collectors.toMap(each -> each, each -> Causes.find(state, each, () -> listing)));
      return view.list(visible, true, causes).problems();
    };
  }

  private List<Finding> all() {
    List<Finding> found = scan();
    found.addAll(
        RestartProblems.find(
            store.local(), new EffectiveConfigs(new Secrets(MasterKeys.NONE)), found));
    return found;
  }

  private List<Finding> scan() {
    var scan = new DataProblems(store, store.local());
    List<Finding> found = scan.find(waits);
    waits = scan.waitingSinceMillis;
    return found;
  }

  /** Returns the kind and the subject of each critical problem and warning. */
  public static List<String> alerting(List<Finding> found) {
    return found.stream()
        .filter(at -> at.severity().compareTo(ProblemKind.Severity.WARNING) <= 0)
        .map(at ->
            (at.kind()
                    + " "
                    + (at.subject().isEmpty() ? String.join(",", at.items()) : at.subject()))
                .strip())
        .toList();
  }
}
