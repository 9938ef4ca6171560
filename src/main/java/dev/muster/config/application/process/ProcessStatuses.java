package dev.muster.config.application.process;

import dev.muster.config.application.ObservedRead;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.Deliveries.DeliveryRecord;
import dev.muster.config.delivery.Deliveries.Recipient;
import dev.muster.config.delivery.Deliveries.Result;
import dev.muster.config.delivery.KeyDisclosure;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Compares what the processes of a namespace run with what they would be served now. It reads each
 * item's delivery records and searches each distinct configuration once, however many applications
 * are asked about. Use it on a worker, and for one state only.
 */
public final class ProcessStatuses {
  private final State state;
  private final String namespace;
  private final Processes processes;
  private final EffectiveConfigs configs;
  private final Map<String, Map<String, Recipient>> recipients = new HashMap<>();
  private final Map<String, KeyDisclosure> disclosures = new HashMap<>();

  /** The items that apply to each effective configuration; empty if it cannot be computed. */
  private final Map<String, Optional<Set<String>>> layers = new HashMap<>();

  private @Nullable Map<String, List<ClientProcess>> unattributedByItem;
  private @Nullable Map<String, Long> losses;

  /**
   * What a process has of an item.
   *
   * @param revision the last one that it received, or 0
   * @param inUse the last revision that it did not reject or put off until a restart, or 0
   */
  public record ItemStatus(
      String item,
      long revision,
      long inUse,
      long published,
      @Nullable String failure,
      UnusedKeys keys,
      Status status) {}

  /**
   * One real process.
   *
   * @param process null for an instance whose configuration client is unknown
   * @param status the worst of its items, and of what is known apart from them
   */
  public record ProcessStatus(
      @Nullable ClientProcess process,
      @Nullable RegisteredInstance instance,
      List<String> profiles,
      List<ItemStatus> items,
      Status status) {
    public ProcessStatus with(Status other) {
      return new ProcessStatus(process, instance, profiles, items, other);
    }
  }

  public ProcessStatuses(
      State state, String namespace, Processes processes, EffectiveConfigs configs) {
    this.state = state;
    this.namespace = namespace;
    this.processes = processes;
    this.configs = configs;
  }

  /**
   * Returns an application's running processes, and the ended ones whose rejection {@linkplain
   * Rejections#stands stands}.
   *
   * @param ownItems a process that names no application counts if it reads one of these
   */
  public List<ProcessStatus> of(String application, Collection<String> ownItems) {
    List<ClientProcess> all = new ArrayList<>(processes.ofApplication(application));
    ownItems.stream()
        .flatMap(item -> unattributedByItem().getOrDefault(item, List.of()).stream())
        .distinct()
        .forEach(all::add);
    List<ProcessStatus> rows = new ArrayList<>();
    for (ClientProcess process : all) {
      if (process.isEnded()) {
        List<ItemStatus> rejected =
            items(process, null).stream().filter(item -> isStanding(process, item)).toList();
        if (!rejected.isEmpty()) {
          rows.add(new ProcessStatus(process, null, profiles(process), rejected, Status.REJECTING));
        }
      } else if (process.instances().isEmpty()) {
        rows.add(row(process, null));
      } else {
        process.instances().forEach(instance -> rows.add(row(process, instance)));
      }
    }
    processes
        .unjoined(application)
        .forEach(
            each -> rows.add(new ProcessStatus(null, each, List.of(), List.of(), Status.UNKNOWN)));
    return rows;
  }

  /**
   * Returns the status of an application: the worst of its processes. Without a process, nothing
   * shows that its configuration works.
   *
   * @param hasRollout whether a rollout, which may be paused or halted, changes or adds a file of
   *     it
   */
  public static Status overall(List<ProcessStatus> rows, boolean hasRollout) {
    Status worst =
        rows.stream().map(ProcessStatus::status).reduce(Status::worse).orElse(Status.UNKNOWN);
    return hasRollout ? worst.worse(Status.ROLLING_OUT) : worst;
  }

  private Map<String, List<ClientProcess>> unattributedByItem() {
    if (unattributedByItem == null) {
      Map<String, List<ClientProcess>> byItem = new HashMap<>();
      for (ClientProcess process : processes.unattributed()) {
        process
            .items()
            .forEach(item -> byItem.computeIfAbsent(item, any -> new ArrayList<>()).add(process));
      }
      unattributedByItem = byItem;
    }
    return unattributedByItem;
  }

  private boolean isStanding(ClientProcess process, ItemStatus item) {
    return item.status == Status.REJECTING
        && item.revision == item.published
        && Rejections.stands(processes, process, item.revision, recipients(item.item));
  }

  private ProcessStatus row(ClientProcess process, @Nullable RegisteredInstance instance) {
    Status status = Status.CURRENT;
    if (process.readings().anyMatch(each -> each.isEffective() && expected(each).isEmpty())) {
      status = Status.BEHIND; // It is served an error, and keeps what it had.
    } else if (process.records().stream().anyMatch(ProcessRecord::isPartial)
        || process.readings().findAny().isEmpty()) {
      status = Status.UNKNOWN;
    }
    List<ItemStatus> items = items(process, instance);
    if (items.isEmpty()
        && process.identity().kind() == Kind.OWN
        && process.readings().anyMatch(Reading::isEffective)
        && (instance == null || lastLoss(process) > instance.createdRevision())) {
      status = status.worse(Status.UNKNOWN); // It has no item on which to report a failure.
    }
    Status worst = items.stream().map(ItemStatus::status).reduce(status, Status::worse);
    return new ProcessStatus(process, instance, profiles(process), items, worst);
  }

  /** Returns the latest revision that deleted an item that a process had received, or 0. */
  private long lastLoss(ClientProcess process) {
    if (losses == null) {
      Map<String, Long> byClient = new HashMap<>();
      for (String segment : state.tree().children(Deliveries.of(namespace)).keySet()) {
        String item = Segments.decode(segment);
        Releases.Release deletion =
            published(item) == 0 ? Releases.latest(state, namespace, item) : null;
        if (deletion != null) {
          recipients(item)
              .keySet()
              .forEach(client -> byClient.merge(client, deletion.revision(), Math::max));
        }
      }
      losses = byClient;
    }
    return losses.getOrDefault(process.client(), 0L);
  }

  private List<String> profiles(ClientProcess process) {
    return process
        .readings()
        .filter(Reading::isEffective)
        .flatMap(
            each -> ((ObservedRead.Effective) each.read(namespace)).client().profiles().stream())
        .distinct()
        .toList();
  }

  private List<ItemStatus> items(ClientProcess process, @Nullable RegisteredInstance instance) {
    Map<String, ItemStatus> items = new TreeMap<>();
    for (Reading reading : process.readings().toList()) {
      reading
          .revisions()
          .forEach(
              (item, revision) -> {
                // A client that reads an item directly has nothing to load once it is deleted.
                if (reading.isEffective() || published(item) != 0 || canary(item) != null) {
                  items.putIfAbsent(item, item(process, instance, reading, item, revision));
                }
              });
      if (reading.isEffective()) {
        for (String item : expected(reading).orElse(Set.of())) {
          if (!reading.revisions().containsKey(item)) {
            Rollout canary = canary(item);
            Status status =
                canary != null && canary.isDeletion() ? Status.ROLLING_OUT : Status.BEHIND;
            items.put(
                item, new ItemStatus(item, 0, 0, published(item), null, UnusedKeys.NONE, status));
          }
        }
      }
    }
    return List.copyOf(items.values());
  }

  private ItemStatus item(
      ClientProcess process,
      @Nullable RegisteredInstance instance,
      Reading reading,
      String item,
      long recorded) {
    Recipient recipient = recipients(item).get(process.client());
    DeliveryRecord last = recipient == null ? null : recipient.last();
    Kind kind = process.identity().kind();
    // The process's own record has the latest revision of a client that reads once. A later
    // failure, which the server reports on its behalf, overrides it.
    if (last != null
        && kind == Kind.READS_ONCE
        && last.revision() != recorded
        && (last.result() != Result.FAILED || last.revision() < recorded)) {
      last = null;
    }
    long revision = last == null ? recorded : last.revision();
    Result result = last == null ? null : last.result();
    long published = published(item);
    Rollout canary = canary(item);
    boolean isCanary = canary != null && canary.revision() == revision;
    boolean hasReported =
        recipient != null
            && recipient.records().stream().anyMatch(each -> each.result() != Result.RECEIVED);
    // Muster's own clients report on what they watch, but not on an item that they only get.
    boolean reports = kind == Kind.OWN && (reading.isEffective() || hasReported);
    Status status;
    if (!isCanary && revision != published && (reports || !hasPublishedContent(item, revision))) {
      status = Status.BEHIND;
    } else if (result == Result.FAILED) {
      status = Status.REJECTING;
    } else if (isCanary) {
      status = Status.ROLLING_OUT;
    } else if (result == Result.NEEDS_RESTART) {
      status = Status.NEEDS_RESTART;
    } else if (reports && result != Result.APPLIED && (hasReported || applies(reading, item))) {
      status = Status.UNKNOWN;
    } else if (kind == Kind.READS_ONCE
        && process.instances().size() > 1
        && instance != null
        && instance.createdRevision() < revision) {
      status = Status.UNKNOWN; // Another process with the same name may have made the request.
    } else {
      status = Status.CURRENT;
    }
    String failure = last != null && result == Result.FAILED ? last.failure() : null;
    long inUse =
        recipient == null || last == null
            ? revision
            : recipient.records().stream()
                .filter(each -> each.result() == Result.APPLIED || each.result() == Result.RECEIVED)
                .mapToLong(DeliveryRecord::revision)
                .findFirst()
                .orElse(0);
    UnusedKeys keys = last == null ? UnusedKeys.NONE : disclosure(item).filter(last.keys());
    return new ItemStatus(item, revision, inUse, published, failure, keys, status);
  }

  /**
   * Returns whether a document of an item applies to an effective configuration. Servers up to
   * 0.6.0 listed only such items, so a process that is older than the upgrade has reported on no
   * others.
   */
  private boolean applies(Reading reading, String item) {
    return expected(reading).map(items -> items.contains(item)).orElse(true);
  }

  /** A client that compares contents does not load a release that repeats what it has. */
  private boolean hasPublishedContent(String item, long revision) {
    Node node = Configs.find(state, namespace, item);
    Releases.Release release = Releases.withContentOf(state, namespace, item, revision);
    return node != null && release != null && release.content().equals(node.data());
  }

  private long published(String item) {
    return Configs.revision(state, Configs.path(namespace, item));
  }

  private @Nullable Rollout canary(String item) {
    return Rollouts.find(state, namespace, item);
  }

  private Map<String, Recipient> recipients(String item) {
    return recipients.computeIfAbsent(
        item,
        first ->
            Deliveries.recipients(state, namespace, item).stream()
                .collect(Collectors.toMap(Recipient::client, Function.identity())));
  }

  private KeyDisclosure disclosure(String item) {
    return disclosures.computeIfAbsent(item, first -> new KeyDisclosure(state, namespace, item));
  }

  private Optional<Set<String>> expected(Reading reading) {
    return layers.computeIfAbsent(
        reading.key(),
        first -> {
          var read = (ObservedRead.Effective) reading.read(namespace);
          try {
            Layers found = configs.layers(state, read.client().withLabels(reading.labels()));
            Set<String> items = new HashSet<>(found.withheld());
            found.layers().stream()
                .filter(layer -> !layer.isInactive())
                .forEach(layer -> items.add(layer.item()));
            return Optional.of(items);
          } catch (MusterException unusable) {
            return Optional.empty();
          }
        });
  }
}
