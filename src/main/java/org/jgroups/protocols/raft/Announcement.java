package org.jgroups.protocols.raft;

import dev.muster.raft.membership.Configuration;
import java.nio.charset.StandardCharsets;
import org.jgroups.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The sender's configurations, carried by every ping. They reach the nodes that the log does not:
 * new, emptied and removed members, and those that do not know the current leader as a member.
 */
@NullMarked
record Announcement(Configuration committed, Configuration latest) {

  byte[] encode() {
    return (committed.encode() + "\n" + latest.encode()).getBytes(StandardCharsets.UTF_8);
  }

  /** Returns null unless the message is a ping with a readable announcement. */
  static @Nullable Announcement in(Message message, RaftHeader header) {
    if (!(header instanceof RaftSignal signal && signal.kind == RaftSignal.Kind.PING)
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
          : new Announcement(Configuration.decode(lines[0]), Configuration.decode(lines[1]));
    } catch (IllegalArgumentException unreadable) {
      return null; // The sender is then treated like one that runs an unsupported version.
    }
  }
}
