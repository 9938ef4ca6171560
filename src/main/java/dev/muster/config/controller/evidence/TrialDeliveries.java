package dev.muster.config.controller.evidence;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.history.Releases;
import dev.muster.store.core.State;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The delivery records of a trial's items, by client. */
public final class TrialDeliveries {
  /** A client that reports several items has the last of their results in this list. */
  private static final List<Result> BEST_FIRST =
      List.of(Result.APPLIED, Result.RECEIVED, Result.NEEDS_RESTART, Result.FAILED);

  private final State state;
  private final Trial trial;

  /** Each client's records by item, newest first. */
  private final Map<String, SortedMap<String, List<DeliveryRecord>>> deliveries =
      new LinkedHashMap<>();

  public TrialDeliveries(State state, Trial trial) {
    this.state = state;
    this.trial = trial;
    for (String item : trial.items()) {
      for (Deliveries.Recipient each : Deliveries.recipients(state, trial.namespace(), item)) {
        deliveries
            .computeIfAbsent(each.client(), first -> new TreeMap<>())
            .put(item, each.records());
      }
    }
  }

  public Set<String> clients() {
    return deliveries.keySet();
  }

  /** Returns the items of which a client has received any revision. */
  public SortedSet<String> items(String client) {
    return new TreeSet<>(deliveriesTo(client).keySet());
  }

  /** Returns the age of a client's latest record. */
  public long ageMillis(String client, LongUnaryOperator ageOf) {
    return deliveriesTo(client).values().stream()
        .mapToLong(records -> ageOf.applyAsLong(records.get(0).millis()))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  private Map<String, List<DeliveryRecord>> deliveriesTo(String client) {
    return deliveries.getOrDefault(client, Collections.emptySortedMap());
  }

  /** Returns the worst result of a client for the change, or null if it has not received it. */
  public @Nullable Result result(String client, Set<String> items) {
    int worst = -1;
    for (var item : deliveriesTo(client).entrySet()) {
      Long revision = items.contains(item.getKey()) ? trial.revisions().get(item.getKey()) : null;
      for (DeliveryRecord each : item.getValue()) {
        if (revision != null && each.revision() == revision) {
          worst = Math.max(worst, BEST_FIRST.indexOf(each.result()));
        }
      }
    }
    return worst < 0 ? null : BEST_FIRST.get(worst);
  }

  /** Returns whether a client uses the latest revision of an item only after a restart. */
  public boolean awaitsRestart(String client) {
    return deliveriesTo(client).values().stream()
        .anyMatch(records -> records.get(0).result() == Result.NEEDS_RESTART);
  }

  /**
   * Returns whether a process needs a restart for what it is served instead of the change. The loss
   * of an added item can only be reported on another one.
   */
  boolean awaitsRestartWithoutChange(ClientProcess process) {
    return awaitsRestart(process.client())
        || (!trial.additions().isEmpty()
            && process
                .items()
                .flatMap(item -> Deliveries.recipients(state, trial.namespace(), item).stream())
                .anyMatch(
                    each ->
                        each.client().equals(process.client())
                            && each.last().result() == Result.NEEDS_RESTART));
  }

  /**
   * Returns whether a client has last applied an earlier canary of an item, which was never
   * published.
   */
  boolean runsAbandonedCanary(String client) {
    for (var item : deliveriesTo(client).entrySet()) {
      long applied =
          item.getValue().stream()
              .filter(each -> each.result() == Result.APPLIED)
              .mapToLong(DeliveryRecord::revision)
              .findFirst()
              .orElse(0);
      Releases.Release published = Releases.latest(state, trial.namespace(), item.getKey());
      if (applied < trial.revision() && applied > (published == null ? 0 : published.revision())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether only a build can apply the rest of a client's latest revision. */
  boolean needsBuild(String client) {
    return deliveriesTo(client).values().stream()
        .anyMatch(records -> records.get(0).keys().isBuildOnly());
  }

  boolean isOverridden(String client) {
    return deliveriesTo(client).values().stream()
        .anyMatch(records -> records.get(0).isOverridden());
  }

  /** Returns whether a client has shown that it reports results. */
  boolean hasReported(String client) {
    return deliveriesTo(client).values().stream()
        .flatMap(List::stream)
        .anyMatch(each -> each.result() != Result.RECEIVED);
  }
}
