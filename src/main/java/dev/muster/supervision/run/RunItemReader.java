package dev.muster.supervision.run;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Reading;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.FailureKind;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.delivery.ItemDeliveries;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.supervision.run.RunItem.Receipt;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns delivery records into what a run has of its items. It has the guesses for the clients that
 * cannot report, or that read only once. Use it for one state only. Not thread-safe.
 */
final class RunItemReader {
  private final State state;
  private final String namespace;
  private final @Nullable Node rollouts;
  private final Map<String, ItemDeliveries> deliveries = new HashMap<>();
  private final Map<String, Optional<Node>> published = new HashMap<>();

  RunItemReader(State state, String namespace) {
    this.state = state;
    this.namespace = namespace;
    this.rollouts = state.tree().find(Rollouts.path(namespace));
  }

  /** Returns the items that a process reads, and those of some others that it has received. */
  SortedMap<String, RunItem> of(
      ClientProcess process, Collection<String> others, long startMillis) {
    ProcessRecord.Identity identity = process.identity();
    Map<String, List<Long>> recorded = new HashMap<>();
    Set<String> layers = new HashSet<>();
    for (Reading reading : process.readings().toList()) {
      reading
          .revisions()
          .forEach((name, revision) ->
              recorded.computeIfAbsent(name, first -> new ArrayList<>(1)).add(revision));
      if (reading.isEffective()) {
        layers.addAll(reading.revisions().keySet());
      }
    }
    for (String name : others) {
      // An item that the record lacks is a new layer, or one that a change has deleted.
      if (recorded.putIfAbsent(name, List.of()) == null
          && process.readings().anyMatch(Reading::isEffective)) {
        layers.add(name);
      }
    }
    var recipient = new Audience.Recipient(process.client(), identity.address(), identity.labels());
    SortedMap<String, RunItem> items = new TreeMap<>();
    recorded.forEach((name, revisions) -> {
      List<DeliveryRecord> records = deliveries(name).of(process.client());
      if (identity.kind() == Kind.READS_ONCE || records.isEmpty()) {
        records = byProcessRecord(process.client(), revisions, records, startMillis);
      }
      // Muster's own clients report on what they watch, but not on an item that they only get.
      boolean isReporting =
          identity.kind() == Kind.OWN && (layers.contains(name) || hasReport(records));
      if (!records.isEmpty()) {
        items.put(name, item(name, recipient, isReporting, records));
      }
    });
    return items;
  }

  /** Returns those of some items that a client without a record has received. */
  SortedMap<String, RunItem> of(String client, Collection<String> names) {
    SortedMap<String, RunItem> items = new TreeMap<>();
    for (String name : names) {
      List<DeliveryRecord> records = deliveries(name).of(client);
      if (!records.isEmpty()) {
        var recipient = new Audience.Recipient(client, "", Map.of());
        items.put(name, item(name, recipient, hasReport(records), records));
      }
    }
    return items;
  }

  private static boolean hasReport(List<DeliveryRecord> records) {
    return records.stream().anyMatch(each -> each.result() != Result.RECEIVED);
  }

  /**
   * Returns what a process has by its own record. For a client that reads once, that is more exact
   * than the deliveries, which may belong to an earlier start under its name. Only the failures
   * that the server has reported on its behalf are kept, and a later one comes first.
   */
  private static List<DeliveryRecord> byProcessRecord(
      String client, List<Long> revisions, List<DeliveryRecord> delivered, long startMillis) {
    List<DeliveryRecord> records = new ArrayList<>();
    for (long revision : revisions) {
      records.add(
          delivered.stream()
              .filter(each -> each.revision() == revision)
              .findFirst()
              .orElseGet(
                  () -> new DeliveryRecord(client, revision, Result.RECEIVED, "", startMillis)));
    }
    for (DeliveryRecord each : delivered) {
      if (each.result() == Result.FAILED && !revisions.contains(each.revision())) {
        boolean isLatest =
            each.equals(delivered.get(0))
                && revisions.stream().allMatch(at -> at < each.revision());
        records.add(isLatest ? 0 : records.size(), each);
      }
    }
    return records;
  }

  private RunItem item(
      String name,
      Audience.Recipient recipient,
      boolean isReporting,
      List<DeliveryRecord> records) {
    Node node =
        published
            .computeIfAbsent(name, any -> Optional.ofNullable(Configs.find(state, namespace, name)))
            .orElse(null);
    Node served = Rollouts.select(rollouts, name, node, recipient);
    return new RunItem(
        name,
        served == null ? 0 : served.stat().modifiedRevision(),
        isReporting,
        records.stream().map(each -> receipt(name, each, isReporting)).toList());
  }

  static Use use(DeliveryRecord record, boolean isReporting) {
    return switch (record.result()) {
      case RECEIVED -> isReporting ? Use.UNCONFIRMED : Use.RECEIVED;
      case APPLIED -> Use.APPLIED;
      case NEEDS_RESTART -> Use.NEEDS_RESTART;
      case FAILED -> Use.REJECTED;
    };
  }

  private Receipt receipt(String item, DeliveryRecord record, boolean isReporting) {
    Use use = use(record, isReporting);
    Failure failure = use == Use.REJECTED ? failure(item, record) : null;
    return new Receipt(record.revision(), use, record.keys(), failure, record.millis());
  }

  /** Returns the failures that clients have last reported on a revision, sorted by client. */
  List<Failure> failures(String item, long revision) {
    return Deliveries.failures(state, namespace, item, revision).stream()
        .map(each -> failure(item, each))
        .toList();
  }

  private Failure failure(String item, DeliveryRecord record) {
    Map<Boolean, Long> firstMillis = new HashMap<>();
    Deliveries.history(state, namespace, item, record.revision(), record.client())
        .filter(each -> each.result() != Result.RECEIVED)
        .forEach(
            each -> firstMillis.merge(each.result() == Result.FAILED, each.millis(), Math::min));
    return new Failure(
        record.client(),
        item,
        record.failureKind() == FailureKind.FAILED_START,
        record.failure(),
        record.millis(),
        firstMillis.getOrDefault(true, record.millis()),
        firstMillis.get(false));
  }

  /** Returns the clients that have received any revision of an item, sorted by name. */
  Set<String> recipients(String item) {
    return deliveries(item).clients();
  }

  private ItemDeliveries deliveries(String item) {
    return deliveries.computeIfAbsent(item, first -> new ItemDeliveries(state, namespace, item));
  }
}
