package dev.muster.migration.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Pairs a bridge's copies with their originals, so that a comparison does not report them as
 * different instances.
 *
 * <p>A copy may have another id, and lacks the fields that only the original's registry has. A pair
 * is therefore compared only in what every client uses: whether the instance receives traffic, its
 * metadata and its tags. An instance that is on one side only is no difference if the bridge is not
 * meant to copy it, or if it receives no traffic.
 */
final class BridgeCopies {
  private static final String MARK = "muster-origin";

  /**
   * Matches the fields in which a pair is compared: the tags, and the metadata except for the mark
   * and the other entries that a bridge sets in Nacos. For Consul, it matches only the metadata
   * keys that Consul accepts, because a copy there cannot have any others.
   */
  private static final String PAIRED_FIELDS =
      "(?!\\w+\\.("
          + MARK
          + "|muster-(checksum|id)|customInstanceId|preserved\\..*)$)(Tags|Meta\\.[\\w-]+|metadata\\..*)";

  /**
   * The names of the hints that {@link #pair} reads and then removes. They start with a space, so
   * they cannot collide with a server's field.
   */
  private static final String ENDPOINT = " endpoint";

  private static final String TRAFFIC = " traffic";

  /** Is present if the instance need not be on the other side. */
  private static final String OPTIONAL = " optional";

  private final String namespace;
  private final Set<String> bridges;

  /**
   * Creates the rules for one comparison.
   *
   * @param bridges the names of the namespace's bridges to the old server
   */
  BridgeCopies(String namespace, Set<String> bridges) {
    this.namespace = namespace;
    this.bridges = bridges;
  }

  boolean hasBridge() {
    return !bridges.isEmpty();
  }

  private record Pair(
      String subject, Map<String, ComparedValue> copy, Map<String, ComparedValue> original) {}

  /**
   * Adds the hints that {@link #pair} needs to an instance's fields.
   *
   * @param endpoint text that is equal for a copy and its original, and differs for other instances
   *     in the same call of {@code pair}
   */
  void addPairingHints(Map<String, ComparedValue> fields, String endpoint, boolean getsTraffic) {
    fields.put(ENDPOINT, ComparedValue.of(endpoint, false));
    fields.put(TRAFFIC, ComparedValue.of(String.valueOf(getsTraffic), false));
    if (hasBridge() && (!getsTraffic || isOfOtherBridge(fields))) {
      fields.put(OPTIONAL, ComparedValue.of("", false));
    }
  }

  /** Returns whether an instance is the copy of a bridge between other servers or namespaces. */
  private boolean isOfOtherBridge(Map<String, ComparedValue> fields) {
    // A mark starts with the origin, the namespace and the bridge's name.
    String[] mark = (text(fields, "Meta." + MARK) + text(fields, "metadata." + MARK)).split("/", 4);
    return mark.length == 4
        && (!mark[1].equals(namespace)
            || (!mark[0].equals("muster") && !bridges.contains(mark[2])));
  }

  /**
   * Changes both maps so that each copy has the same subject as its original, and both have only
   * the fields that can be compared. Other instances keep their subjects and their own fields.
   *
   * @param old the fields of each subject on the old server
   * @param muster the fields of each subject on Muster
   */
  static void pair(
      Map<String, Map<String, ComparedValue>> old, Map<String, Map<String, ComparedValue>> muster) {
    List<Pair> imported = removePairs(muster, old);
    List<Pair> exported = removePairs(old, muster);
    imported.forEach(pair -> add(pair, muster, old));
    exported.forEach(pair -> add(pair, old, muster));
    removeOptional(old, muster);
    removeOptional(muster, old);
    for (var side : List.of(old, muster)) {
      side.values().stream()
          .filter(fields -> fields.containsKey(ENDPOINT))
          .forEach(fields -> fields.keySet().removeAll(List.of(ENDPOINT, TRAFFIC, OPTIONAL)));
    }
  }

  private static void removeOptional(
      Map<String, Map<String, ComparedValue>> side, Map<String, Map<String, ComparedValue>> other) {
    for (String subject : List.copyOf(side.keySet())) {
      if (Objects.requireNonNull(side.get(subject)).containsKey(OPTIONAL)
          && !other.containsKey(subject)) {
        side.remove(subject);
      }
    }
  }

  /**
   * Removes each copy that has an original on the other side, and that original, and returns the
   * pairs.
   */
  private static List<Pair> removePairs(
      Map<String, Map<String, ComparedValue>> copies,
      Map<String, Map<String, ComparedValue>> originals) {
    Map<String, String> byEndpoint = new HashMap<>();
    originals.forEach((subject, fields) -> {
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

  /**
   * Puts a pair back under the original's subject, with a suffix if either side already uses that
   * subject.
   */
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
