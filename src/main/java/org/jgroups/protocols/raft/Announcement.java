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
 * @param generations see {@link Generations}
 * @param identity see {@link IdentityCheck}
 */
@NullMarked
record Announcement(
    Configuration committed,
    Configuration latest,
    Map<String, Long> generations,
    Identity identity) {

  long generationOf(String member) {
    return generations.getOrDefault(member, 0L);
  }

  byte[] encode() {
    return String.join(
            "\n",
            committed.encode(),
            latest.encode(),
            Generations.encode(generations),
            identity.encode())
        .getBytes(StandardCharsets.UTF_8);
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
      return lines.length < 4
          ? null
          : new Announcement(
              Configuration.decode(lines[0]),
              Configuration.decode(lines[1]),
              Generations.decode(lines[2]),
              Identity.decode(lines[3]));
    } catch (IllegalArgumentException e) {
      return null; // The sender is then treated like one that runs an unsupported version.
    }
  }
}
