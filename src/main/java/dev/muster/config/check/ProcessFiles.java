package dev.muster.config.check;

import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.ProcessIndex;
import dev.muster.config.application.process.Reading;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.search.Footprint;
import dev.muster.config.secret.Secrets;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the edited items that each running process depends on, before or after a change. If those
 * are published together, the process gets all of the change or none, whenever the others are.
 */
public final class ProcessFiles {
  private final String namespace;
  private final List<LayerSource> sources;
  private final Map<String, List<String>> editedByStem = new HashMap<>();
  private final Map<ClientSpec, Set<String>> byRequest = new HashMap<>();

  private ProcessFiles(LayerSource before, String namespace, List<Preview.Edit> edits) {
    this.namespace = namespace;
    this.sources = Stream.concat(Stream.of(before), Stream.ofNullable(before.after(edits))).toList();
    for (Preview.Edit edit : edits) {
      for (String stem : Footprint.stemsOf(edit.item(), Footprint.FORM_SEPARATORS)) {
        editedByStem.computeIfAbsent(stem, first -> new ArrayList<>()).add(edit.item());
      }
    }
  }

  /** Returns the distinct sets of items. It loads every running configuration, on a worker. */
  public static Set<Set<String>> of(
      State state, String namespace, List<Preview.Edit> edits, Secrets secrets) {
    List<ClientProcess> running =
        ProcessIndex.of(state, namespace).all().stream().filter(each -> !each.isEnded()).toList();
    if (running.isEmpty()) {
      return Set.of();
    }
    var files = new ProcessFiles(new LayerSource(state, namespace, secrets), namespace, edits);
    return running.stream()
        .map(process -> process.readings().flatMap(files::of).collect(Collectors.toSet()))
        .collect(Collectors.toSet());
  }

  private Stream<String> of(Reading reading) {
    ClientSpec request = reading.spec(namespace);
    return request == null
        ? reading.revisions().keySet().stream()
        : byRequest.computeIfAbsent(request, this::search).stream();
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
