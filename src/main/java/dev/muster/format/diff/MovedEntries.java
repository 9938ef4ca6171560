package dev.muster.format.diff;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The keys of the list entries that an edit has at most moved. Without them, a comparison by key
 * shows the removal of one entry as that, and not as a change to each later entry.
 *
 * @param before the entries' keys before the edit
 * @param after their keys after it
 */
public record MovedEntries(Set<String> before, Set<String> after) {
  private static final Pattern INDEX = Pattern.compile("\\[(0|[1-9]\\d{0,8})]");

  /** Lists that are nested more deeply are compared by position. */
  private static final int DEPTH_MAX = 4;

  /** Compares two sets of properties, in which list entries have keys such as {@code a[0].b}. */
  public static MovedEntries between(Map<String, String> before, Map<String, String> after) {
    var moved = new MovedEntries(new HashSet<>(), new HashSet<>());
    moved.search("", before, after, DEPTH_MAX);
    return moved;
  }

  /** Searches the lists among some properties, whose keys are relative to a prefix. */
  private void search(
      String prefix, Map<String, String> old, Map<String, String> current, int depthLeft) {
    var currentLists = lists(current);
    lists(old)
        .forEach((name, entries) ->
            align(prefix + name, entries, currentLists.getOrDefault(name, List.of()), depthLeft));
  }

  /**
   * Matches the equal entries of a list that has grown or shrunk, and searches within the others.
   */
  private void align(
      String list,
      List<Map<String, String>> old,
      List<Map<String, String>> current,
      int depthLeft) {
    Set<Integer> matched = new HashSet<>();
    if (old.size() != current.size()) {
      Map<Map<String, String>, Integer> ids = new HashMap<>();
      for (TextDiff.Row row : TextDiff.between(lines(old, ids), lines(current, ids)).rows()) {
        if (row.kind() == TextDiff.RowKind.EQUAL) {
          int from = row.oldLine() - 1;
          int to = row.newLine() - 1;
          matched.addAll(List.of(from, to));
          for (String field : old.get(from).keySet()) {
            before.add(list + "[" + from + "]" + field);
            after.add(list + "[" + to + "]" + field);
          }
        }
      }
    }
    for (int i = 0; depthLeft > 1 && i < Math.min(old.size(), current.size()); i++) {
      if (!matched.contains(i)) {
        search(list + "[" + i + "]", old.get(i), current.get(i), depthLeft - 1);
      }
    }
  }

  /** Returns a line for each entry, which is the same for equal entries. */
  private static String lines(
      List<Map<String, String>> entries, Map<Map<String, String>, Integer> ids) {
    return entries.stream()
        .map(entry -> ids.computeIfAbsent(entry, first -> ids.size()) + "\n")
        .collect(Collectors.joining());
  }

  /** Returns the outermost lists by name. An entry's keys are what follows its index. */
  private static Map<String, List<Map<String, String>>> lists(Map<String, String> properties) {
    Map<String, SortedMap<Integer, Map<String, String>>> indexed = new HashMap<>();
    properties.forEach((key, value) -> {
      Matcher index = INDEX.matcher(key);
      if (index.find()) {
        indexed
            .computeIfAbsent(key.substring(0, index.start()), first -> new TreeMap<>())
            .computeIfAbsent(Integer.valueOf(index.group(1)), first -> new HashMap<>())
            .put(key.substring(index.end()), value);
      }
    });
    // Numbers with gaps, as in pages[404], are the keys of a map.
    return indexed.entrySet().stream()
        .filter(each -> each.getValue().lastKey() == each.getValue().size() - 1)
        .collect(
            Collectors.toMap(Map.Entry::getKey, each -> List.copyOf(each.getValue().values())));
  }
}
