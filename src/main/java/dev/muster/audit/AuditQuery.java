package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A search of one node's log. It continues after a position, or from the start if that is null. */
public record AuditQuery(
    AuditFilter filter, boolean newestFirst, @Nullable AuditPosition after, int limit) {
  boolean isAfterStart(AuditPosition position) {
    return after == null
        || (newestFirst ? position.compareTo(after) < 0 : position.compareTo(after) > 0);
  }

  void write(DataOutputStream out) throws IOException {
    filter.write(out);
    out.writeBoolean(newestFirst);
    AuditSearchResult.writePosition(out, after);
    out.writeInt(limit);
  }

  static AuditQuery read(DataInputStream in) throws IOException {
    return new AuditQuery(
        AuditFilter.read(in), in.readBoolean(), AuditSearchResult.readPosition(in), in.readInt());
  }
}
