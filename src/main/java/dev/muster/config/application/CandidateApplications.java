package dev.muster.config.application;

import dev.muster.config.NodeCache;
import dev.muster.config.effective.Preview;
import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * The entries of the {@link ApplicationIndex} that a change may affect, each with what it reads
 * before or after the change. A limit can leave some out, so a caller must consult {@link
 * #isComplete} before it relies on a result. For a worker thread.
 */
public final class CandidateApplications {
  /** What a caller tells the user if a limit has ended the analysis of a change. */
  public static final String INCOMPLETE =
      "Not all applications could be checked, because the analysis reached its limit.";

  private static final int CACHED_NAMESPACES_MAX = 64;

  /** Whether an application has too many reads to record, by the parent of a namespace's reads. */
  private static final NodeCache<Boolean> ANY_LACKS_READS =
      new NodeCache<>(
          CACHED_NAMESPACES_MAX,
          reads ->
              reads.children().values().stream()
                  .anyMatch(own -> own.children().size() >= ObservedRead.PER_APPLICATION_MAX));

  private final PreviewedChange change;
  private final ApplicationIndex before;
  private final List<IndexedApplication> entries;

  /** Whether every edit and every application was considered. */
  private final boolean isExhaustive;

  /** Finds the candidates of edits to distinct items that have not been written. */
  public static CandidateApplications of(State state, String namespace, List<Preview.Edit> edits) {
    return new CandidateApplications(PreviewedChange.of(state, namespace, edits));
  }

  public CandidateApplications(PreviewedChange change) {
    this.change = change;
    this.before = ApplicationIndex.of(change.before(), change.namespace());
    ApplicationIndex after = before.at(change.after(), change.namespace());
    SortedMap<String, IndexedApplication> found = new TreeMap<>();
    for (ApplicationIndex index : List.of(before, after)) {
      index.affectedBy(change.items()).forEach(entry -> found.put(entry.name(), entry));
    }
    found.replaceAll((name, entry) ->
        Objects.requireNonNullElse(before.entry(name), entry)
            .union(Objects.requireNonNullElse(after.entry(name), entry)));
    Comparator<IndexedApplication> ownFirst =
        Comparator.comparing(
            entry -> entry.application().items().stream().noneMatch(change.items()::contains));
    this.entries = found.values().stream().sorted(ownFirst).toList();
    this.isExhaustive =
        change.isApplied() && !before.lacksApplications() && !after.lacksApplications();
  }

  public PreviewedChange change() {
    return change;
  }

  /** Returns the applications, those whose own items change first. */
  public List<IndexedApplication> all() {
    return entries;
  }

  /** Returns whether no other application or configuration can be affected. */
  public boolean isComplete() {
    Node reads = change.before().tree().find(ObservedRead.path(change.namespace()));
    return hasKnownReaders() && (reads == null || !ANY_LACKS_READS.get(reads));
  }

  /**
   * Like {@link #isComplete}, but only for the configurations that are known to use a changed item.
   * An application with too many reads to record may use one too.
   */
  public boolean hasKnownReaders() {
    return isExhaustive
        && entries.stream()
            .allMatch(
                entry -> entry.isComplete() && (entry.requests().isEmpty() || !lacksReads(entry)));
  }

  private boolean lacksReads(IndexedApplication entry) {
    return ObservedRead.nodesOf(change.before(), change.namespace(), entry.name()).size()
        >= ObservedRead.PER_APPLICATION_MAX;
  }

  /**
   * Returns whether an application exists already, and has a file of its own after the change. A
   * new one does not count, because any file such as a template looks like one.
   */
  public boolean keepsOwnFiles(IndexedApplication candidate) {
    Application now = before.find(candidate.name());
    Application later = candidate.application();
    // The defaults have no items, because all of their files are shared.
    List<String> own = later.name().equals(LayerName.DEFAULTS) ? later.files() : later.items();
    return now != null
        && !now.files().isEmpty()
        && own.stream()
            .anyMatch(item -> Configs.find(change.after(), change.namespace(), item) != null);
  }

  /**
   * Returns the applications that read each changed item, before or after the change. Items without
   * a reader are absent. If the readers cannot be determined, every item is shared by all.
   */
  public Map<String, Set<String>> readers() {
    Map<String, Set<String>> readers = new TreeMap<>();
    for (IndexedApplication entry : isExhaustive ? entries : before.entries().toList()) {
      boolean isKnown = isExhaustive && entry.isComplete();
      for (String item : isKnown ? entry.application().files() : change.items()) {
        if (change.items().contains(item)) {
          readers.computeIfAbsent(item, first -> new TreeSet<>()).add(entry.name());
        }
      }
    }
    return readers;
  }

  /** Returns the names of the services that have instances. */
  public Set<String> registered() {
    return before.registered();
  }

  /**
   * Returns the applications that may read any item through a secret. The index cannot see which
   * items a secret includes, or selects through a placeholder in another file.
   *
   * @param includesItems tests whether a file is a secret that includes others; once for each file
   */
  public List<IndexedApplication> mayReadThroughSecrets(
      BiPredicate<ClientSpec, String> includesItems) {
    Map<String, Boolean> isIncluding = new HashMap<>();
    List<IndexedApplication> found = new ArrayList<>();
    for (IndexedApplication entry : before.withSecrets().toList()) {
      Predicate<String> includes =
          file ->
              isIncluding.computeIfAbsent(
                  file, _ -> entry.clients().stream().anyMatch(at -> includesItems.test(at, file)));
      boolean dependsOnValues = entry.outlines().isEmpty();
      if (dependsOnValues || entry.application().files().stream().anyMatch(includes)) {
        found.add(entry);
      }
    }
    return found;
  }
}
