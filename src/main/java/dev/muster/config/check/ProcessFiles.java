package dev.muster.config.check;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.harm.SyncedFolder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the edited items that each running process depends on, before or after a change. If those
 * are published together, the process gets all of the change or none, whenever the others are.
 */
public final class ProcessFiles {
  private final ChangeImpact change;
  private final List<LayerSource> sources;
  private final Map<String, List<String>> editedByStem = new HashMap<>();
  private final Map<ClientSpec, Set<String>> byRequest = new HashMap<>();

  private ProcessFiles(ChangeImpact change) {
    this.change = change;
    LayerSource before = change.source();
    this.sources = List.of(before, before.after(change.preview()));
    for (Preview.Edit edit : change.edits) {
      for (String stem : Footprint.stemsOf(edit.item(), Footprint.FORM_SEPARATORS)) {
        editedByStem.computeIfAbsent(stem, first -> new ArrayList<>()).add(edit.item());
      }
    }
  }

  /** Returns the distinct sets of items. It loads every running configuration, on a worker. */
  public static Set<Set<String>> of(ChangeImpact change) {
    List<ClientProcess> running =
        ProcessIndex.of(change.state, change.namespace).all().stream()
            .filter(process -> !process.isEnded())
            .toList();
    return running.isEmpty()
        ? Set.of()
        : running.stream().map(new ProcessFiles(change)::readBy).collect(Collectors.toSet());
  }

  private Set<String> readBy(ClientProcess process) {
    Set<String> items = new HashSet<>();
    for (Reading reading : process.readings().toList()) {
      ClientSpec request = reading.spec(change.namespace);
      items.addAll(
          request == null
              ? reading.revisions().keySet()
              : byRequest.computeIfAbsent(request, this::search));
    }
    String folder = SyncedFolder.of(process.identity().labels());
    if (folder != null) {
      change.edits.stream()
          .map(Preview.Edit::item)
          .filter(item -> item.startsWith(folder))
          .forEach(items::add);
    }
    return items;
  }

  /** Returns the edited items that a configuration looks for, with or without canaries. */
  private Set<String> search(ClientSpec request) {
    Set<String> items = new HashSet<>();
    for (LayerSource source : sources) {
      for (boolean isCanary : List.of(false, true)) {
        new Load(source, request, rollout -> isCanary)
            .names()
            .forEach(name -> items.addAll(editedByStem.getOrDefault(name, List.of())));
      }
    }
    return items;
  }
}
