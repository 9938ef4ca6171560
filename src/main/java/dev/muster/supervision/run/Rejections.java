package dev.muster.supervision.run;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.item.Configs;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the published items that processes have rejected. A rejected canary halts its rollout. */
public final class Rejections {
  private Rejections() {}

  /**
   * An item's published revision that processes cannot use.
   *
   * @param applications those of the processes, as far as they are known
   * @param failures one per client, sorted by name; never empty
   * @param firstInstance the instance that names the first failure's process, if it has one
   */
  public record Rejection(
      String namespace,
      String item,
      long revision,
      SortedSet<String> applications,
      List<Failure> failures,
      @Nullable RegisteredInstance firstInstance) {}

  /** Visits every item that has delivery records, so call it on a worker. */
  public static List<Rejection> find(
      ReplicatedStore store, State state, RegisteredInstance.Decoder decoder) {
    // A client without a record has ended long ago, unless it could not get one.
    boolean recordsAll = Processes.freeBytes(state, store.capacityBytes()) > 0;
    List<Rejection> found = new ArrayList<>();
    for (String namespace : state.tree().children(Deliveries.ALL).keySet()) {
      List<String> items = Runs.mayBeRejected(state, namespace);
      if (!items.isEmpty()) {
        var runs = new Runs(state, namespace, decoder);
        items.forEach(item -> found.add(of(state, namespace, item, runs, recordsAll)));
      }
    }
    found.removeIf(each -> each.failures.isEmpty());
    return found;
  }

  private static Rejection of(
      State state, String namespace, String item, Runs runs, boolean recordsAll) {
    long revision = Configs.revision(state, Configs.path(namespace, item));
    SortedSet<String> applications = new TreeSet<>();
    List<Failure> failures = new ArrayList<>();
    Map<String, Boolean> refuted = new HashMap<>();
    for (Failure failure : Runs.failures(state, namespace, Map.of(item, revision))) {
      ClientProcess process = runs.processes().find(failure.client(), item);
      String application =
          process == null ? "" : Objects.requireNonNullElse(process.application(), "");
      boolean isOver =
          process == null
              ? recordsAll
              : runs.of(process).isOver()
                  && refuted.computeIfAbsent(
                      application,
                      name ->
                          isRefuted(
                              item,
                              revision,
                              runs.processes().ofApplication(name).stream().map(runs::of)));
      if (!isOver) {
        failures.add(failure);
        applications.add(application);
      }
    }
    applications.remove("");
    RegisteredInstance first =
        failures.isEmpty() ? null : runs.processes().onlyInstanceOf(failures.get(0).client());
    return new Rejection(namespace, item, revision, applications, failures, first);
  }

  /**
   * Returns whether an ended run's rejection of a revision no longer matters. The value may be why
   * the run has ended, so the rejection stands until a running process of the same application has
   * applied that revision.
   */
  static boolean isRefuted(String item, long revision, Stream<Run> peers) {
    return peers
        .filter(each -> !each.isEnded())
        .flatMap(each -> Stream.ofNullable(each.items().get(item)))
        .map(RunItem::last)
        .anyMatch(last -> last.revision() == revision && last.use().isApplied());
  }
}
