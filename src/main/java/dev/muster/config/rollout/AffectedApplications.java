package dev.muster.config.rollout;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The applications that a change affects, as found when its rollout started.
 *
 * @param readers the applications whose configuration uses each changed item. Items that clients
 *     read directly are absent
 * @param registered those of the applications that had instances
 */
public record AffectedApplications(Map<String, Set<String>> readers, Set<String> registered) {
  private static final String SEPARATOR = "\t";

  /**
   * Writes the registered names on the first line, and then each item followed by its readers. If
   * that is too large, an item with the same readers as an earlier one has an empty field and that
   * item's name instead. Throws if the result is still too large.
   */
  Bytes encode() {
    Bytes plain = encode(false);
    Bytes data = plain.length() > Limits.NODE_DATA_BYTES_MAX ? encode(true) : plain;
    Limits.requireAtMost(
        "rollout.applications", data.length(), Limits.NODE_DATA_BYTES_MAX, "bytes");
    return data;
  }

  private Bytes encode(boolean sharesReaders) {
    StringBuilder text = new StringBuilder(String.join(SEPARATOR, registered));
    Map<Set<String>, String> firstItems = new HashMap<>();
    readers.forEach((item, names) -> {
      String earlier = sharesReaders ? firstItems.putIfAbsent(names, item) : null;
      text.append('\n').append(item).append(SEPARATOR);
      text.append(earlier == null ? String.join(SEPARATOR, names) : SEPARATOR + earlier);
    });
    return Bytes.utf8(text.toString());
  }

  static AffectedApplications decode(Bytes data) {
    List<List<String>> lines =
        data.utf8().lines().map(line -> List.of(line.split(SEPARATOR, -1))).toList();
    Map<String, Set<String>> readers = new HashMap<>();
    lines.stream()
        .skip(1)
        .forEach(line ->
            readers.put(
                line.get(0),
                line.size() == 3 && line.get(1).isEmpty()
                    ? Objects.requireNonNull(readers.get(line.get(2)))
                    : Set.copyOf(line.subList(1, line.size()))));
    Set<String> registered = new HashSet<>(lines.isEmpty() ? List.of() : lines.get(0));
    registered.remove("");
    return new AffectedApplications(readers, registered);
  }
}
