package dev.muster.migration.compare;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Pairs a bridge's copies with their originals. A copy may have another id and lacks the fields
 * that only the original's registry has, so a pair is compared in what every client uses: whether
 * the address and port get traffic, the metadata and the tags.
 */
final class BridgeCopies {
  private static final String MARK = "muster-origin";

  /** Hints for {@link #pair}, which removes them. No server's field has such a name. */
  private static final String ENDPOINT = " endpoint";

  private static final String TRAFFIC = " traffic";

  private BridgeCopies() {}

  /**
   * Makes an instance's fields ready for pairing.
   *
   * @param endpoint identifies the process among the instances that are paired together
   */
  static void describe(Map<String, ComparedValue> fields, String endpoint, boolean getsTraffic) {
    fields.put(ENDPOINT, ComparedValue.of(endpoint, false));
    fields.put(TRAFFIC, ComparedValue.of(String.valueOf(getsTraffic), false));
  }

  /** Gives each copy its original's subject and reduces both. Other subjects stay as they are. */
  static void pair(
      Map<String, Map<String, ComparedValue>> old, Map<String, Map<String, ComparedValue>> muster) {
    pairCopies(old, muster);
    pairCopies(muster, old);
    for (var side : List.of(old, muster)) {
      side.values().stream()
          .filter(fields -> fields.containsKey(ENDPOINT))
          .forEach(fields -> fields.keySet().removeAll(List.of(ENDPOINT, TRAFFIC)));
    }
  }

  private static void pairCopies(
      Map<String, Map<String, ComparedValue>> copies,
      Map<String, Map<String, ComparedValue>> originals) {
    Map<String, String> byEndpoint = new HashMap<>();
    originals.forEach(
        (subject, fields) -> {
          if (fields.containsKey(ENDPOINT) && !isCopy(fields)) {
            byEndpoint.putIfAbsent(text(fields, ENDPOINT), subject);
          }
        });
    Map<String, Map<String, ComparedValue>> paired = new HashMap<>();
    for (var copy : Map.copyOf(copies).entrySet()) {
      Map<String, ComparedValue> fields = copy.getValue();
      String original = isCopy(fields) ? byEndpoint.remove(text(fields, ENDPOINT)) : null;
      if (original != null) {
        copies.remove(copy.getKey());
        paired.put(original, fields);
      }
    }
    paired.forEach(
        (subject, fields) -> {
          String free = subject;
          while (copies.containsKey(free)) {
            free += " again";
          }
          copies.put(free, reduce(fields));
          originals.put(free, reduce(originals.getOrDefault(subject, Map.of())));
          if (!free.equals(subject)) {
            originals.remove(subject);
          }
        });
  }

  private static boolean isCopy(Map<String, ComparedValue> fields) {
    return fields.containsKey(ENDPOINT)
        && (fields.containsKey("Meta." + MARK) || fields.containsKey("metadata." + MARK));
  }

  private static Map<String, ComparedValue> reduce(Map<String, ComparedValue> fields) {
    Map<String, ComparedValue> kept = new TreeMap<>(fields);
    kept.keySet().removeIf(key -> !key.matches("Tags|(Meta|metadata)\\.(?!" + MARK + "$).*"));
    kept.put("gets traffic", ComparedValue.of(text(fields, TRAFFIC), false));
    return kept;
  }

  private static String text(Map<String, ComparedValue> fields, String key) {
    ComparedValue value = fields.get(key);
    return value == null ? "" : value.text();
  }
}
