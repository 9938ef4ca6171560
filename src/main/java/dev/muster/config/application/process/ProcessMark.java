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
 * A note on a running process about a request that has left no other trace, for the list of
 * problems. It is an attribute of the process's record, and goes when the record is written again
 * or ends. Writes do not wait: if one fails, the next such request repeats it.
 */
public enum ProcessMark {
  /**
   * The name of another credential that has loaded configuration under the process's name. Such a
   * load is served but not recorded, so a process that has restarted with a new token would look
   * outdated for ever, and nothing would say why.
   */
  CONTENDER("contender"),

  /** The error code with which the process's registration was first refused. */
  REFUSED_REGISTRATION("refusedRegistration"),

  /** The end of the process, which the leader otherwise concludes from its silence. */
  END(ProcessNodes.ENDED);

  /** The value of an {@link #END} that the process has declared itself. */
  public static final String DECLARED = "declared";

  /** A process that still runs removes its marks only after this time, which bounds the writes. */
  private static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(1);

  private final String attribute;

  ProcessMark(String attribute) {
    this.attribute = attribute;
  }

  /** Marks those of a client's records that lack this mark. */
  public void add(ReplicatedStore store, String namespace, String client, String value) {
    for (Node node : ProcessNodes.of(store.local(), namespace, client)) {
      if (!ProcessRecord.isEnded(node) && !isOn(node)) {
        write(store, namespace, node, value);
      }
    }
  }

  public void remove(ReplicatedStore store, String namespace, String client) {
    for (Node node : ProcessNodes.of(store.local(), namespace, client)) {
      if (isOn(node)) {
        write(store, namespace, node, null);
      }
    }
  }

  private void write(ReplicatedStore store, String namespace, Node node, @Nullable String value) {
    Path path = ProcessRecord.path(namespace, ProcessRecord.of(node).identity());
    var attributes =
        value == null
            ? node.attributes().minus(attribute)
            : node.attributes().plus(attribute, value);
    var _ =
        store.submit(
            new Command.Transact(
                List.of(new Guard.Modified(path, node.stat().modifiedRevision())),
                List.of(new Change.SetAttributes(path, attributes))));
  }

  /** Returns the value of a process's mark, or null. */
  public @Nullable String find(State state, String namespace, Identity process) {
    Node node = state.tree().find(ProcessRecord.path(namespace, process));
    return node == null ? null : node.attributes().get(attribute);
  }

  private boolean isOn(Node record) {
    return record.attributes().containsKey(attribute);
  }

  /** Returns whether a request of the record's owner should remove its marks. */
  static boolean areOver(Node record, ClusterClock clock) {
    return (CONTENDER.isOn(record) || REFUSED_REGISTRATION.isOn(record))
        && clock.ageMillis(record.stat().modifiedMillis()) >= KEPT_MILLIS;
  }
}
