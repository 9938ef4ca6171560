package dev.muster.store.raft.spi;

import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Extends jgroups-raft's state machine with log indexes and non-blocking snapshots. Only the Raft
 * thread calls it, and any exception halts the process.
 */
public interface IndexedStateMachine extends StateMachine {

  /**
   * Sets the log index of the entry or snapshot that is passed next. Indexes increase, with gaps
   * for Raft's internal entries. Unmodified jgroups-raft never calls this.
   */
  void setIndex(long index);

  @Override
  byte @Nullable [] apply(byte[] data, int offset, int length, boolean serializeResponse);

  /** Replaces the state. The input must also be an {@link java.io.InputStream}. */
  @Override
  void readContentFrom(DataInput in) throws IOException;

  /** Returns the cluster's identity, a word without spaces, or "" until the state has one. */
  String clusterIdentity();

  /** Captures the current state without blocking. */
  Snapshot snapshot();

  @Override
  default void writeContentTo(DataOutput out) throws IOException {
    var bytes = new ByteArrayOutputStream();
    snapshot().writeTo(bytes);
    out.write(bytes.toByteArray());
  }

  /** An immutable state that any thread can serialize while later entries are applied. */
  interface Snapshot {
    void writeTo(OutputStream out) throws IOException;
  }
}
