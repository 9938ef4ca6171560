package dev.muster.supervision.run;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.Reading;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.KeyDisclosure;
import dev.muster.config.delivery.ServedItem;
import dev.muster.config.delivery.UnusedKeys;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.history.Releases;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the {@link Run}s of a namespace with what is published. It searches each distinct
 * configuration once, however many applications are asked about. Use it on a worker, and for one
 * state only.
 */
public final class ProcessStatuses {
  private final State state;
  private final String namespace;
  private final Runs runs;
  private final Processes processes;
  private final EffectiveConfigs configs;

  private final Map<String, KeyDisclosure> disclosures = new HashMap<>();
  private final Map<String, ServedItem> served = new HashMap<>();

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
   * @param run several rows share one if processes on one host share a client's name
   * @param status the worst of its items, and of what is known apart from them
   */
  public record ProcessStatus(
      Run run,
      @Nullable RegisteredInstance instance,
      List<String> profiles,
      List<ItemStatus> items,
      Status status) {
    /** Returns null for an instance whose configuration client is unknown. */
    public @Nullable ClientProcess process() {
      return run.process();
    }

    public ProcessStatus with(Status other) {
      return new ProcessStatus(run, instance, profiles, items, other);
    }
  }

  public ProcessStatuses(State state, String namespace, Runs runs, EffectiveConfigs configs) {
    this.state = state;
    this.namespace = namespace;
    this.runs = runs;
    this.processes = runs.processes();
    this.configs = configs;
  }

  /**
   * Returns an application's running processes, and the ended ones whose rejection stands.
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
    List<Run> found = all.stream().map(runs::of).toList();
    for (Run run : found) {
      ClientProcess process = Objects.requireNonNull(run.process());
      if (run.isOver()) {
        List<ItemStatus> rejected =
            items(run, process, null).stream().filter(item -> stands(item, found)).toList();
        if (!rejected.isEmpty()) {
          rows.add(new ProcessStatus(run, null, profiles(process), rejected, Status.REJECTING));
        }
      } else if (process.instances().isEmpty()) {
        rows.add(row(run, process, null));
      } else {
        process.instances().forEach(instance -> rows.add(row(run, process, instance)));
      }
    }
    for (Run run : runs.ofUnjoined(application)) {
      RegisteredInstance instance = run.health().instances().get(0);
      rows.add(new ProcessStatus(run, instance, List.of(), List.of(), Status.UNKNOWN));
    }
    return rows;
  }

  /** Returns the status of some items in the running processes, by item and then by client. */
  public Map<String, Map<String, Status>> ofItems(Set<String> names) {
    Map<String, Map<String, Status>> found = new HashMap<>();
    for (ClientProcess process : processes.concernedBy(names, Set.of())) {
      if (process.isEnded() || process.items().noneMatch(names::contains)) {
        continue;
      }
      Run run = runs.of(process);
      for (ItemStatus item : items(run, process, null)) {
        if (names.contains(item.item) && !run.hasExited()) {
          found
              .computeIfAbsent(item.item, first -> new HashMap<>())
              .merge(process.client(), item.status, Status::worse);
        }
      }
    }
    return found;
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

  /** Returns whether an ended process's rejection still matters. */
  private static boolean stands(ItemStatus item, List<Run> peers) {
    return item.status == Status.REJECTING
        && item.revision == item.published
        && !Rejections.isRefuted(item.item, item.revision, peers.stream());
  }

  private ProcessStatus row(Run run, ClientProcess process, @Nullable RegisteredInstance instance) {
    Status status = Status.CURRENT;
    if (process.readings().anyMatch(each -> each.isEffective() && expected(each).isEmpty())) {
      status = Status.BEHIND; // It is served an error, and keeps what it had.
    } else if (process.isPartial() || process.readings().findAny().isEmpty()) {
      status = Status.UNKNOWN;
    }
    List<ItemStatus> items = items(run, process, instance);
    if (items.isEmpty()
        && process.identity().kind() == Kind.OWN
        && process.readings().anyMatch(Reading::isEffective)
        && (instance == null || lastLoss(process) > instance.createdRevision())) {
      status = status.worse(Status.UNKNOWN); // It has no item on which to report a failure.
    }
    Status worst = items.stream().map(ItemStatus::status).reduce(status, Status::worse);
    return new ProcessStatus(run, instance, profiles(process), items, worst);
  }

  /** Returns the latest revision that deleted an item that a process had received, or 0. */
  private long lastLoss(ClientProcess process) {
    if (losses == null) {
      Map<String, Long> byClient = new HashMap<>();
      for (String item : runs.deliveredItems().toList()) {
        Releases.Release deletion =
            published(item) == 0 ? Releases.latest(state, namespace, item) : null;
        if (deletion != null) {
          runs.recipients(item)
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
        .flatMap(each -> Stream.ofNullable(each.spec(namespace)))
        .flatMap(spec -> spec.profiles().stream())
        .distinct()
        .toList();
  }

  private List<ItemStatus> items(
      Run run, ClientProcess process, @Nullable RegisteredInstance instance) {
    Map<String, ItemStatus> items = new TreeMap<>();
    for (Reading reading : process.readings().toList()) {
      for (String item : reading.revisions().keySet()) {
        // A client that reads an item directly has nothing to load once it is deleted.
        if (reading.isEffective() || published(item) != 0 || canary(item) != null) {
          RunItem own = Objects.requireNonNull(run.items().get(item));
          items.putIfAbsent(item, item(run, instance, own));
        }
      }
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

  private ItemStatus item(Run run, @Nullable RegisteredInstance instance, RunItem own) {
    String item = own.name();
    RunItem.Receipt last = own.last();
    long revision = last.revision();
    long published = published(item);
    Rollout canary = canary(item);
    boolean isCanary = canary != null && canary.revision() == revision;
    Status status;
    if (!isCanary && served(item).isBehind(revision)) {
      status = Status.BEHIND;
    } else if (last.use() == Use.REJECTED) {
      status = Status.REJECTING;
    } else if (isCanary) {
      status = Status.ROLLING_OUT;
    } else if (last.use() == Use.NEEDS_RESTART) {
      status = own.needsBuild() ? Status.NEEDS_BUILD : Status.NEEDS_RESTART;
    } else if (last.use() == Use.UNCONFIRMED || (own.isReporting() && revision != published)) {
      status = Status.UNKNOWN; // Its report on the published revision is outstanding.
    } else if (run.readsOnce()
        && run.health().instanceCount() > 1
        && instance != null
        && instance.createdRevision() < revision) {
      status = Status.UNKNOWN; // Another process with the same name may have made the request.
    } else {
      status = Status.CURRENT;
    }
    String failure = last.failure() == null ? null : last.failure().detail();
    UnusedKeys keys = disclosure(item).filter(last.keys());
    return new ItemStatus(item, revision, own.inUse(), published, failure, keys, status);
  }

  private ServedItem served(String item) {
    return served.computeIfAbsent(
        item, first -> new ServedItem(state, Configs.path(namespace, item)));
  }

  private long published(String item) {
    return Configs.revision(state, Configs.path(namespace, item));
  }

  private @Nullable Rollout canary(String item) {
    return Rollouts.find(state, namespace, item);
  }

  private KeyDisclosure disclosure(String item) {
    return disclosures.computeIfAbsent(item, first -> new KeyDisclosure(state, namespace, item));
  }

  private Optional<Set<String>> expected(Reading reading) {
    return layers.computeIfAbsent(
        reading.key(),
        first -> {
          try {
            Layers found = configs.layers(state, Objects.requireNonNull(reading.spec(namespace)));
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
