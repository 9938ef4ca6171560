package dev.muster.store.raft.proposals;

import dev.muster.store.codec.EntryEncoder;
import dev.muster.store.core.Limits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Encodes proposals into entries. Runs on the sender thread, outside the lock. */
final class Batcher {
  private final String proposer;
  private final LongSupplier clockMillis;
  private final EntryEncoder encoder = new EntryEncoder();

  Batcher(String proposer, LongSupplier clockMillis) {
    this.proposer = proposer;
    this.clockMillis = clockMillis;
  }

  /**
   * The result of encoding.
   *
   * @param consumed how many queued proposals were encoded or failed
   * @param batch null if none of them could be encoded
   */
  record Encoded(
      int consumed,
      @Nullable ProposalBatch batch,
      Map<PendingProposal, RuntimeException> unencodable) {}

  /** Encodes as many proposals as fit into one entry. */
  Encoded encode(ProposalBatch.EntryId id, List<PendingProposal> queued) {
    List<PendingProposal> included = new ArrayList<>(queued.size());
    Map<PendingProposal, RuntimeException> unencodable = new LinkedHashMap<>();
    int consumed = 0;
    while (consumed < queued.size()
        && encoder.count() < Limits.ENTRY_COMMANDS_MAX
        && encoder.encodedBytes() < Limits.ENTRY_BYTES_MAX) {
      PendingProposal pending = queued.get(consumed++);
      try {
        if (pending.command != null) {
          encoder.add(pending.command);
        }
        included.add(pending);
      } catch (RuntimeException e) {
        unencodable.put(pending, e);
      }
    }
    if (included.isEmpty()) {
      return new Encoded(consumed, null, unencodable);
    }
    int commands = encoder.count();
    byte[] entry =
        encoder.finish(clockMillis.getAsLong(), proposer, id.incarnation(), id.sequence());
    return new Encoded(consumed, new ProposalBatch(id, entry, commands, included), unencodable);
  }
}
