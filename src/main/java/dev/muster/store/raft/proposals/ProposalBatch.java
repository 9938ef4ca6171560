package dev.muster.store.raft.proposals;

import java.util.List;

/** An encoded entry and the proposals in it. */
final class ProposalBatch {

  /** Identifies an entry among its proposer's, so that it is applied once and in order. */
  record EntryId(long incarnation, long sequence) {}

  final EntryId id;
  final byte[] entry;

  /** The number of commands. The other proposals are barriers. */
  final int commandCount;

  /** In submission order, which is also the order of the entry's commands. */
  final List<PendingProposal> proposals;

  /** Guarded by the lock of {@link Proposals}. */
  long sentNanos;

  ProposalBatch(EntryId id, byte[] entry, int commandCount, List<PendingProposal> proposals) {
    this.id = id;
    this.entry = entry;
    this.commandCount = commandCount;
    this.proposals = proposals;
  }
}
