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
   * @param taken how many proposals were consumed
   * @param batch null if none of them could be encoded
   * @param unwritable the proposals that could not be encoded
   */
  record Packed(int taken, @Nullable Batch batch, Map<Pending, RuntimeException> unwritable) {}

  /** Encodes as many proposals as fit into one entry. */
  Packed pack(Batch.Tag tag, List<Pending> waiting) {
    List<Pending> members = new ArrayList<>(waiting.size());
    Map<Pending, RuntimeException> unwritable = new LinkedHashMap<>();
    int taken = 0;
    while (taken < waiting.size()
        && encoder.count() < Limits.ENTRY_COMMANDS_MAX
        && encoder.bytes() < Limits.ENTRY_BYTES_MAX) {
      Pending pending = waiting.get(taken++);
      try {
        if (pending.command != null) {
          encoder.add(pending.command);
        }
        members.add(pending);
      } catch (RuntimeException failed) {
        unwritable.put(pending, failed);
      }
    }
    if (members.isEmpty()) {
      return new Packed(taken, null, unwritable);
    }
    int commands = encoder.count();
    byte[] entry =
        encoder.finish(clockMillis.getAsLong(), proposer, tag.incarnation(), tag.sequence());
    return new Packed(taken, new Batch(tag, entry, commands, members), unwritable);
  }
}
