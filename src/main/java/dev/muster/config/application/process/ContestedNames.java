package dev.muster.config.application.process;

import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Marks the running processes under whose name another credential has loaded configuration. Such a
 * load is served but not recorded, so a process that has restarted with a new token would look
 * outdated for ever, and nothing would say why.
 *
 * <p>The mark is an attribute of the process's record, and decides nothing. It goes when the record
 * is written again or ends.
 */
public final class ContestedNames {
  private static final String ATTRIBUTE = "contender";

  /** An owner that still runs removes the mark only after this time, which bounds the writes. */
  private static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(1);

  private ContestedNames() {}

  /** Marks a client's records without waiting. If that fails, the caller's next load repeats it. */
  public static void mark(
      ReplicatedStore store, String namespace, String client, String credential) {
    for (Node node : ProcessNodes.of(store.local(), namespace, client)) {
      if (!ProcessRecord.isEnded(node) && !node.attributes().containsKey(ATTRIBUTE)) {
        Path path = ProcessRecord.path(namespace, ProcessRecord.of(node).identity());
        var _ =
            store.submit(
                new Command.Transact(
                    List.of(new Guard.Modified(path, node.stat().modifiedRevision())),
                    List.of(
                        new Change.SetAttributes(
                            path, node.attributes().plus(ATTRIBUTE, credential)))));
      }
    }
  }

  /** Returns the name of the credential that contests a process's name, or null. */
  public static @Nullable String contender(State state, String namespace, Identity process) {
    Node node = state.tree().find(ProcessRecord.path(namespace, process));
    return node == null ? null : node.attributes().get(ATTRIBUTE);
  }

  /** Returns whether a request of the record's owner should remove a mark. */
  static boolean isOver(Node record, ClusterClock clock) {
    return record.attributes().containsKey(ATTRIBUTE)
        && clock.ageMillis(record.stat().modifiedMillis()) >= KEPT_MILLIS;
  }
}
