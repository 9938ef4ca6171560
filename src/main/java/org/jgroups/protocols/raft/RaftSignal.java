package org.jgroups.protocols.raft;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Supplier;
import org.jgroups.Address;
import org.jgroups.Global;
import org.jgroups.Header;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.util.Bits;
import org.jgroups.util.Util;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The header of the messages that Muster adds: pings, votes and snapshot chunks. */
@NullMarked
public final class RaftSignal extends RaftHeader {
  static final short MAGIC_ID = 2010;

  static {
    ClassConfigurator.addIfAbsent(MAGIC_ID, RaftSignal.class);
  }

  enum SignalType {
    /** The election coordinator requests a vote. */
    VOTE_REQUEST(1),
    /**
     * A vote for the coordinator. {@code index} and {@code logTerm} identify the voter's last
     * entry. {@code flag} is set if it abstains. {@code size} is 0 if its disk is too full to lead,
     * else 1. {@code offset} is a hash of its voter list, or {@link VoteTally#NO_CANDIDATE}. The
     * payload is an {@link Announcement}.
     */
    VOTE(2),
    /** Names the elected {@code leader}. The payload is an {@link Announcement}. */
    LEADER_ELECTED(3),
    /** The chunk at {@code offset} of a snapshot of {@code size} bytes up to {@code index}. */
    SNAPSHOT_CHUNK(4),
    /** The follower has stored the first {@code offset} bytes of the snapshot at {@code index}. */
    SNAPSHOT_ACK(5),
    /**
     * A liveness ping with an {@link Announcement}. {@code flag} is set if the sender abstains.
     * {@code size} is 1 if it has not heard from the receiver recently. Only an abstaining receiver
     * adopts its term. The types below never change the term.
     */
    PING(6),
    /** The sender is shutting down. */
    LEAVING(7),
    /** The coordinator asks whether the receiver would vote. */
    PRE_VOTE_REQUEST(8),
    /** The sender knows no live leader and would vote. Has the fields of a vote. */
    PRE_VOTE(9);

    private final byte code;

    SignalType(int code) {
      this.code = (byte) code;
    }

    static SignalType of(byte code) throws IOException {
      for (SignalType type : values()) {
        if (type.code == code) {
          return type;
        }
      }
      throw new IOException(
          "Unknown signal code " + code + ". The sender may be running a newer version.");
    }
  }

  SignalType type = SignalType.VOTE_REQUEST;
  long index;
  long logTerm;
  long offset;
  long size;
  boolean flag;
  @Nullable Address leader;

  /** For deserialization by JGroups. */
  public RaftSignal() {}

  RaftSignal(SignalType type, long term) {
    super(term);
    this.type = type;
  }

  RaftSignal entry(long index, long logTerm) {
    this.index = index;
    this.logTerm = logTerm;
    return this;
  }

  RaftSignal part(long offset, long size) {
    this.offset = offset;
    this.size = size;
    return this;
  }

  RaftSignal flag(boolean flag) {
    this.flag = flag;
    return this;
  }

  RaftSignal leader(Address leader) {
    this.leader = leader;
    return this;
  }

  /** Returns whether this is a ping whose sender does not get the receiver's messages. */
  boolean isOneWayPing() {
    return type == SignalType.PING && size == 1;
  }

  @Override
  public short getMagicId() {
    return MAGIC_ID;
  }

  @Override
  public Supplier<? extends Header> create() {
    return RaftSignal::new;
  }

  @Override
  public int serializedSize() {
    return super.serializedSize()
        + 2 * Global.BYTE_SIZE
        + Bits.size(index)
        + Bits.size(logTerm)
        + Bits.size(offset)
        + Bits.size(size)
        + Util.size(leader);
  }

  @Override
  public void writeTo(DataOutput out) throws IOException {
    super.writeTo(out);
    out.writeByte(type.code);
    out.writeBoolean(flag);
    Bits.writeLongCompressed(index, out);
    Bits.writeLongCompressed(logTerm, out);
    Bits.writeLongCompressed(offset, out);
    Bits.writeLongCompressed(size, out);
    Util.writeAddress(leader, out);
  }

  @Override
  public void readFrom(DataInput in) throws IOException, ClassNotFoundException {
    super.readFrom(in);
    type = SignalType.of(in.readByte());
    flag = in.readBoolean();
    index = Bits.readLongCompressed(in);
    logTerm = Bits.readLongCompressed(in);
    offset = Bits.readLongCompressed(in);
    size = Bits.readLongCompressed(in);
    leader = Util.readAddress(in);
  }

  @Override
  public String toString() {
    return "%s term=%d index=%d/%d offset=%d/%d flag=%b leader=%s"
        .formatted(type, curr_term, index, logTerm, offset, size, flag, leader);
  }
}
