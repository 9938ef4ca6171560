package dev.muster.config.rollout;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The applications that a change affects, as found when its rollout started.
 *
 * @param readers the applications whose configuration uses each changed item. Items that clients
 *     read directly are absent
 * @param registered those of the applications that had instances
 */
public record AffectedApplications(Map<String, Set<String>> readers, Set<String> registered) {
  public static final AffectedApplications UNKNOWN = new AffectedApplications(Map.of(), Set.of());

  private static final String SEPARATOR = "\t";

  /** Writes the registered names on the first line, and then each item followed by its readers. */
  Bytes encode() {
    StringBuilder text = new StringBuilder(String.join(SEPARATOR, registered));
    readers.forEach(
        (item, names) ->
            text.append('\n').append(item).append(SEPARATOR).append(String.join(SEPARATOR, names)));
    Bytes data = Bytes.utf8(text.toString());
    return data.length() > Limits.NODE_DATA_BYTES_MAX ? Bytes.EMPTY : data;
  }

  static AffectedApplications decode(Bytes data) {
    List<List<String>> lines =
        data.utf8().lines().map(line -> List.of(line.split(SEPARATOR, -1))).toList();
    Map<String, Set<String>> readers = new HashMap<>();
    lines.stream()
        .skip(1)
        .forEach(line -> readers.put(line.get(0), Set.copyOf(line.subList(1, line.size()))));
    Set<String> registered = new HashSet<>(lines.isEmpty() ? List.of() : lines.get(0));
    registered.remove("");
    return new AffectedApplications(readers, registered);
  }
}
