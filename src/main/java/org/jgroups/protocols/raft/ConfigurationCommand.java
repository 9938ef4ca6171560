package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a membership entry: jgroups-raft's command, which names only the added or removed voter,
 * followed by the whole resulting configuration with its addresses and learners.
 */
@NullMarked
final class ConfigurationCommand {
  private ConfigurationCommand() {}

  static LogEntry noop(long term) {
    return new LogEntry(term, new byte[0]).internal(true);
  }

  static LogEntry entry(long term, String member, Configuration before, Configuration after) {
    InternalCommand.Type type = InternalCommand.Type.noop;
    if (before.isVoter(member) != after.isVoter(member)) {
      type =
          after.isVoter(member)
              ? InternalCommand.Type.addServer
              : InternalCommand.Type.removeServer;
    }
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      new InternalCommand(type, member).writeTo(out);
      out.writeUTF(after.encode());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new LogEntry(term, bytes.toByteArray()).internal(true);
  }

  /** Returns the entry's configuration, or null if it is another kind of entry. */
  static @Nullable Configuration read(LogEntry entry) {
    if (!entry.internal() || entry.length() == 0) {
      return null;
    }
    try (var in =
        new DataInputStream(
            new ByteArrayInputStream(entry.command(), entry.offset(), entry.length()))) {
      new InternalCommand().readFrom(in);
      return Configuration.decode(in.readUTF());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
