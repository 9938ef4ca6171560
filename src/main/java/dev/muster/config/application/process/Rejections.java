package dev.muster.config.application.process;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Feature;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Finds the published items that processes have rejected. A rejected canary halts its rollout. */
public final class Rejections {
  private Rejections() {}

  /**
   * An item's published revision that processes cannot use.
   *
   * @param applications those of the processes, as far as they are known
   * @param failures one per client, sorted by name; never empty
   */
  public record Rejection(
      String namespace,
      String item,
      long revision,
      SortedSet<String> applications,
      List<DeliveryRecord> failures) {}

  /** Visits every item that has delivery records, so call it on a worker. */
  public static List<Rejection> find(
      ReplicatedStore store, State state, RegisteredInstance.Decoder decoder) {
    // A client without a record has ended long ago, unless it could not get one.
    boolean recordsAll =
        state.settings().has(Feature.PROCESSES)
            && Processes.freeBytes(state, store.capacityBytes()) > 0;
    List<Rejection> found = new ArrayList<>();
    for (String namespace : state.tree().children(Deliveries.ALL).keySet()) {
      for (String segment : state.tree().children(Deliveries.of(namespace)).keySet()) {
        String item = Segments.decode(segment);
        long revision = Configs.revision(state, Configs.path(namespace, item));
        if (revision == 0 || !Deliveries.hasFailure(state, namespace, item, revision)) {
          continue;
        }
        Processes processes = Processes.of(state, namespace, decoder);
        Map<String, Recipient> recipients =
            Deliveries.recipients(state, namespace, item).stream()
                .collect(Collectors.toMap(Recipient::client, Function.identity()));
        SortedSet<String> applications = new TreeSet<>();
        List<DeliveryRecord> failures = new ArrayList<>();
        for (DeliveryRecord failure : Deliveries.failures(state, namespace, item, revision)) {
          ClientProcess process = processes.find(failure.client(), item);
          if (process == null ? !recordsAll : stands(processes, process, revision, recipients)) {
            failures.add(failure);
            if (process != null && process.application() != null) {
              applications.add(process.application());
            }
          }
        }
        if (!failures.isEmpty()) {
          found.add(new Rejection(namespace, item, revision, applications, failures));
        }
      }
    }
    return found;
  }

  /**
   * Returns whether a process's rejection of a revision still matters. The value may be why the
   * process has ended, so its rejection stands until a running process of the same application has
   * applied that revision.
   */
  static boolean stands(
      Processes processes,
      ClientProcess process,
      long revision,
      Map<String, Recipient> recipients) {
    return !process.isEnded()
        || processes.ofApplication(Objects.requireNonNullElse(process.application(), "")).stream()
            .filter(other -> !other.isEnded())
            .map(other -> recipients.get(other.client()))
            .filter(Objects::nonNull)
            .map(Recipient::last)
            .noneMatch(last -> last.revision() == revision && last.result() == Result.APPLIED);
  }
}
