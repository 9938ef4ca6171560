package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.config.JsonRecords;
import dev.muster.config.NodeCache;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a trial: which clients do not get the published content, and what has
 * been concluded from failures. A rollout stores it below its plan, and a {@link Bake} in its
 * record. Immutable.
 *
 * @param canaries by client name. They get a rollout's change or, in a bake time, the previous
 *     content
 * @param seats how many more processes of a cohort become canaries when they start
 * @param retests the latest one of each cohort that has had a failure
 */
public record Roster(
    SortedMap<String, Entry> canaries,
    SortedMap<Cohort, Integer> seats,
    SortedMap<Cohort, Retest> retests) {
  public static final Roster EMPTY =
      new Roster(
          Collections.emptySortedMap(), Collections.emptySortedMap(), Collections.emptySortedMap());

  /** The name of the plan's child node. */
  static final String NODE = "canaries";

  private static final NodeCache<Roster> DECODED =
      new NodeCache<>(ConfigLimits.CACHED_PLANS_MAX, Roster::decode);

  /**
   * A selected client.
   *
   * @param startedIn null unless it took a seat, and so starts with the canary
   */
  public record Entry(long sinceMillis, @Nullable Cohort startedIn) {}

  static Roster of(Node plan) {
    Node node = plan.child(NODE);
    return node == null ? EMPTY : DECODED.get(node);
  }

  /** Returns the roster with a starting client in a seat, or null if there is none to take. */
  public @Nullable Roster withStart(String client, Cohort cohort, long nowMillis) {
    Cohort owner = seats.containsKey(cohort) ? cohort : Cohort.unidentified(cohort.application());
    Entry known = canaries.get(client);
    // A client can send several requests as it starts.
    if (!seats.containsKey(owner) || (known != null && known.startedIn != null)) {
      return null;
    }
    SortedMap<String, Entry> more = new TreeMap<>(canaries);
    more.put(client, new Entry(nowMillis, cohort));
    SortedMap<Cohort, Integer> left = new TreeMap<>(seats);
    left.computeIfPresent(owner, (key, count) -> count > 1 ? count - 1 : null);
    return new Roster(more, left, retests);
  }

  public boolean has(Phase phase) {
    return retests.values().stream().anyMatch(retest -> retest.phase() == phase);
  }

  /** Returns the accounts of the retests, the cleared ones last, or an empty string. */
  public String account() {
    String all =
        retests.values().stream()
            .sorted(Comparator.comparing(retest -> retest.phase() == Phase.CLEARED))
            .map(Retest::account)
            .collect(Collectors.joining(" "));
    return DisplayText.oneLine(all, ConfigLimits.ROLLOUT_REASON_CHARS_MAX);
  }

  /** Returns the same clients for new content, which none of them has started with. */
  Roster renewed(long nowMillis) {
    SortedMap<String, Entry> same = new TreeMap<>(canaries);
    same.replaceAll((client, entry) -> new Entry(nowMillis, null));
    return new Roster(same, EMPTY.seats, EMPTY.retests);
  }

  Bytes encode() {
    StringBuilder lines = new StringBuilder();
    canaries.forEach(
        (client, entry) -> {
          String start = entry.startedIn == null ? "" : " " + entry.startedIn.encode();
          lines.append("canary " + client + " " + entry.sinceMillis + start + "\n");
        });
    seats.forEach((cohort, count) -> lines.append("seats " + cohort.encode() + " " + count + "\n"));
    retests.forEach(
        (cohort, retest) ->
            lines.append(
                "retest " + cohort.encode() + " " + JsonRecords.encode(retest).utf8() + "\n"));
    return Bytes.utf8(lines.toString());
  }

  static Roster decode(Node node) {
    SortedMap<Cohort, Retest> retests = new TreeMap<>();
    SortedMap<String, Entry> canaries = new TreeMap<>();
    SortedMap<Cohort, Integer> seats = new TreeMap<>();
    for (String line : node.data().utf8().lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields[0].equals("seats")) {
        seats.put(Cohort.decode(fields[1]), Integer.valueOf(fields[2]));
      } else if (fields[0].equals("retest")) {
        Bytes json = Bytes.utf8(line.split(" ", 3)[2]);
        retests.put(Cohort.decode(fields[1]), JsonRecords.decode(json, Retest.class));
      } else {
        Cohort startedIn = fields.length > 3 ? Cohort.decode(fields[3]) : null;
        canaries.put(fields[1], new Entry(Long.parseLong(fields[2]), startedIn));
      }
    }
    return new Roster(canaries, seats, retests);
  }
}
