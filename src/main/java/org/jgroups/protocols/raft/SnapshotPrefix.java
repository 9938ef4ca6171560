package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Precedes a snapshot's content with the configuration, once the membership has changed. */
@NullMarked
final class SnapshotPrefix {
  private static final byte[] MAGIC = "MUSTMEMB".getBytes(StandardCharsets.US_ASCII);

  private SnapshotPrefix() {}

  static void write(Configuration committed, OutputStream out) throws IOException {
    if (committed.version() > 0) {
      out.write(MAGIC);
      new DataOutputStream(out).writeUTF(committed.encode());
    }
  }

  /** Consumes the prefix, or returns {@link Configuration#NONE} if there is none. */
  static Configuration read(BufferedInputStream in) throws IOException {
    in.mark(MAGIC.length);
    if (Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      return Configuration.decode(new DataInputStream(in).readUTF());
    }
    in.reset();
    return Configuration.NONE;
  }
}
