package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.OutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.jspecify.annotations.Nullable;

/**
 * Several operations, or their results, on the wire: each behind a header, and one more at the end.
 */
final class MultiRecord {
  private static final MultiHeader END = new MultiHeader(-1, true, -1);

  private MultiRecord() {}

  /**
   * The result of one operation.
   *
   * @param type of {@link OpCode}; {@link OpCode#ERROR} for one that did not happen
   */
  record Result(int type, int error, @Nullable Record body) {
    static Result error(int code) {
      return new Result(OpCode.ERROR, code, new ErrorResponse(code));
    }
  }

  /**
   * Reads operations.
   *
   * @param writes whether all of them are to change something, or none
   * @throws IOException if they are malformed, or others
   */
  static List<Operation> read(InputArchive in, boolean writes) throws IOException {
    List<Operation> operations = new ArrayList<>();
    MultiHeader header = new MultiHeader();
    header.deserialize(in, "header");
    while (!header.getDone()) {
      Operation next = Operation.readOneOfSeveral(header.getType(), in);
      if (Operation.isWrite(next.type()) != writes) {
        throw new IOException(
            "Operation " + header.getType() + " mixes reads and writes in a multi request.");
      }
      operations.add(next);
      header.deserialize(in, "header");
    }
    return operations;
  }

  /** Results as the body of an answer. */
  static Record of(List<Result> results) {
    return new Record() {
      @Override
      public void serialize(OutputArchive out, String tag) throws IOException {
        for (Result result : results) {
          new MultiHeader(result.type, false, result.error).serialize(out, tag);
          if (result.body != null) {
            result.body.serialize(out, tag);
          }
        }
        END.serialize(out, tag);
      }

      @Override
      public void deserialize(InputArchive in, String tag) {
        throw new UnsupportedOperationException("The server does not deserialize responses.");
      }
    };
  }
}
