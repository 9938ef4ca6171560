package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of verifying one node's log.
 *
 * @param first the number of the oldest record, or 0 if the log is empty
 * @param last the number of the newest record
 * @param fault a description of the first fault, or empty if the chain is unbroken
 * @param gaps the newest lines that say that records are or may be missing
 */
public record ChainVerification(long first, long last, String fault, List<String> gaps) {
  void write(DataOutputStream out) throws IOException {
    out.writeLong(first);
    out.writeLong(last);
    out.writeUTF(fault);
    out.writeInt(gaps.size());
    for (String line : gaps) {
      out.writeUTF(line);
    }
  }

  static ChainVerification read(DataInputStream in) throws IOException {
    long first = in.readLong();
    long last = in.readLong();
    String fault = in.readUTF();
    List<String> gaps = new ArrayList<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      gaps.add(in.readUTF());
    }
    return new ChainVerification(first, last, fault, gaps);
  }
}
