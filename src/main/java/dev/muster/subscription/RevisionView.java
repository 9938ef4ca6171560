package dev.muster.subscription;

import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.subscription.ClientSummary.TargetType;

/**
 * The revisions on this node that a scan compares clients with. A missing target has revision 0.
 */
record RevisionView(State state, ItemRevisions items, long nowMillis, String node) {
  /** Returns an item's revision or, for a prefix, the revision of the folder that contains it. */
  long configRevision(String path, boolean isPrefix) {
    return isPrefix
        ? state.tree().subtreeRevision(Path.trusted(path.substring(0, path.lastIndexOf('/'))))
        : items.published(state, Path.trusted(path));
  }

  /** Returns the revision of the latest change to a target. */
  long revision(TargetType type, String path) {
    if (type != TargetType.SERVICE) {
      return configRevision(path, type == TargetType.PREFIX);
    }
    Path service = Path.trusted(path);
    boolean isAll = service.name().equals(SubscriptionRegistry.ALL_SERVICES);
    return serviceRevision(isAll ? service.parent() : service);
  }

  long serviceRevision(Path path) {
    Node service = state.tree().find(path);
    return service == null ? 0 : service.stat().subtreeRevision();
  }

  boolean isCanary(String path, long revision) {
    return revision > 0 && items.canary(state, Path.trusted(path)) == revision;
  }
}
