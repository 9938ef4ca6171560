package dev.muster.supervision.controller.evidence;

import dev.muster.config.application.ApplicationIndex;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.rollout.Cohort;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.supervision.run.Runs;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the applications and processes that read a trial's items. Not thread-safe. */
final class TrialReaders {
  private static final EffectiveConfigs CONFIGS =
      new EffectiveConfigs(new Secrets(MasterKeys.NONE));

  private final State state;
  private final String namespace;
  private final Trial trial;
  private final Map<String, Set<String>> byItem;

  /** The changed items of each application that reads any. */
  private final Map<String, SortedSet<String>> itemsByApplication = new HashMap<>();

  /** The changed items among the layers of each effective configuration. */
  private final Map<ClientSpec, Set<String>> changedLayers = new HashMap<>();

  TrialReaders(State state, Trial trial) {
    this.state = state;
    this.namespace = trial.namespace();
    this.trial = trial;
    this.byItem = trial.readers(state);
    for (String item : trial.items()) {
      of(item)
          .forEach(
              name -> itemsByApplication.computeIfAbsent(name, first -> new TreeSet<>()).add(item));
    }
  }

  /** Returns the applications that read an item. */
  Set<String> of(String item) {
    return byItem.getOrDefault(item, Set.of());
  }

  /** Returns the applications that read any item, and the services that would. */
  Set<String> names() {
    return itemsByApplication.keySet();
  }

  /** Returns the changed items of an application, or all of them if it is not known to read any. */
  SortedSet<String> itemsOf(String application) {
    return Objects.requireNonNullElseGet(itemsByApplication.get(application), trial::items);
  }

  /** Returns the changed items of each application that has files of its own or has read any. */
  SortedMap<String, SortedSet<String>> applications() {
    // A registration alone does not show that a service reads a shared item from Muster.
    SortedMap<String, SortedSet<String>> applications = new TreeMap<>();
    ApplicationIndex index = ApplicationIndex.of(state, namespace);
    itemsByApplication.forEach((name, items) -> {
      if (index.lists(name) && !name.equals(Cohort.UNKNOWN_APPLICATION)) {
        applications.put(name, items);
      }
    });
    return applications;
  }

  /** Returns the changed items that a process reads, or would read if it got the change. */
  SortedSet<String> changedItems(ClientProcess process, Runs runs) {
    SortedSet<String> items = new TreeSet<>();
    for (ProcessRecord record : process.records()) {
      for (Reading reading : record.readings().values()) {
        for (String item : reading.revisions().keySet()) {
          if (trial.revisions().containsKey(item)) {
            items.add(item);
          }
        }
      }
      if (record.isPartial()) { // It lacks some of what the process reads.
        items.addAll(runs.received(process.client(), trial.items()));
      }
    }
    Set<String> ofApplication =
        itemsByApplication.getOrDefault(process.application(), Collections.emptySortedSet());
    if (!Collections.disjoint(ofApplication, trial.additions())
        || !Collections.disjoint(ofApplication, trial.deletions())) {
      specs(process)
          .forEach(spec -> items.addAll(changedLayers.computeIfAbsent(spec, this::searchLayers)));
    }
    return items;
  }

  private Stream<ClientSpec> specs(ClientProcess process) {
    return process
        .readings()
        .filter(Reading::isEffective)
        .map(each -> Objects.requireNonNull(each.spec(namespace)));
  }

  private Set<String> searchLayers(ClientSpec spec) {
    Set<String> found = new HashSet<>();
    try {
      for (boolean withChange : List.of(true, false)) {
        Layers layers = CONFIGS.layers(state, spec, new TrialViewer(trial, withChange));
        found.addAll(layers.revisions().keySet());
        found.addAll(layers.withheld());
      }
      if (trial.rollout() == null) {
        found.addAll(trial.deletions()); // They are no layers any more.
      }
    } catch (MusterException unusable) {
      found.addAll(trial.items()); // The change may be the cause.
    }
    found.retainAll(itemsByApplication.getOrDefault(spec.app(), new TreeSet<>()));
    return found;
  }

  private record TrialViewer(Trial trial, boolean withChange) implements Viewer {
    @Override
    public boolean mayReveal(String item) {
      return false;
    }

    @Override
    public boolean receives(Rollout rollout) {
      return withChange && trial.revisions().containsKey(rollout.item());
    }
  }
}
