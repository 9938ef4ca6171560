package dev.muster.bridge.engine;

import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.instance.TextRules;
import dev.muster.error.MusterException;
import dev.muster.outbound.RemoteException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.List;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/** The dependencies that the passes of all bridges share during one leader term. */
public record SyncContext(
    ReplicatedStore store,
    LeaderTerm term,
    BridgeJobs.Connector connector,
    InstanceLimits limits,
    ClusterClock clock,
    Executor threads) {
  private static final int MESSAGE_BYTES_MAX = 400;
  private static final Logger LOG = Logger.getLogger(SyncContext.class);

  long monotonicMillis() {
    return clock.monotonicMillis();
  }

  /**
   * Returns the guards that reject a write once the leader is deposed or the definition has
   * changed.
   */
  List<Guard> guards(Bridge bridge) {
    return List.of(term.fence(), bridge.definitionUnchanged());
  }

  /** Commits changes under the {@link #guards}, and returns whether they were applied. Blocks. */
  public boolean commit(Bridge bridge, List<Change> changes) {
    return store.submit(new Command.Transact(guards(bridge), changes)).join() instanceof Reply.Done;
  }

  /**
   * Returns whether the {@link #guards} hold in a linearizable read. The other registry cannot
   * check guards, so a pass calls this before it writes there. A write can still arrive after the
   * leader is deposed, in which case the next leader corrects it.
   */
  public boolean isCurrent(Bridge bridge) {
    State state = store.linearizable().join();
    Node node = state.tree().find(bridge.path());
    return term.isCurrent(state)
        && node != null
        && node.stat().modifiedRevision() == bridge.revision();
  }

  /**
   * Returns the message to show in the status for a failure. An unexpected exception is named only
   * by its class, because its message could contain the credential.
   */
  public static String describe(RuntimeException failure) {
    if (failure instanceof RemoteException
        || failure instanceof RejectedCopyException
        || failure instanceof MusterException) {
      return shorten(String.valueOf(failure.getMessage()));
    }
    LOG.debug("A bridge's client failed", failure);
    return "Unexpected " + failure.getClass().getName();
  }

  static String shorten(String text) {
    return TextRules.sanitize(text, MESSAGE_BYTES_MAX, "...");
  }
}
