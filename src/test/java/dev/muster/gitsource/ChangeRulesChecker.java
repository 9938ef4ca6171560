package dev.muster.gitsource;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks the rules of changes on what clients get. It knows the commits and who has written, but
 * nothing of how the server keeps track. Each application has the files {@code NAME.yml} and {@code
 * NAME-prod.yml}, and reads {@link #SHARED}.
 */
final class ChangeRulesChecker {
  static final List<String> APPS = List.of("cart", "gate", "till");
  static final String SHARED = "application.yml";

  enum Rule {
    COMMIT_IS_NEVER_SPLIT,
    TEAMS_ARE_INDEPENDENT,
    ROLLBACK_RESTORES_A_PAST_STATE,
    STOPPED_STAYS_STOPPED,
    ONLY_OPERATORS_MIX_COMMITS,
    NOTHING_IS_STUCK_SILENTLY
  }

  static final class Violation extends AssertionError {
    private static final long serialVersionUID = 1L;
    final Rule rule;

    Violation(Rule rule, String detail) {
      super(rule + ": " + detail);
      this.rule = rule;
    }
  }

  /**
   * Files that stay as they are until a commit after these, by their indexes, changes one of them.
   */
  private record Stop(Map<String, Integer> commitsByFile) {}

  /** The files of each commit. */
  final List<Map<String, String>> commits = new ArrayList<>();

  private final Set<Rule> rules;
  private final List<Stop> stops = new ArrayList<>();
  private final Set<Map<String, String>> statesThatRan = new HashSet<>();
  private final Set<String> editedByHand = new HashSet<>();
  private final Set<String> contentsEverPublished = new HashSet<>();

  /**
   * The applications that wait for a reason of their own, or share a pending commit with others.
   */
  private final Set<String> excused = new HashSet<>();

  private Map<String, String> published = Map.of();

  /** What the source has last published of each file; null for a deletion. */
  private final Map<String, String> fromSource = new HashMap<>();

  private int syncedCommit;

  ChangeRulesChecker(Set<Rule> rules) {
    this.rules = rules;
  }

  static List<String> filesOf(String app) {
    return List.of(app + ".yml", app + "-prod.yml", SHARED);
  }

  static List<String> readersOf(Collection<String> files) {
    return APPS.stream().filter(app -> !Collections.disjoint(filesOf(app), files)).toList();
  }

  static Map<String, String> view(Map<String, String> files, String app) {
    Map<String, String> view = new TreeMap<>();
    filesOf(app).forEach(file -> view.put(file, files.getOrDefault(file, "")));
    return view;
  }

  static Set<String> differences(Map<String, String> first, Map<String, String> second) {
    return Stream.concat(first.keySet().stream(), second.keySet().stream())
        .filter(file -> !Objects.equals(first.get(file), second.get(file)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  Map<String, String> head() {
    return commits.get(commits.size() - 1);
  }

  private Set<String> changedBy(int commit) {
    return differences(commit == 0 ? Map.of() : commits.get(commit - 1), commits.get(commit));
  }

  void committed(Map<String, String> files, boolean isValid) {
    commits.add(Map.copyOf(files));
    List<String> affected = readersOf(changedBy(commits.size() - 1));
    if (affected.size() > 1 || !isValid) {
      excused.addAll(affected);
    }
  }

  /** Notes that an operator has halted, aborted or rejected a change. */
  void stopped(Map<String, String> contents) {
    Map<String, Integer> since = new HashMap<>();
    contents.forEach((file, content) -> since.put(file, firstCommitWith(file, content)));
    stops.add(new Stop(since));
    excused.addAll(readersOf(contents.keySet()));
  }

  private int firstCommitWith(String file, String content) {
    return IntStream.range(0, commits.size())
        .filter(i -> Objects.equals(commits.get(i).get(file), content))
        .findFirst()
        .orElse(0);
  }

  /**
   * Notes what an operator has published. It stays until a commit that no sync has seen changes it.
   */
  void operatorWrote(Map<String, String> after, boolean isRollback) {
    Set<String> files = differences(published, after);
    for (String file : files) {
      boolean undoesEdit = isRollback && editedByHand.contains(file);
      boolean isInNoCommit =
          commits.stream().noneMatch(commit -> Objects.equals(commit.get(file), after.get(file)));
      if (isInNoCommit || undoesEdit) {
        editedByHand.add(file);
      }
    }
    // The files of one application that were rolled back together return together.
    for (String app : readersOf(files)) {
      Map<String, Integer> since = new HashMap<>();
      filesOf(app).stream().filter(files::contains).forEach(file -> since.put(file, syncedCommit));
      if (isRollback) {
        // Undoing an edit by hand returns a file to the source, and rolls back none of its commits.
        since.keySet().removeIf(file -> Objects.equals(fromSource.get(file), after.get(file)));
        stops.add(new Stop(since));
      } else {
        since.forEach((file, commit) -> stops.add(new Stop(Map.of(file, commit))));
      }
      excused.add(app);
    }
    setPublished(after);
  }

  void tried(Set<String> apps, Map<String, String> files) {
    apps.forEach(app -> statesThatRan.add(view(files, app)));
  }

  void reapplied() {
    stops.clear();
    excused.addAll(APPS);
  }

  /** Checks a change of the source that all clients get. */
  void sourcePublished(Map<String, String> after) {
    checkDelivery(after, Set.of());
    editedByHand.removeAll(differences(published, after));
    differences(published, after).forEach(file -> fromSource.put(file, after.get(file)));
    setPublished(after);
  }

  private void setPublished(Map<String, String> after) {
    published = Map.copyOf(after);
    contentsEverPublished.addAll(after.values());
    APPS.forEach(app -> statesThatRan.add(view(after, app)));
  }

  /**
   * Checks what some clients get from the source, as a canary or for good. Some applications may be
   * trying a mix.
   */
  void checkDelivery(Map<String, String> after, Set<String> trying) {
    Set<String> files = differences(published, after);
    for (String file : files) {
      String content = after.get(file);
      if (content != null && !contentsEverPublished.contains(content)) {
        checkWhole(firstCommitWith(file, content), after);
      }
    }
    for (String app : readersOf(files)) {
      Predicate<String> counts = file -> files.contains(file) || !editedByHand.contains(file);
      require(
          Rule.ONLY_OPERATORS_MIX_COMMITS,
          trying.contains(app)
              || Stream.concat(
                      commits.stream().map(commit -> view(commit, app)), statesThatRan.stream())
                  .anyMatch(
                      state -> differences(state, view(after, app)).stream().noneMatch(counts)),
          app + " gets " + view(after, app));
    }
  }

  private void checkWhole(int commit, Map<String, String> after) {
    for (String file : changedBy(commit)) {
      boolean isIncluded =
          commits.subList(commit, commits.size()).stream()
              .anyMatch(later -> Objects.equals(later.get(file), after.get(file)));
      require(
          Rule.COMMIT_IS_NEVER_SPLIT,
          isIncluded || editedByHand.contains(file),
          "commit " + commit + " arrives without " + file);
    }
  }

  /** Checks files that the source starts to deliver or proposes, and ends the stops on them. */
  void checkNotStopped(Set<String> files) {
    List<Stop> affected =
        stops.stream()
            .filter(stop -> !Collections.disjoint(stop.commitsByFile.keySet(), files))
            .toList();
    for (Stop stop : affected) {
      require(Rule.STOPPED_STAYS_STOPPED, isReleased(stop), files + " override " + stop);
    }
    stops.removeAll(affected);
  }

  private boolean isReleased(Stop stop) {
    return stop.commitsByFile.entrySet().stream()
        .anyMatch(at ->
            IntStream.range(at.getValue() + 1, commits.size())
                .anyMatch(i -> changedBy(i).contains(at.getKey())));
  }

  /**
   * Checks the result of a sync that was not interrupted.
   *
   * @param underWay the contents in running canaries and open requests; "" for a deletion
   * @param explained the files for which the source's status gives a reason, or shows drift
   */
  void synced(Map<String, String> underWay, Set<String> explained) {
    syncedCommit = commits.size() - 1;
    Set<String> behind = differences(published, head());
    stops.removeIf(stop -> Collections.disjoint(stop.commitsByFile.keySet(), behind));
    editedByHand.retainAll(behind);
    if (behind.isEmpty()) {
      excused.clear();
    }
    // An application's later commits wait for the review of its rollback.
    underWay.forEach((file, content) -> {
      if (content.isEmpty() || contentsEverPublished.contains(content)) {
        excused.addAll(readersOf(List.of(file)));
      }
    });
    behind.removeIf(file -> head().getOrDefault(file, "").equals(underWay.get(file)));
    for (String file : behind) {
      require(Rule.NOTHING_IS_STUCK_SILENTLY, explained.contains(file), file + " is behind");
      require(
          Rule.TEAMS_ARE_INDEPENDENT,
          excused.containsAll(readersOf(List.of(file))),
          file + " waits for another team");
    }
  }

  /** Returns whether nothing has happened that could hold up an application's next commit. */
  boolean isUndisturbed(String app) {
    return !excused.contains(app) && view(published, app).equals(view(head(), app));
  }

  /**
   * Checks an application after its rollback.
   *
   * @param canariesBefore the files of each running rollout
   */
  void rolledBack(
      String app,
      Map<String, String> expected,
      Set<Set<String>> canariesBefore,
      Set<Set<String>> canariesAfter,
      Set<String> changed) {
    require(
        Rule.ROLLBACK_RESTORES_A_PAST_STATE,
        view(published, app).equals(view(expected, app)),
        app + " has " + view(published, app));
    Set<String> affected = new HashSet<>(readersOf(changed));
    affected.add(app);
    for (Set<String> canary : canariesBefore) {
      // A rollback of a team's own files lets the shared file's canary go on.
      Set<String> counted = new HashSet<>(canary);
      if (!changed.isEmpty() && !changed.contains(SHARED)) {
        counted.remove(SHARED);
      }
      require(
          Rule.ROLLBACK_RESTORES_A_PAST_STATE,
          canariesAfter.contains(canary) == Collections.disjoint(readersOf(counted), affected),
          "the rollback of " + affected + " does the wrong thing to the canary of " + canary);
    }
  }

  void require(Rule rule, boolean holds, String detail) {
    if (!holds && rules.contains(rule)) {
      throw new Violation(rule, detail);
    }
  }
}
