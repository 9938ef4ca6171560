package dev.muster.config.application;

import dev.muster.config.effective.search.Footprint;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The entries of the {@link ApplicationIndex} that a change may affect.
 *
 * @param index the index before the change
 * @param entries with what they read before or after it; those whose own items change come first
 * @param isExhaustive whether every edit and every application was considered
 */
record AffectedEntries(
    ApplicationIndex index, List<IndexedApplication> entries, boolean isExhaustive) {
  static AffectedEntries of(PreviewedChange change) {
    String namespace = change.namespace();
    ApplicationIndex before = ApplicationIndex.of(change.before(), namespace);
    ApplicationIndex after = before.updated(new IndexUpdate(change.after(), namespace));
    Footprint write = Footprint.ofItems(change.items());
    SortedMap<String, IndexedApplication> found = new TreeMap<>();
    for (ApplicationIndex index : List.of(before, after)) {
      index.affectedBy(write).forEach(entry -> found.put(entry.name(), entry));
    }
    found.replaceAll((name, entry) ->
        before
            .entries()
            .getOrDefault(name, entry)
            .union(after.entries().getOrDefault(name, entry)));
    Comparator<IndexedApplication> ownFirst =
        Comparator.comparing(
            entry -> entry.application().items().stream().noneMatch(change.items()::contains));
    return new AffectedEntries(
        before,
        found.values().stream().sorted(ownFirst).toList(),
        change.isApplied() && !before.lacksApplications() && !after.lacksApplications());
  }
}
