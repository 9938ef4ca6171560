package dev.muster.config.history;

import dev.muster.config.ConfigLimits;
import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/** Lists the item histories of a namespace. */
public final class Histories {
  private Histories() {}

  /** An existing or deleted item's newest release, and the newest that it can be restored from. */
  public record History(String item, Release newest, @Nullable Release content) {
    public boolean isDeleted() {
      return newest.action() == Releases.Action.DELETED;
    }
  }

  /** A page of histories, and the item that the next page starts after, if there is one. */
  public record Page(List<History> histories, @Nullable String next) {}

  /**
   * Returns up to {@code limit} histories. A page ends early after scanning {@link
   * ConfigLimits#PAGE_SCAN_MAX} of them.
   *
   * @param afterItem {@code ""} for the first page
   * @param visible selects items by name. The others do not count as scanned, and never end a page
   */
  public static Page page(
      State state,
      String namespace,
      String afterItem,
      int limit,
      boolean deletedOnly,
      Predicate<String> visible) {
    var all = state.tree().children(Releases.path(namespace));
    List<History> found = new ArrayList<>();
    int scanned = 0;
    String last = afterItem;
    for (Map.Entry<String, Node> entry :
        all.tailMap(Segments.encode(afterItem), false).entrySet()) {
      String item = Segments.decode(entry.getKey());
      if (!visible.test(item)) {
        continue;
      }
      History history = history(item, entry.getValue());
      if (history != null && (history.isDeleted() || !deletedOnly)) {
        if (found.size() == limit) {
          return new Page(found, last);
        }
        found.add(history);
      }
      last = item;
      if (++scanned == ConfigLimits.PAGE_SCAN_MAX) {
        return new Page(found, last);
      }
    }
    return new Page(found, null);
  }

  /**
   * Returns the changes that delete superseded releases, or the whole history of a deleted item.
   */
  public static List<Change> purge(Path path, Node history) {
    return Releases.endsInDeletion(history)
        ? LostHistories.removal(path, history)
        : EvictionPlan.pruning(path, history, history.children().size() - 1).changes();
  }

  /**
   * Adds the deletion of the releases that an item has left under its former names. Adds nothing
   * for a name that it has left too, because those releases are still its past.
   */
  public static void purgeFormerNames(
      State state, String namespace, String item, List<Guard> guards, List<Change> changes) {
    if (Releases.isVacated(state, namespace, item)) {
      return;
    }
    for (String name : FormerNames.of(state, namespace, item)) {
      Path path = Releases.path(namespace, name);
      Node history = Objects.requireNonNull(state.tree().find(path));
      long left = FormerNames.leftAt(state, namespace, item, name);
      long releases =
          history.children().values().stream()
              .filter(release -> release.stat().createdRevision() <= left)
              .count();
      guards.add(new Guard.Unchanged(path, history.stat().subtreeRevision()));
      changes.addAll(
          releases == history.children().size()
              ? LostHistories.removal(path, history)
              : EvictionPlan.pruning(path, history, (int) releases).changes());
    }
  }

  private static @Nullable History history(String item, Node node) {
    PSortedMap<String, Node> releases = node.children();
    if (releases.isEmpty()) {
      return null;
    }
    String content = Releases.newestContent(node);
    return new History(
        item,
        release(releases, releases.lastKey()),
        content == null ? null : release(releases, content));
  }

  private static Release release(PSortedMap<String, Node> releases, String name) {
    return Release.of(name, Objects.requireNonNull(releases.get(name)));
  }
}
