package dev.muster.config.history;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NamespaceAttributes;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A namespace's history retention policy. Releases are pruned, oldest first:
 *
 * <ul>
 *   <li>if the item has more than {@code releasesMax} releases, or they exceed {@link
 *       ConfigLimits#RELEASES_BYTES_MAX} bytes;
 *   <li>if they were superseded at least {@code days} ago, so that the item's content is known for
 *       any time within that window.
 * </ul>
 *
 * <p>The newest release is retained, as is the newest content, from which a deleted item is
 * restored. The whole history is removed {@code deletedDays} after the item's deletion. These rules
 * apply to an item's whole {@link Past}, so a former name does not expire.
 *
 * @param days 0 for no age limit
 */
public record Retention(int releasesMax, int days, int deletedDays) {
  public static final Retention DEFAULT =
      new Retention(ConfigLimits.RETAINED_RELEASES_DEFAULT, 0, ConfigLimits.DELETED_DAYS_DEFAULT);

  /** Writes tolerate this many excess releases, and then prune them together. */
  private static final int EXCESS_MAX = 16;

  private static final String RELEASES_MAX = "history.releases-max";
  private static final String DAYS = "history.days";
  private static final String DELETED_DAYS = "history.deleted-days";

  /** A partial update. Null fields are left unchanged, and 0 days means no age limit. */
  public record Update(
      @Nullable Integer releasesMax, @Nullable Integer days, @Nullable Integer deletedDays) {
    public static final Update NONE = new Update(null, null, null);

    public Update {
      if (releasesMax != null) {
        Limits.requireBetween(
            "history.releasesMax", releasesMax, 1, ConfigLimits.RETAINED_RELEASES_MAX, "releases");
      }
      if (days != null) {
        Limits.requireBetween("history.days", days, 0, ConfigLimits.HISTORY_DAYS_MAX, "days");
      }
      if (deletedDays != null) {
        Limits.requireBetween(
            "history.deletedDays", deletedDays, 1, ConfigLimits.HISTORY_DAYS_MAX, "days");
      }
    }

    /** Adds the settings to a namespace's attributes, taking unset ones from {@code before}. */
    public PSortedMap<String, String> addTo(
        PSortedMap<String, String> attributes, PSortedMap<String, String> before) {
      var all = NamespaceAttributes.withSetting(attributes, RELEASES_MAX, releasesMax, before);
      all = NamespaceAttributes.withSetting(all, DAYS, days, before);
      return NamespaceAttributes.withSetting(all, DELETED_DAYS, deletedDays, before);
    }
  }

  /** Returns the namespace's policy, with defaults for unset values. */
  static Retention of(State state, String namespace) {
    Node node = NamespaceNodes.find(state, namespace);
    return node == null ? DEFAULT : of(node);
  }

  public static Retention of(Node namespace) {
    return of(namespace.attributes());
  }

  private static Retention of(Map<String, String> attributes) {
    return new Retention(
        setting(attributes, RELEASES_MAX, DEFAULT.releasesMax),
        setting(attributes, DAYS, DEFAULT.days),
        setting(attributes, DELETED_DAYS, DEFAULT.deletedDays));
  }

  private static int setting(Map<String, String> attributes, String name, int defaultValue) {
    String value = attributes.get(name);
    return value == null ? defaultValue : Integer.parseInt(value);
  }

  /**
   * Returns a namespace's new attributes, except that a retention setting keeps its current value
   * if the new one would retain less.
   */
  public static PSortedMap<String, String> neverShorter(
      PSortedMap<String, String> current, PSortedMap<String, String> next) {
    Retention before = of(current);
    Retention after = of(next);
    List<String> kept = new ArrayList<>();
    if (after.releasesMax < before.releasesMax) {
      kept.add(RELEASES_MAX);
    }
    if (after.supersededMillis() < before.supersededMillis()) {
      kept.add(DAYS);
    }
    if (after.deletedDays < before.deletedDays) {
      kept.add(DELETED_DAYS);
    }
    PSortedMap<String, String> result = next.minusAll(kept);
    for (String name : kept) {
      result = NamespaceAttributes.withSetting(result, name, null, current);
    }
    return result;
  }

  /** Returns how long a superseded release is retained. */
  private long supersededMillis() {
    return days == 0 ? Long.MAX_VALUE : TimeUnit.DAYS.toMillis(days);
  }

  /** Returns the names of the releases to prune when a new one is added. */
  List<String> prunedByWrite(
      Releases.Action action, int contentBytes, Node history, LongUnaryOperator ageMillis) {
    int retained = history.children().size() + 1;
    boolean withinTolerance = retained <= releasesMax + EXCESS_MAX;
    // A deletion needs the previous content for a restore. Other releases have their own.
    boolean keepsNewest = action == Releases.Action.DELETED;
    return selectPrunable(
        history,
        new Surplus(
            withinTolerance ? 0 : retained - releasesMax, surplusBytes(history, contentBytes)),
        keepsNewest ? history.children().lastKey() : null,
        ageMillis,
        Limits.SUBTREE_DELETE_NODES_MAX);
  }

  /**
   * Returns the names of the releases that no item retains, for a name that an item has left by a
   * rename. The name's history may now be a part of several pasts.
   */
  List<String> selectUnclaimed(
      State state, String namespace, String name, Node history, LongUnaryOperator ageMillis) {
    List<String> items = new ArrayList<>(FormerNames.heirs(state, namespace, name));
    items.removeIf(heir -> Releases.isVacated(state, namespace, heir));
    if (items.isEmpty() || !Releases.isVacated(state, namespace, name)) {
      items.add(name);
    }
    Set<String> claimed =
        items.stream()
            .flatMap(item -> retained(Past.of(state, namespace, item), ageMillis).stream())
            .filter(entry -> entry.name().equals(name))
            .map(entry -> entry.path().name())
            .collect(Collectors.toSet());
    List<String> unclaimed = new ArrayList<>();
    boolean isKept = false;
    for (Map.Entry<String, Node> release : history.children().entrySet()) {
      // A departure stays with the content before it, because it tells when that was superseded.
      isKept =
          claimed.contains(release.getKey())
              || (isKept && Releases.isDeparture(release.getValue()));
      if (!isKept) {
        unclaimed.add(release.getKey());
      }
    }
    if (!claimed.isEmpty()) {
      unclaimed.remove(history.children().lastKey()); // It shows a rollback that there is a gap.
    }
    return unclaimed;
  }

  /** Returns the part of a past that this policy would retain if it were stored under one name. */
  private List<Past.Entry> retained(List<Past.Entry> past, LongUnaryOperator ageMillis) {
    Map<String, Node> oldestFirst = new HashMap<>();
    past.reversed()
        .forEach(entry -> oldestFirst.put(Releases.name(oldestFirst.size() + 1L), entry.node()));
    Node whole =
        Node.assemble(Bytes.EMPTY, TreePMap.empty(), Stat.ROOT, TreePMap.from(oldestFirst));
    return past.isEmpty() || isExpired(whole, ageMillis)
        ? List.of()
        : past.subList(0, past.size() - selectPrunable(whole, ageMillis, past.size()).size());
  }

  /** Returns the names of up to {@code atMost} releases to prune. */
  List<String> selectPrunable(Node history, LongUnaryOperator ageMillis, int atMost) {
    return selectPrunable(
        history,
        new Surplus(history.children().size() - releasesMax, surplusBytes(history, 0)),
        Releases.newestContent(history),
        ageMillis,
        atMost);
  }

  /** Returns whether the item was deleted more than {@code deletedDays} ago. */
  boolean isExpired(Node history, LongUnaryOperator ageMillis) {
    Node newest = history.child(history.children().lastKey());
    return newest != null
        && Releases.action(newest) == Releases.Action.DELETED
        && ageMillis.applyAsLong(newest.stat().createdMillis())
            > TimeUnit.DAYS.toMillis(deletedDays);
  }

  private record Surplus(int releases, long bytes) {}

  private static long surplusBytes(Node history, int added) {
    long bytes = added - ConfigLimits.RELEASES_BYTES_MAX;
    if (history.subtreeBytes() + bytes <= 0) {
      return 0; // Within the limit even with node overhead, so skip the exact sum.
    }
    for (Node release : history.children().values()) {
      bytes += release.data().length();
    }
    return bytes;
  }

  /** Returns the releases to prune, oldest first, stopping at {@code firstRetained} if given. */
  private List<String> selectPrunable(
      Node history,
      Surplus surplus,
      @Nullable String firstRetained,
      LongUnaryOperator ageMillis,
      int atMost) {
    if (days == 0 && surplus.releases <= 0 && surplus.bytes <= 0) {
      return List.of();
    }
    long retainedMillis = supersededMillis();
    List<String> pruned = new ArrayList<>();
    int releases = surplus.releases;
    long bytes = surplus.bytes;
    Iterator<Map.Entry<String, Node>> oldest = history.children().entrySet().iterator();
    Map.@Nullable Entry<String, Node> release = oldest.hasNext() ? oldest.next() : null;
    while (release != null && pruned.size() < atMost && !release.getKey().equals(firstRetained)) {
      Map.@Nullable Entry<String, Node> next = oldest.hasNext() ? oldest.next() : null;
      boolean old =
          next != null
              && ageMillis.applyAsLong(next.getValue().stat().createdMillis()) >= retainedMillis;
      if (releases <= 0 && bytes <= 0 && !old) {
        break;
      }
      pruned.add(release.getKey());
      releases--;
      bytes -= release.getValue().data().length();
      release = next;
    }
    return Collections.unmodifiableList(pruned);
  }
}
