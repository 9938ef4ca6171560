package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.write.LargeTransactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Serves the content from before a published change to the clients of a {@link Bake}'s retest.
 *
 * <p>Each item of the change has the node {@code withdrawal} beside its canary, where its watchers
 * already look. That node lists the clients, and its child has the content. A withdrawal blocks no
 * write: the transaction that changes one of the items ends it for all of them.
 */
public final class Withdrawals {
  private static final String NODE = "withdrawal";
  private static final String REVISION = "revision";

  /** The withdrawals' nodes in a namespace, by item. */
  private static final NodeCache<Map<String, Node>> BY_ITEM =
      new NodeCache<>(ConfigLimits.CACHED_PLANS_MAX, Withdrawals::index);

  private Withdrawals() {}

  private static Map<String, Node> index(Node namespaceRollouts) {
    Map<String, Node> found = new TreeMap<>();
    namespaceRollouts
        .children()
        .forEach((name, item) -> {
          Node withdrawal = item.child(NODE);
          if (withdrawal != null) {
            found.put(Segments.decode(name), withdrawal);
          }
        });
    return found;
  }

  private static Map<String, Node> all(State state, String namespace) {
    Node rollouts = state.tree().find(Rollouts.path(namespace));
    return rollouts == null ? Map.of() : BY_ITEM.get(rollouts);
  }

  /** Returns the items that have a withdrawal. */
  public static Set<String> items(State state, String namespace) {
    return all(state, namespace).keySet();
  }

  /** Returns the revision of the change that is withdrawn from an item, or 0. */
  public static long revision(State state, String namespace, String item) {
    Node node = all(state, namespace).get(item);
    return node == null ? 0 : Long.parseLong(node.attributes().getOrDefault(REVISION, "0"));
  }

  /** Returns what a client gets in place of an item, or null. A node that is no item hides it. */
  public static @Nullable Node find(
      @Nullable Node namespaceRollouts, String item, @Nullable String client) {
    Node node =
        namespaceRollouts == null || client == null
            ? null
            : BY_ITEM.get(namespaceRollouts).get(item);
    return node != null && node.data().utf8().lines().anyMatch(line -> line.equals(client))
        ? node.child(Rollouts.CONTENT)
        : null;
  }

  /** Returns why the standing releases of a change cannot be withdrawn, or null if they can. */
  public static @Nullable String obstacle(
      State state, String namespace, Map<String, Release> releases) {
    long bytes = 0;
    for (Map.Entry<String, Release> item : releases.entrySet()) {
      Release own = item.getValue();
      Release previous = Releases.find(state, namespace, item.getKey(), own.number() - 1);
      if (own.changeSize() > releases.size()) {
        return "some of its items have changed again";
      } else if (previous == null && !own.isFirst()) {
        return "the previous release is no longer retained";
      } else if (previous != null
          && !previous.isDeletion()
          && own.metadata().isSecret()
          && !previous.metadata().isSecret()) {
        return "it has made an item secret";
      }
      bytes += previous == null ? 0 : previous.content().length();
    }
    boolean fits =
        releases.size() <= ConfigLimits.REQUEST_ITEMS_MAX
            && bytes <= LargeTransactions.STAGED_BYTES_MAX / 2
            && ChangeRecord.hasRoom(state, bytes);
    return fits ? null : "it is too large";
  }

  /** Returns the changes that withdraw a change from exactly these clients. */
  static List<Change> put(State state, Bake bake, Set<String> clients) {
    String namespace = bake.namespace();
    List<Change> changes = new ArrayList<>();
    bake.standing(state)
        .forEach((item, release) -> {
          Path path = Rollouts.path(namespace, item).child(NODE);
          touchHistory(state, namespace, item, changes);
          changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
          changes.add(
              new Change.Put(
                  path,
                  Bytes.utf8(String.join("\n", clients)),
                  TreePMap.singleton(REVISION, Long.toString(bake.revision()))));
          if (state.tree().find(path) == null) {
            changes.add(
                copy(
                    Releases.find(state, namespace, item, release.number() - 1),
                    path.child(Rollouts.CONTENT)));
          }
        });
    return changes;
  }

  private static Change copy(@Nullable Release release, Path to) {
    return release == null || release.isDeletion()
        ? new Change.Put(to, Bytes.EMPTY, TreePMap.empty())
        : new Change.Put(
            to,
            release.content(),
            release
                .metadata()
                .addTo(TreePMap.singleton(Configs.CONTENT_TYPE, release.contentType())));
  }

  /** Returns the changes that give a change back to all clients. */
  public static List<Change> end(State state, String namespace, long revision) {
    List<Change> changes = new ArrayList<>();
    for (String item : items(state, namespace)) {
      if (revision(state, namespace, item) == revision) {
        Path path = Rollouts.path(namespace, item);
        touchHistory(state, namespace, item, changes);
        changes.add(new Change.DeleteSubtree(path.child(NODE)));
        if (Rollouts.find(state, namespace, item) == null) {
          changes.add(new Change.Delete(path));
        }
      }
    }
    return changes;
  }

  /** Fails if the item is written meanwhile, and advances {@link Rollouts#lastChanged}. */
  private static void touchHistory(
      State state, String namespace, String item, List<Change> changes) {
    Path path = Releases.path(namespace, item);
    Node history = state.tree().find(path);
    if (history != null) {
      changes.add(new Change.Require(new Guard.Unchanged(path, state.revision())));
      changes.add(new Change.SetData(path, history.data()));
    }
  }
}
