package dev.muster.config.effective;

import dev.muster.config.NamespaceAttributes;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Entry;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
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
  private static final String NO_PROPOSER = "";

  private Preview() {}

  /**
   * A change to an item.
   *
   * @param content null deletes the item
   * @param metadata the item's complete new metadata; null keeps the current one
   */
  public record Edit(String item, @Nullable Content content, @Nullable ItemMetadata metadata) {
    public Edit(String item, @Nullable Content content) {
      this(item, content, null);
    }

    /** Returns whether the item is a secret in a state without this edit, or becomes one. */
    public boolean isSecret(State before, String namespace) {
      Node current = Configs.find(before, namespace, item);
      return (current != null && Content.of(current).isEncrypted()) || writesSecret();
    }

    /** Returns whether the new content is encrypted, or will be. */
    public boolean writesSecret() {
      return (content != null && content.isEncrypted())
          || (metadata != null && metadata.isSecret());
    }
  }

  /** The state after the changes, or else their rejection or a missing item to delete. */
  public record PreviewResult(
      State state, Reply.@Nullable Rejected rejection, @Nullable String missingItem) {}

  /** Applies changes to distinct items in one revision. */
  public static PreviewResult of(State state, String namespace, List<Edit> edits) {
    List<Change> changes = new ArrayList<>();
    Set<Path> written = new HashSet<>();
    for (Edit edit : edits) {
      Path path = Configs.path(namespace, edit.item());
      Node item = Configs.asItem(state.tree().find(path));
      Content content = edit.content();
      if (content != null) {
        PSortedMap<String, String> attributes = item == null ? TreePMap.empty() : item.attributes();
        if (edit.metadata() != null) {
          attributes = edit.metadata().addTo(TreePMap.empty());
        }
        changes.add(new Change.Ensure(path.parent(), NodeLifetime.persistent()));
        changes.add(
            new Change.Put(
                path,
                content.data(),
                ItemMetadata.withoutSecretFlag(attributes)
                    .plus(Configs.CONTENT_TYPE, content.type())));
        written.add(path);
      } else if (item == null) {
        return new PreviewResult(state, null, edit.item());
      } else {
        changes.add(new Change.Put(path, Bytes.EMPTY, TreePMap.empty()));
      }
    }
    for (Edit edit : edits) {
      deleteNodeIfEmpty(state, Configs.path(namespace, edit.item()), edit, written, changes);
    }
    return apply(state, changes);
  }

  /** Applies a change to the namespace setting {@code appNamedLayers}. */
  public static PreviewResult withAppNamedLayers(State state, String namespace, boolean enabled) {
    Node node = Objects.requireNonNull(NamespaceNodes.find(state, namespace));
    return apply(
        state,
        List.of(
            new Change.SetAttributes(
                NamespaceNodes.path(namespace),
                NamespaceAttributes.withAppNamedLayers(node.attributes(), enabled))));
  }

  /** Returns a copy of a state in which no preview is rejected for the amount of its data. */
  public static State withoutDataBudget(State state) {
    return apply(state, List.of(new Change.SetDataBudget(Long.MAX_VALUE))).state();
  }

  /** Applies any changes to a copy of a state. */
  public static PreviewResult apply(State state, List<Change> changes) {
    Command command = new Command.Transact(List.of(), changes);
    long incarnation =
        state.proposers().containsKey(NO_PROPOSER)
            ? state.proposers().get(NO_PROPOSER).incarnation() + 1
            : 0;
    ApplyResult step =
        state.apply(
            state.applied() + 1,
            new Entry(state.steadyMillis(), NO_PROPOSER, incarnation, 1, List.of(command)));
    return step.replies().get(0) instanceof Reply.Rejected rejected
        ? new PreviewResult(state, rejected, null)
        : new PreviewResult(step.state(), null, null);
  }

  /** Deletes the node of a deleted item, unless it has or gains children. */
  private static void deleteNodeIfEmpty(
      State state, Path path, Edit edit, Set<Path> written, List<Change> changes) {
    Node node = state.tree().find(path);
    boolean isRetained =
        edit.content() != null
            || node == null
            || !node.children().isEmpty()
            || written.stream().anyMatch(other -> other.isAtOrUnder(path));
    if (!isRetained) {
      changes.add(new Change.Delete(path));
    }
  }
}
