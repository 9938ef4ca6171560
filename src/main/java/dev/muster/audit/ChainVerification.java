package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The result of verifying one node's log.
 *
 * @param first the number of the oldest record, or 0 if the log is empty
 * @param last the number of the newest record
 * @param fault a description of the first fault, or empty if the log is intact
 */
public record ChainVerification(long first, long last, String fault) {
  void write(DataOutputStream out) throws IOException {
    out.writeLong(first);
    out.writeLong(last);
    out.writeUTF(fault);
  }

  static ChainVerification read(DataInputStream in) throws IOException {
    return new ChainVerification(in.readLong(), in.readLong(), in.readUTF());
  }
}
