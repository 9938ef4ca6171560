package dev.muster.cli.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a program has made of one item. The fields are those of the REST API. */
record RunReport(
    String name,
    long revision,
    @Nullable String failed,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean failedStart,
    boolean restart,
    boolean overridden,
    List<String> restartKeys,
    List<String> overriddenKeys) {
  /** More than a server stores. */
  private static final int KEYS_MAX = 100;

  /** Reports a failure on the items that differ from a version that ran, or else on all items. */
  static List<RunReport> ofFailure(RunValues failed, @Nullable RunValues good, RunFailure failure) {
    Map<String, Long> revisions = failed.response().revisions();
    if (good != null && !failed.hasVariablesOf(good)) {
      revisions.keySet().retainAll(suspects(good, failed));
    }
    return revisions.entrySet().stream()
        .map(item ->
            new RunReport(
                item.getKey(),
                item.getValue(),
                failure.reason(),
                failure.isFailedStart(),
                false,
                false,
                List.of(),
                List.of()))
        .toList();
  }

  /** Reports on each served item, for a program that has started with the running values. */
  static List<RunReport> of(RunValues running, RunValues served) {
    List<String> suspects = suspects(running, served);
    Set<String> names = new TreeSet<>(running.keys().keySet());
    names.addAll(served.keys().keySet());
    List<Use> uses = names.stream().map(name -> use(name, running, served, suspects)).toList();
    List<RunReport> reports = new ArrayList<>();
    served
        .response()
        .revisions()
        .forEach((item, revision) -> {
          List<Use> own = uses.stream().filter(use -> use.items.contains(item)).toList();
          List<Use> pending =
              own.stream().filter(use -> use.isChanged && !use.isOverridden).toList();
          List<Use> overridden = own.stream().filter(Use::isOverridden).toList();
          reports.add(
              new RunReport(
                  item,
                  revision,
                  null,
                  false,
                  !pending.isEmpty(),
                  overridden.stream().anyMatch(Use::isChanged),
                  names(pending),
                  names(overridden)));
        });
    return reports;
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
        ? after.response().revisions().keySet().stream()
            .reduce((weaker, stronger) -> stronger)
            .stream()
            .toList()
        : changed;
  }

  /** Omits the keys of secrets, because a typing error can make a value part of a key. */
  private static List<String> names(List<Use> uses) {
    return uses.stream()
        .filter(use -> !use.isSecret)
        .map(Use::key)
        .sorted()
        .limit(KEYS_MAX)
        .toList();
  }
}
