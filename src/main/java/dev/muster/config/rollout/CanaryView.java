package dev.muster.config.rollout;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.ConfigLimits;
import dev.muster.config.NodeCache;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Audience.Recipient;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A namespace as a canary client sees it: with the items that its rollouts add, without those that
 * they delete, and with their new metadata. Searches and listings run on this view, so that they
 * find either all of a change or none of it. Revisions still come from {@link Rollouts#select}.
 */
public final class CanaryView {
  /** The combinations of rollouts that are cached for one version of a namespace. */
  private static final int CACHED_VIEWS_MAX = 8;

  /** The changed folders of a namespace, by the revisions of the canaries that they include. */
  private static final NodeCache<Cache<List<Long>, Node>> VIEWS =
      new NodeCache<>(
          ConfigLimits.CACHED_PLANS_MAX,
          configs ->
              Caffeine.newBuilder().executor(Runnable::run).maximumSize(CACHED_VIEWS_MAX).build());

  private CanaryView() {}

  /** Returns the state as a client sees it. */
  public static State of(State state, String namespace, Recipient recipient) {
    return of(
        withWithdrawals(state, namespace, recipient.client()),
        namespace,
        rollout -> rollout.evaluate(recipient).isTargeted());
  }

  /** Returns the state with the selected rollouts applied, or the same object if there are none. */
  public static State of(State state, String namespace, Predicate<Rollout> receives) {
    Node all = state.tree().find(Rollouts.path(namespace));
    if (all == null || all.children().isEmpty()) {
      return state;
    }
    List<ChangeRollout> received =
        ChangeRollout.list(state, namespace).stream()
            .filter(rollout -> rollout.first().isWholeChange() && receives.test(rollout.first()))
            .toList();
    Path path = NamespaceNodes.configs(namespace);
    Node configs = state.tree().find(path);
    if (received.isEmpty() || configs == null) {
      return state;
    }
    Node changed =
        VIEWS
            .get(configs)
            .get(
                received.stream().map(rollout -> rollout.first().revision()).toList(),
                absent -> apply(configs, edits(namespace, received), path.depth()));
    return state.withView(path, changed);
  }

  /**
   * Returns the state without the changes that are {@linkplain Withdrawals withdrawn} from a
   * client.
   */
  public static State withWithdrawals(State state, String namespace, @Nullable String client) {
    List<Edit> edits = new ArrayList<>();
    for (String item : Withdrawals.items(state, namespace)) {
      Node previous = Withdrawals.find(state.tree().find(Rollouts.path(namespace)), item, client);
      if (previous != null) {
        edits.add(new Edit(Configs.path(namespace, item), previous));
      }
    }
    Path path = NamespaceNodes.configs(namespace);
    return edits.isEmpty()
        ? state
        : state.withView(path, apply(state.tree().find(path), edits, path.depth()));
  }

  private record Edit(Path path, Node canary) {}

  private static List<Edit> edits(String namespace, List<ChangeRollout> rollouts) {
    return rollouts.stream()
        .flatMap(rollout -> rollout.items().stream())
        .map(part -> new Edit(Configs.path(namespace, part.item()), part.content()))
        .toList();
  }

  /** Applies the edits at and below a node, which keeps its stat if it exists. */
  private static Node apply(@Nullable Node published, List<Edit> edits, int depth) {
    Node own = published;
    PSortedMap<String, Node> children = published == null ? TreePMap.empty() : published.children();
    Map<String, List<Edit>> below = new HashMap<>();
    for (Edit edit : edits) {
      if (edit.path.depth() == depth) {
        own = edit.canary;
      } else {
        below.computeIfAbsent(edit.path.segment(depth), first -> new ArrayList<>()).add(edit);
      }
    }
    for (Map.Entry<String, List<Edit>> entry : below.entrySet()) {
      String name = entry.getKey();
      Node child = apply(children.get(name), entry.getValue(), depth + 1);
      boolean exists = Configs.isItem(child) || !child.children().isEmpty();
      children = exists ? children.plus(name, child) : children.minus(name);
    }
    return Node.assemble(
        own == null ? Bytes.EMPTY : own.data(),
        own == null ? TreePMap.empty() : own.attributes(),
        (published == null ? edits.get(0).canary : published).stat(),
        children);
  }
}
