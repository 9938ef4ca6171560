package dev.muster.migration.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Pairs a bridge's copies with their originals. A copy may have another id and lacks the fields
 * that only the original's registry has, so a pair is compared in what every client uses: whether
 * the address and port get traffic, the metadata and the tags.
 */
final class BridgeCopies {
  private static final String MARK = "muster-origin";

  /** Consul cannot store other metadata keys, so no copy there can have them. */
  private static final String PAIRED_FIELDS =
      "(?!\\w+\\." + MARK + "$)(Tags|Meta\\.[\\w-]+|metadata\\..*)";

  /** Hints for {@link #pair}, which removes them. No server's field has such a name. */
  private static final String ENDPOINT = " endpoint";

  private static final String TRAFFIC = " traffic";

  private BridgeCopies() {}

  private record Pair(
      String subject, Map<String, ComparedValue> copy, Map<String, ComparedValue> original) {}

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
    List<Pair> imported = removePairs(muster, old);
    List<Pair> exported = removePairs(old, muster);
    imported.forEach(pair -> add(pair, muster, old));
    exported.forEach(pair -> add(pair, old, muster));
    for (var side : List.of(old, muster)) {
      side.values().stream()
          .filter(fields -> fields.containsKey(ENDPOINT))
          .forEach(fields -> fields.keySet().removeAll(List.of(ENDPOINT, TRAFFIC)));
    }
  }

  private static List<Pair> removePairs(
      Map<String, Map<String, ComparedValue>> copies,
      Map<String, Map<String, ComparedValue>> originals) {
    Map<String, String> byEndpoint = new HashMap<>();
    originals.forEach(
        (subject, fields) -> {
          if (fields.containsKey(ENDPOINT) && !isCopy(fields)) {
            byEndpoint.putIfAbsent(text(fields, ENDPOINT), subject);
          }
        });
    List<Pair> pairs = new ArrayList<>();
    for (var copy : new TreeMap<>(copies).entrySet()) {
      Map<String, ComparedValue> fields = copy.getValue();
      String subject = isCopy(fields) ? byEndpoint.remove(text(fields, ENDPOINT)) : null;
      if (subject != null) {
        copies.remove(copy.getKey());
        pairs.add(new Pair(subject, fields, Objects.requireNonNull(originals.remove(subject))));
      }
    }
    return pairs;
  }

  private static void add(
      Pair pair,
      Map<String, Map<String, ComparedValue>> copies,
      Map<String, Map<String, ComparedValue>> originals) {
    String subject = pair.subject;
    while (copies.containsKey(subject) || originals.containsKey(subject)) {
      subject += " again";
    }
    copies.put(subject, reduce(pair.copy));
    originals.put(subject, reduce(pair.original));
  }

  private static boolean isCopy(Map<String, ComparedValue> fields) {
    return fields.containsKey(ENDPOINT)
        && (fields.containsKey("Meta." + MARK) || fields.containsKey("metadata." + MARK));
  }

  private static Map<String, ComparedValue> reduce(Map<String, ComparedValue> fields) {
    Map<String, ComparedValue> kept = new TreeMap<>(fields);
    kept.keySet().removeIf(key -> !key.matches(PAIRED_FIELDS));
    kept.put("gets traffic", ComparedValue.of(text(fields, TRAFFIC), false));
    return kept;
  }

  private static String text(Map<String, ComparedValue> fields, String key) {
    ComparedValue value = fields.get(key);
    return value == null ? "" : value.text();
  }
}
