package dev.muster.store.raft;

import dev.muster.store.codec.EntryCodec;
import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.codec.UnreadableException;
import dev.muster.store.core.ApplyResult;
import dev.muster.store.core.Entry;
import dev.muster.store.core.State;
import dev.muster.store.raft.divergence.DivergenceDetector;
import dev.muster.store.raft.proposals.Proposals;
import dev.muster.store.raft.spi.Halt;
import dev.muster.store.raft.spi.IndexedStateMachine;
import dev.muster.store.replicated.ClusterIdentity;
import dev.muster.store.replicated.LiveState;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Applies committed entries to the store's state, under GuardedRaft or unmodified jgroups-raft. */
final class StoreStateMachine implements IndexedStateMachine {
  private static final Logger LOG = Logger.getLogger(StoreStateMachine.class);

  private final LiveState live;
  private final Proposals proposals;
  private final DivergenceDetector divergence;
  private final Halt halt;

  /** The index from {@link #setIndex}, or 0 under unmodified jgroups-raft. */
  private long logIndex;

  StoreStateMachine(LiveState live, Proposals proposals, DivergenceDetector divergence, Halt halt) {
    this.live = live;
    this.proposals = proposals;
    this.divergence = divergence;
    this.halt = halt;
  }

  @Override
  public void setIndex(long index) {
    logIndex = index;
  }

  /** Applies an entry and returns null: the proposer receives the replies from its own apply. */
  @Override
  public byte @Nullable [] apply(byte[] data, int offset, int length, boolean serializeResponse) {
    // Without an index, count entries. That is deterministic, because snapshots include the count.
    long index = logIndex == 0 ? live.local().applied() + 1 : logIndex;
    Entry entry;
    try {
      entry = EntryCodec.decode(index, data, offset, length);
    } catch (UnreadableException e) {
      halt.halt(Halt.Reason.UNREADABLE, "The log cannot be read: " + e.getMessage(), e);
      throw e;
    }
    ApplyResult result = live.local().apply(index, entry);
    live.publish(result);
    divergence.onApplied(index, result.state().chain());
    proposals.onApplied(entry, result);
    return null;
  }

  @Override
  public String clusterIdentity() {
    return ClusterIdentity.of(live.local());
  }

  @Override
  public Snapshot snapshot() {
    State state = live.local();
    return out -> SnapshotCodec.write(state, out);
  }

  @Override
  public void readContentFrom(DataInput in) throws IOException {
    State state = SnapshotCodec.read((InputStream) in);
    if (logIndex != 0 && state.applied() > logIndex) {
      throw new IOException(
          "The snapshot is named for entry %d, but contains entry %d."
              .formatted(logIndex, state.applied()));
    }
    if (live.local().applied() > 0) {
      LOG.infof("Installed the leader's snapshot at revision %d", state.revision());
    }
    live.restore(state);
    divergence.onRestored();
    proposals.onRestored(state);
  }
}
