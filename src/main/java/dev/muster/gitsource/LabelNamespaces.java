package dev.muster.gitsource;

import dev.muster.config.DisplayText;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.label.write.LabelContents;
import dev.muster.config.label.write.LabelWriter;
import dev.muster.config.namespace.Namespaces;
import dev.muster.config.secret.Secrets;
import dev.muster.gitsource.git.Commit;
import dev.muster.gitsource.git.GitClient;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.GuardedStore;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.RejectedException;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.write.Precondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a namespace for each branch and tag that a source serves as a Spring label. Each of them
 * has a source of its own, so a broken branch holds up no other. Only their owner polls: it
 * creates, triggers and deletes them. Their items are stored as {@link SharedLabel}s. Blocks
 * throughout.
 */
public final class LabelNamespaces {
  private final ReplicatedStore store;
  private final LabelWriter writer;
  private final Source owner;
  private final SourceSettings settings;
  private final List<String> warnings = new ArrayList<>();

  /**
   * Prepares one update.
   *
   * @param store must reject writes once the leader is deposed or the owner has changed
   */
  LabelNamespaces(ReplicatedStore store, Secrets secrets, Source owner) {
    this.store = store;
    this.writer = new LabelWriter(store, secrets, owner.namespace());
    this.owner = owner;
    this.settings = owner.settings();
  }

  /** Returns the sources of a namespace's labels, by label. */
  public static SortedMap<String, Source> find(State state, String owner) {
    String prefix = SharedLabel.namespacePrefix(owner);
    SortedMap<String, Source> found = new TreeMap<>();
    state.tree().children(NamespaceNodes.SOURCES).tailMap(prefix).entrySet().stream()
        .takeWhile(child -> child.getKey().startsWith(prefix))
        .map(child -> new Source(child.getKey(), child.getValue()))
        .filter(source -> source.definition().owner().equals(owner))
        .forEach(source -> found.put(source.settings().ref(), source));
    return found;
  }

  /** Returns why some branches and tags are not served, or not at their newest commit. */
  public static List<String> warnings(State state, Source owner) {
    List<String> all = new ArrayList<>(owner.labelWarnings());
    find(state, owner.namespace())
        .forEach((label, source) -> {
          SourceStatus.Failure failure = source.status().failure();
          if (failure != null && failure.commit() != null) {
            all.add("Label '%s' lacks its newest commit. %s".formatted(label, failure.message()));
          }
        });
    return all.stream().limit(CommitPlan.LISTED_MAX).toList();
  }

  /** Deletes a label's namespace. Throws if that is not allowed, as during a freeze. */
  static void delete(ReplicatedStore store, Source label) {
    delete(store, label.namespace());
  }

  private static void delete(ReplicatedStore store, String namespace) {
    new Namespaces(store).delete(namespace, true, new Precondition.None()).join().orThrow();
  }

  /** Brings the namespaces in line with the repositories, and records which labels are left out. */
  void update(SourceFetch fetch) throws IOException {
    Map<String, Map<String, String>> wanted =
        settings.labels().isEmpty() ? Map.of() : labels(fetch.refs());
    SortedMap<String, Source> existing = find(store.local(), owner.namespace());
    existing.forEach(
        (label, source) -> attempt(label, () -> update(label, source, wanted.get(label))));

    // The labels that were followed from another region have no source yet.
    for (SharedLabel label : SharedLabel.list(store.local(), owner.namespace())) {
      if (!existing.containsKey(label.label()) && !wanted.containsKey(label.label())) {
        attempt(label.label(), () -> delete(store, label.namespace()));
      }
    }
    // A new branch never takes the place of a label that is being served.
    List<String> added =
        wanted.keySet().stream().filter(label -> !existing.containsKey(label)).toList();
    int room = Math.max(0, settings.labelsMax() - (wanted.size() - added.size()));
    added.stream().limit(room).forEach(label -> attempt(label, () -> create(label)));
    if (added.size() > room) {
      warnings.add(
          0,
          "Only %d labels are served, so '%s' and %d more are not. Narrow 'labels', or raise 'labelsMax'."
              .formatted(
                  wanted.size() - added.size() + room, added.get(room), added.size() - room - 1));
    }
    List<String> listed =
        warnings.stream()
            .limit(CommitPlan.LISTED_MAX)
            .map(warning -> DisplayText.oneLine(warning, CommitPlan.DETAIL_CHARS_MAX))
            .toList();
    if (!listed.equals(owner.labelWarnings())) {
      write(List.of(), List.of(owner.putLabelWarnings(listed)));
    }
  }

  /** Returns the labels that need a namespace, each with its commit ids by repository. */
  private Map<String, Map<String, String>> labels(Map<String, GitClient.Refs> refs) {
    Map<String, Map<String, String>> labels = new LinkedHashMap<>();
    refs.forEach((repository, listed) ->
        listed
            .tips()
            .forEach((name, id) ->
                labels.computeIfAbsent(name, first -> new HashMap<>()).put(repository, id)));
    List<String> servedByOwner =
        SourceFiles.sharedNames(refs.values().stream().map(GitClient.Refs::followed).toList());
    labels.keySet().removeIf(name -> servedByOwner.contains(name) || !settings.isLabel(name));
    return labels;
  }

  /**
   * Updates one existing namespace.
   *
   * @param tips null if the label is no longer wanted
   */
  private void update(String label, Source source, @Nullable Map<String, String> tips) {
    if (tips == null) {
      // If the deletion is refused, the sync finds that the branch is gone, which ends its label.
      if (source.status().failure() == null) {
        trigger(source);
      }
      delete(store, source);
    } else if (!source.settings().equals(settings.forLabel(label))) {
      List<Change> changes = new ArrayList<>(define(label));
      if (!source.settings().into().equals(settings.into())) {
        changes.addAll(source.putStatus(source.status().withoutFiles()));
      }
      write(List.of(source.unchanged()), changes);
    } else if (isBehind(source.status(), tips)) {
      trigger(source);
    }
  }

  /** A source that could not fetch retries by itself, so only a push or a person hurries it. */
  private boolean isBehind(SourceStatus status, Map<String, String> tips) {
    SourceStatus.Failure failure = status.failure();
    Commit seen = failure == null ? status.latest() : failure.commit();
    Map<String, String> ids = new HashMap<>();
    SourceFiles.parts(seen).forEach((repository, commit) -> ids.put(repository, commit.id()));
    return seen == null ? owner.isTriggered() : !ids.equals(tips);
  }

  private void trigger(Source source) {
    write(
        List.of(source.definitionUnchanged()),
        List.of(Source.putTrigger(source.namespace(), source.wantsReapply())));
  }

  private void create(String label) {
    String name = SharedLabel.namespace(owner.namespace(), label);
    writer.createNamespace(label);
    List<Change> changes = new ArrayList<>();
    changes.add(new Change.Require(new Guard.Exists(NamespaceNodes.path(name))));
    changes.add(new Change.Require(new Guard.Absent(NamespaceNodes.source(name))));
    changes.addAll(define(label));
    State state = store.local();
    if (SharedLabel.find(state, name) == null) {
      // Creating the namespace has checked the budget.
      writer.rewrite(
          state, new LabelContents(label, null, List.of(label), new TreeMap<>()), changes);
    } else {
      write(List.of(), changes);
    }
  }

  private List<Change> define(String label) {
    String name = SharedLabel.namespace(owner.namespace(), label);
    var definition =
        new Source.Definition(settings.forLabel(label), "", "", Map.of(), owner.namespace());
    return List.of(Source.putDefinition(name, definition), Source.putTrigger(name, false));
  }

  /** Turns the failure of one label into a warning. The next poll tries again. */
  private void attempt(String label, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException failure) {
      if (GuardedStore.isInterruption(failure)) {
        throw failure;
      }
      warnings.add(
          "The namespace of label '%s' is not up to date. %s"
              .formatted(label, GuardedStore.unwrap(failure).getMessage()));
    }
  }

  private void write(List<Guard> guards, List<Change> changes) {
    RejectedException.requireDone(store.submit(new Command.Transact(guards, changes)).join());
  }
}
