package dev.muster.store.raft.proposals;

import java.util.List;

/** An encoded entry and the proposals in it. */
final class Batch {

  /** Identifies an entry among its proposer's, so that it is applied once and in order. */
  record Tag(long incarnation, long sequence) {}

  final Tag tag;
  final byte[] entry;

  /** The number of commands. The other proposals are barriers. */
  final int commands;

  /** In submission order, which is also the order of the entry's commands. */
  final List<Pending> members;

  /** Guarded by the lock of {@link Proposals}. */
  long handedOverNanos;

  Batch(Tag tag, byte[] entry, int commands, List<Pending> members) {
    this.tag = tag;
    this.entry = entry;
    this.commands = commands;
    this.members = members;
  }
}
