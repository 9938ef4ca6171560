package dev.muster.access.token;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.access.AccessLimits;
import dev.muster.access.AccessNodes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;

/**
 * Records when a token or session was last used. Each write is a Raft log entry, so most uses are
 * skipped.
 */
public final class LastUseRecorder {

  private final ReplicatedStore store;

  /** The time of the last write attempt for each credential. */
  private final Cache<Path, Long> lastAttempts =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(AccessLimits.TOKENS_MAX).build();

  public LastUseRecorder(ReplicatedStore store) {
    this.store = store;
  }

  /** Records a use at most once an hour. While writes fail, tries at most once a minute. */
  public void record(Path path, Node node, long now) {
    String lastUsed = node.attributes().get(AccessNodes.LAST_USED);
    if (lastUsed != null
        && now - Long.parseLong(lastUsed) < AccessLimits.LAST_USED_PRECISION_MILLIS) {
      return;
    }
    Long last = lastAttempts.getIfPresent(path);
    if (last != null && now - last < AccessLimits.LAST_USED_RETRY_MILLIS) {
      return;
    }

    lastAttempts.put(path, now);
    var _ =
        store.submit(
            new Command.Transact(
                List.of(new Guard.Created(path, node.stat().createdRevision())),
                List.of(
                    new Change.SetAttributes(
                        path, node.attributes().plus(AccessNodes.LAST_USED, Long.toString(now))))));
  }
}
