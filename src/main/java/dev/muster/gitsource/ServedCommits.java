package dev.muster.gitsource;

import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.SourceTransfer;
import dev.muster.config.label.SharedLabel;
import dev.muster.config.review.ChangeRequest;
import dev.muster.config.rollout.Rollouts;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.StandbyNodes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the commit that each namespace serves. Every Spring request needs the commit, and deriving
 * it reads a whole change request. Thread-safe.
 */
public final class ServedCommits {
  private static final int CACHED_COMMITS_MAX = 10_000;

  private final Map<String, CachedCommit> commits = new ConcurrentHashMap<>();

  private record CachedCommit(long revision, ServedCommit commit) {}

  /** Returns the commit that a namespace serves, or null if it has no source and is no label. */
  public @Nullable ServedCommit find(State state, String namespace) {
    Source source = Source.find(state, namespace);
    Node followed = state.tree().find(StandbyNodes.served(namespace));
    if (followed != null && (source == null || StandbyNodes.isSourceDormant(state, namespace))) {
      var ref = JsonRecords.decode(followed.data(), SourceTransfer.ServedRef.class);
      return new ServedCommit(
          ref.commit().isEmpty() ? null : ref.commit(), ref.refNames(), false, ref.hasLabels(), "");
    }
    SharedLabel label = SharedLabel.find(state, namespace);
    // A label that was followed keeps its commit until its new source has synced.
    if (source == null || (label != null && label.commit() != null && !source.hasSynced())) {
      return label == null
          ? null
          : new ServedCommit(label.commit(), label.refNames(), false, false, label.owner());
    }
    long inputs =
        Stream.of(
                NamespaceNodes.source(namespace),
                NamespaceNodes.configs(namespace),
                ChangeRequest.path(namespace))
            .mapToLong(path -> state.tree().subtreeRevision(path))
            .reduce(Rollouts.lastChanged(state, namespace), Math::max);
    CachedCommit cached = commits.get(namespace);
    if (cached == null || cached.revision != inputs) {
      cached = new CachedCommit(inputs, ServedCommit.of(SourceProgress.of(state, source)));
      if (commits.size() >= CACHED_COMMITS_MAX) {
        commits.clear();
      }
      commits.put(namespace, cached);
    }
    return cached.commit;
  }
}
