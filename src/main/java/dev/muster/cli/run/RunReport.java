package dev.muster.cli.run;

import dev.muster.client.internal.agent.Verdict;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what a program has made of each item. */
final class RunReport {
  private RunReport() {}

  /** Reports a failure on the items that differ from a version that ran, or else on all items. */
  static Map<String, Verdict> ofFailure(
      RunValues failed, @Nullable RunValues good, RunFailure failure) {
    Collection<String> items =
        good != null && !failed.hasVariablesOf(good)
            ? suspects(good, failed)
            : failed.response().revisions().keySet();
    return items.stream().collect(Collectors.toMap(item -> item, _ -> failure.verdict()));
  }

  /** Reports on each served item, for a program that has started with the running values. */
  static Map<String, Verdict> of(RunValues running, RunValues served) {
    List<String> suspects = suspects(running, served);
    Set<String> names = new TreeSet<>(running.keys().keySet());
    names.addAll(served.keys().keySet());
    List<Use> uses = names.stream().map(name -> use(name, running, served, suspects)).toList();
    Map<String, Verdict> verdicts = new HashMap<>();
    for (String item : served.revisions().keySet()) {
      List<Use> own = uses.stream().filter(use -> use.items.contains(item)).toList();
      List<Use> pending = own.stream().filter(use -> use.isChanged && !use.isOverridden).toList();
      List<Use> overridden = own.stream().filter(Use::isOverridden).toList();
      verdicts.put(
          item,
          Verdict.valid(
              !pending.isEmpty(),
              overridden.stream().anyMatch(Use::isChanged),
              names(pending),
              names(overridden)));
    }
    return verdicts;
  }

  /** A key, and the items whose reports cover it. */
  private record Use(
      String key, List<String> items, boolean isChanged, boolean isOverridden, boolean isSecret) {}

  private static Use use(String name, RunValues running, RunValues served, List<String> suspects) {
    List<RunValues.Key> versions =
        Stream.of(running.keys().get(name), served.keys().get(name))
            .filter(Objects::nonNull)
            .toList();
    RunValues.Key latest = versions.get(versions.size() - 1);
    boolean isChanged = versions.size() == 1 || !versions.get(0).value().equals(latest.value());
    List<String> edited =
        versions.stream().map(RunValues.Key::item).filter(suspects::contains).toList();
    // A key also changes through a reference, or because its item was deleted.
    List<String> causes = edited.isEmpty() ? suspects : edited;
    return new Use(
        latest.name(),
        isChanged ? causes : List.of(latest.item()),
        isChanged,
        latest.isOverridden(),
        versions.stream().anyMatch(RunValues.Key::isSecret));
  }

  /** Returns the changed items. After a deletion alone, the strongest remaining item stands in. */
  private static List<String> suspects(RunValues before, RunValues after) {
    List<String> changed = after.itemsChangedSince(before);
    return changed.isEmpty()
        ? after.revisions().keySet().stream().reduce((weaker, stronger) -> stronger).stream()
            .toList()
        : changed;
  }

  /** Omits the keys of secrets, because a typing error can make a value part of a key. */
  private static List<String> names(List<Use> uses) {
    return uses.stream().filter(use -> !use.isSecret).map(Use::key).sorted().toList();
  }
}
