package dev.muster.config.effective;

import dev.muster.config.Namespaces;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Computes the state that unpublished changes would produce. It runs the real state machine on a
 * log entry that is never proposed, so only the caller sees the result.
 */
public final class Preview {
  /** A proposer name that no node has, because node names are never empty. */
  private static final String NOBODY = "";

  private Preview() {}

  /**
   * A change to an item.
   *
   * @param content the new content, or null to delete the item
   */
  public record Edit(String item, @Nullable Content content) {}

  /**
   * The state after the changes, or the reason they would be rejected.
   *
   * @param unknown an item to delete that does not exist, or null
   */
  public record Outcome(State state, Reply.@Nullable Refused refused, @Nullable String unknown) {}

  /** Applies changes to distinct items in one revision. */
  public static Outcome of(State state, String namespace, List<Edit> edits) {
    List<Change> changes = new ArrayList<>();
    Set<Path> put = new HashSet<>();
    for (Edit edit : edits) {
      Path path = Configs.path(namespace, edit.item());
      Node node = state.tree().find(path);
      Node item = node != null && Configs.isItem(node) ? node : null;
      Content content = edit.content();
      if (content != null) {
        PSortedMap<String, String> kept = item == null ? TreePMap.empty() : item.attributes();
        changes.add(new Change.Ensure(path.parent(), Life.persistent()));
        changes.add(
            new Change.Put(
                path,
                content.data(),
                ItemMetadata.unsealed(kept).plus(Configs.CONTENT_TYPE, content.type())));
        put.add(path);
      } else if (item == null) {
        return new Outcome(state, null, edit.item());
      } else {
        changes.add(new Change.Put(path, Bytes.EMPTY, TreePMap.empty()));
      }
    }
    for (Edit edit : edits) {
      deleteEmptied(state, Configs.path(namespace, edit.item()), edit, put, changes);
    }
    return apply(state, changes);
  }

  /** Applies a change to the namespace setting {@code appNamedLayers}. */
  public static Outcome withAppNamedLayers(State state, String namespace, boolean enabled) {
    Node node = Objects.requireNonNull(NamespaceNodes.find(state, namespace));
    return apply(
        state,
        List.of(
            new Change.SetAttributes(
                NamespaceNodes.path(namespace),
                Namespaces.withAppNamedLayers(node.attributes(), enabled))));
  }

  private static Outcome apply(State state, List<Change> changes) {
    Command command = new Command.Transact(List.of(), changes);
    Limits.check(command);
    long incarnation =
        state.proposers().containsKey(NOBODY) ? state.proposers().get(NOBODY).incarnation() + 1 : 0;
    Step step =
        state.apply(
            state.applied() + 1,
            new Entry(state.timeMillis(), NOBODY, incarnation, 1, List.of(command)));
    return step.replies().get(0) instanceof Reply.Refused refused
        ? new Outcome(state, refused, null)
        : new Outcome(step.state(), null, null);
  }

  /** Deletes the node of a deleted item, unless it has or gains children. */
  private static void deleteEmptied(
      State state, Path path, Edit edit, Set<Path> put, List<Change> changes) {
    Node node = state.tree().find(path);
    boolean stays =
        edit.content() != null
            || node == null
            || !node.children().isEmpty()
            || put.stream().anyMatch(other -> other.isAtOrUnder(path));
    if (!stays) {
      changes.add(new Change.Delete(path));
    }
  }
}
