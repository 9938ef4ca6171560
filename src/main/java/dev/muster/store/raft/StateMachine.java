package dev.muster.store.raft;

import dev.muster.store.codec.EntryCodec;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.codec.UnreadableException;
import dev.muster.store.core.Entry;
import dev.muster.store.core.State;
import dev.muster.store.core.Step;
import dev.muster.store.raft.proposals.Proposals;
import dev.muster.store.replicated.LiveState;
import java.io.IOException;
import java.io.InputStream;
import org.jboss.logging.Logger;

/** Stands between Raft's bytes and the core. Called by one thread only: Raft's. */
final class StateMachine implements ReplicatedMachine {
  private static final Logger LOG = Logger.getLogger(StateMachine.class);

  private final LiveState live;
  private final Proposals proposals;
  private final DivergenceGuard divergence;
  private final Halt halt;

  StateMachine(LiveState live, Proposals proposals, DivergenceGuard divergence, Halt halt) {
    this.live = live;
    this.proposals = proposals;
    this.divergence = divergence;
    this.halt = halt;
  }

  @Override
  public void apply(long index, byte[] buffer, int offset, int length) {
    Entry entry;
    try {
      entry = EntryCodec.decode(index, buffer, offset, length);
    } catch (UnreadableException unreadable) {
      halt.halt(
          Halt.Reason.UNREADABLE, "The log cannot be read: " + unreadable.getMessage(), unreadable);
      throw unreadable;
    }
    Step step = live.local().apply(index, entry);
    live.publish(step);
    divergence.applied(index, step.state().chain());
    proposals.applied(entry, step);
  }

  @Override
  public Picture snapshot() {
    State state = live.local();
    return out -> SnapshotCodec.write(state, out);
  }

  @Override
  public void restore(long index, InputStream in) throws IOException {
    State state = SnapshotCodec.read(in);
    if (state.applied() > index) {
      throw new IOException(
          "The snapshot is named for entry "
              + index
              + ", but contains entry "
              + state.applied()
              + ".");
    }
    if (live.local().applied() > 0) {
      LOG.infof("Installed the leader's snapshot at revision %d", state.revision());
    }
    live.restore(state);
    divergence.restored();
    proposals.restored(state);
  }
}
