package dev.muster.subscription;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.subscription.ClientSummary.TargetType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * The revisions on this node that a scan compares clients with. A missing target has revision 0.
 */
record RevisionView(
    State state, ItemRevisions items, String node, Map<String, LongPredicate> behindByItem) {
  RevisionView(State state, ItemRevisions items, String node) {
    this(state, items, node, new HashMap<>());
  }

  /** Returns the revision of a target's latest change. For a prefix, it is that of its folder. */
  long revision(TargetType type, String path) {
    return switch (type) {
      case ITEM -> items.published(state, Path.trusted(path));
      case PREFIX ->
          state.tree().subtreeRevision(Path.trusted(path.substring(0, path.lastIndexOf('/'))));
      case SERVICE -> {
        Path service = Path.trusted(path);
        boolean isAll = service.name().equals(SubscriptionRegistry.ALL_SERVICES);
        Node node = state.tree().find(isAll ? service.parent() : service);
        yield node == null ? 0 : node.stat().subtreeRevision();
      }
    };
  }

  boolean isBehind(String item, long revision) {
    return behindByItem
        .computeIfAbsent(item, path -> items.behind(state, Path.trusted(path)))
        .test(revision);
  }
}
