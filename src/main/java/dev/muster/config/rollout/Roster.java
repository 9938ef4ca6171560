package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.JsonRecords;
import dev.muster.config.NodeCache;
import dev.muster.config.reason.Reason;
import dev.muster.config.rollout.Retest.Phase;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.Collections;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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
 * @param baselines how each cohort was doing before the change, in each signal's own format
 */
public record Roster(
    SortedMap<String, Entry> canaries,
    SortedMap<Cohort, Integer> seats,
    SortedMap<Cohort, Retest> retests,
    SortedMap<BaselineKey, String> baselines) {
  public static final Roster EMPTY =
      new Roster(
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Collections.emptySortedMap(),
          Collections.emptySortedMap());

  /** Further baselines stay in the leader's memory, so that a roster always fits in a node. */
  private static final int BASELINE_CHARS_MAX = 300_000;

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

  /** Names one of a cohort's baselines. */
  public record BaselineKey(Cohort cohort, String name) implements Comparable<BaselineKey> {
    private static final Comparator<BaselineKey> ORDER =
        Comparator.comparing(BaselineKey::cohort).thenComparing(BaselineKey::name);

    @Override
    public int compareTo(BaselineKey other) {
      return ORDER.compare(this, other);
    }
  }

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
    return new Roster(more, left, retests, baselines);
  }

  /** Returns the roster with at least this many free seats for a cohort. */
  public Roster withSeats(Cohort cohort, int count) {
    SortedMap<Cohort, Integer> more = new TreeMap<>(seats);
    more.merge(cohort, count, Math::max);
    return new Roster(canaries, more, retests, baselines);
  }

  /**
   * Returns whether a bake time's retest has a seat for this client to restart without the change.
   */
  public boolean awaitsStartWithout(Cohort cohort, String client) {
    Retest retest = retests.get(cohort);
    return retest != null
        && retest.phase() == Phase.WITHDRAWN
        && retest.clients().indexOf(client) == 0
        && seats.containsKey(cohort);
  }

  /** Returns the roster with an empty baseline for each cohort, whose name says all there is. */
  public Roster withBaseline(Set<Cohort> cohorts, String name) {
    SortedMap<BaselineKey, String> more = new TreeMap<>(baselines);
    cohorts.forEach(cohort -> more.put(new BaselineKey(cohort, name), ""));
    return new Roster(canaries, seats, retests, more);
  }

  public Roster onlyBaselines() {
    return new Roster(EMPTY.canaries, EMPTY.seats, EMPTY.retests, baselines);
  }

  /** Returns the part of the roster that fits in a node. */
  public Roster storable() {
    int chars = 0;
    for (var each : baselines.entrySet()) {
      chars += line(each.getKey(), each.getValue()).length();
      if (chars > BASELINE_CHARS_MAX) {
        return new Roster(canaries, seats, retests, baselines.headMap(each.getKey()));
      }
    }
    return this;
  }

  public boolean has(Phase phase) {
    return retests.values().stream().anyMatch(retest -> retest.phase() == phase);
  }

  /** Returns the accounts of the retests, the cleared ones last. */
  public Reason account() {
    return retests.values().stream()
        .sorted(Comparator.comparing(retest -> retest.phase() == Phase.CLEARED))
        .map(Retest::reason)
        .reduce(Reason.NONE, Reason::and);
  }

  /** Returns the same clients for new content, which none of them has started with. */
  Roster renewed(long nowMillis) {
    SortedMap<String, Entry> same = new TreeMap<>(canaries);
    same.replaceAll((client, entry) -> new Entry(nowMillis, null));
    return new Roster(same, EMPTY.seats, EMPTY.retests, EMPTY.baselines);
  }

  Bytes encode() {
    StringBuilder lines = new StringBuilder();
    canaries.forEach((client, entry) -> {
      String start = entry.startedIn == null ? "" : " " + entry.startedIn.encode();
      lines.append("canary " + client + " " + entry.sinceMillis + start + "\n");
    });
    seats.forEach((cohort, count) -> lines.append("seats " + cohort.encode() + " " + count + "\n"));
    retests.forEach((cohort, retest) ->
        lines.append("retest " + cohort.encode() + " " + JsonRecords.encode(retest).utf8() + "\n"));
    baselines.forEach((key, text) -> lines.append(line(key, text)));
    return Bytes.utf8(lines.toString());
  }

  private static String line(BaselineKey key, String baseline) {
    return "baseline " + key.cohort.encode() + " " + key.name + " " + baseline + "\n";
  }

  static Roster decode(Node node) {
    SortedMap<Cohort, Retest> retests = new TreeMap<>();
    SortedMap<String, Entry> canaries = new TreeMap<>();
    SortedMap<Cohort, Integer> seats = new TreeMap<>();
    SortedMap<BaselineKey, String> baselines = new TreeMap<>();
    for (String line : node.data().utf8().lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields[0].equals("seats")) {
        seats.put(Cohort.decode(fields[1]), Integer.valueOf(fields[2]));
      } else if (fields[0].equals("baseline")) {
        baselines.put(new BaselineKey(Cohort.decode(fields[1]), fields[2]), fields[3]);
      } else if (fields[0].equals("retest")) {
        Bytes json = Bytes.utf8(line.split(" ", 3)[2]);
        retests.put(Cohort.decode(fields[1]), JsonRecords.decode(json, Retest.class));
      } else {
        Cohort startedIn = fields.length > 3 ? Cohort.decode(fields[3]) : null;
        canaries.put(fields[1], new Entry(Long.parseLong(fields[2]), startedIn));
      }
    }
    return new Roster(canaries, seats, retests, baselines);
  }
}
