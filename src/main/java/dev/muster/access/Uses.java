package dev.muster.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;

/** Notes when something was last used; not each time, for every note is an entry of the log. */
final class Uses {

  private final ReplicatedStore store;

  /** When it was last tried to note a use. */
  private final Cache<Path, Long> noted =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(AccessLimits.TOKENS_MAX).build();

  Uses(ReplicatedStore store) {
    this.store = store;
  }

  /** Once an hour; once a minute as long as it fails, which may be for long. */
  void note(Path path, Node node, long now) {
    String lastUsed = node.attributes().get(AccessNodes.LAST_USED);
    if (lastUsed != null && now - Long.parseLong(lastUsed) < AccessLimits.LAST_USED_MILLIS) {
      return;
    }
    Long last = noted.getIfPresent(path);
    if (last != null && now - last < AccessLimits.LAST_USED_RETRY_MILLIS) {
      return;
    }

    noted.put(path, now);
    var unused =
        store.submit(
            new Command.Transact(
                List.of(new Guard.Created(path, node.stat().createdRevision())),
                List.of(
                    new Change.SetAttributes(
                        path, node.attributes().plus(AccessNodes.LAST_USED, Long.toString(now))))));
  }
}
