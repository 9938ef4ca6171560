package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The clients that a rollout's steps have selected, and the seats that starting processes may take.
 * It is stored below the plan, so all nodes serve the canary to the same clients. Immutable.
 *
 * @param canaries by client name
 * @param seats how many more processes of a cohort get the canary when they start
 */
public record Roster(SortedMap<String, Entry> canaries, SortedMap<Cohort, Integer> seats) {
  public static final Roster EMPTY =
      new Roster(Collections.emptySortedMap(), Collections.emptySortedMap());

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
    return new Roster(more, left);
  }

  /** Returns the same clients for new content, which none of them has started with. */
  Roster renewed(long nowMillis) {
    SortedMap<String, Entry> same = new TreeMap<>(canaries);
    same.replaceAll((client, entry) -> new Entry(nowMillis, null));
    return new Roster(same, Collections.emptySortedMap());
  }

  Bytes encode() {
    StringBuilder lines = new StringBuilder();
    canaries.forEach(
        (client, entry) -> {
          String start = entry.startedIn == null ? "" : " " + entry.startedIn.encode();
          lines.append("canary " + client + " " + entry.sinceMillis + start + "\n");
        });
    seats.forEach((cohort, count) -> lines.append("seats " + cohort.encode() + " " + count + "\n"));
    return Bytes.utf8(lines.toString());
  }

  private static Roster decode(Node node) {
    SortedMap<String, Entry> canaries = new TreeMap<>();
    SortedMap<Cohort, Integer> seats = new TreeMap<>();
    for (String line : node.data().utf8().lines().toList()) {
      String[] fields = line.split(" ", -1);
      if (fields[0].equals("seats")) {
        seats.put(Cohort.decode(fields[1]), Integer.valueOf(fields[2]));
      } else {
        Cohort startedIn = fields.length > 3 ? Cohort.decode(fields[3]) : null;
        canaries.put(fields[1], new Entry(Long.parseLong(fields[2]), startedIn));
      }
    }
    return new Roster(canaries, seats);
  }
}
