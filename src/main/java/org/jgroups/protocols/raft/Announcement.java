package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jgroups.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The sender's view of the members, carried by pings, votes and election results. It reaches the
 * nodes that the log does not: new, emptied and removed members, and those that do not know the
 * current leader as a member.
 *
 * @param generations see {@link Generations}; null from a version without them
 * @param identity see {@link IdentityCheck}; null from a version that announces none
 */
@NullMarked
record Announcement(
    Configuration committed,
    Configuration latest,
    @Nullable Map<String, Long> generations,
    @Nullable Identity identity) {
  /** Stands in for the announcement of a version that sends none. */
  static final Announcement NONE =
      new Announcement(Configuration.NONE, Configuration.NONE, null, null);

  /** Returns a member's generation, or the maximum if the sender's version has no generations. */
  long generationOf(String member) {
    return generations == null ? Long.MAX_VALUE : generations.getOrDefault(member, 0L);
  }

  byte[] encode() {
    String text = committed.encode() + "\n" + latest.encode();
    if (generations != null) {
      text +=
          "\n"
              + Generations.encode(generations)
              + (identity == null ? "" : "\n" + identity.encode());
    }
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns null unless the message is a signal with a readable announcement. */
  static @Nullable Announcement from(Message message, RaftHeader header) {
    if (!(header instanceof RaftSignal signal
            && signal.type != RaftSignal.SignalType.SNAPSHOT_CHUNK)
        || !message.hasArray()
        || message.getLength() == 0) {
      return null;
    }
    String[] lines =
        new String(
                message.getArray(),
                message.getOffset(),
                message.getLength(),
                StandardCharsets.UTF_8)
            .split("\n", -1);
    try {
      return lines.length < 2
          ? null
          : new Announcement(
              Configuration.decode(lines[0]),
              Configuration.decode(lines[1]),
              lines.length == 2 ? null : Generations.decode(lines[2]),
              lines.length <= 3 ? null : Identity.decode(lines[3]));
    } catch (IllegalArgumentException e) {
      return null; // The sender is then treated like one that runs an unsupported version.
    }
  }
}
