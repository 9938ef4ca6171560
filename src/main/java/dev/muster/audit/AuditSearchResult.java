package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of searching one node's log.
 *
 * @param lines the matching records, as stored
 * @param resumeAfter the position to continue from, or null if the search reached the end
 */
public record AuditSearchResult(List<String> lines, @Nullable AuditPosition resumeAfter) {
  public AuditSearchResult {
    lines = List.copyOf(lines);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(lines.size());
    for (String line : lines) {
      byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    writePosition(out, resumeAfter);
  }

  static AuditSearchResult read(DataInputStream in) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      lines.add(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
    }
    return new AuditSearchResult(lines, readPosition(in));
  }

  static void writePosition(DataOutputStream out, @Nullable AuditPosition position)
      throws IOException {
    out.writeBoolean(position != null);
    if (position != null) {
      out.writeLong(position.atMillis());
      out.writeUTF(position.node());
      out.writeLong(position.number());
    }
  }

  static @Nullable AuditPosition readPosition(DataInputStream in) throws IOException {
    return in.readBoolean() ? new AuditPosition(in.readLong(), in.readUTF(), in.readLong()) : null;
  }
}
