package dev.muster.protocol.zookeeper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.jspecify.annotations.Nullable;

/** The wire format of a multi: a header before each operation or result, then an end header. */
final class MultiRecord {
  private static final MultiHeader END = new MultiHeader(-1, true, -1);

  private MultiRecord() {}

  /**
   * The result of one operation.
   *
   * @param type its {@link OpCode}, or {@link OpCode#ERROR} if it failed or was not applied
   */
  record Result(int type, int error, @Nullable Record body) {
    static Result error(int code) {
      return new Result(OpCode.ERROR, code, new ErrorResponse(code));
    }
  }

  /**
   * Decodes the operations.
   *
   * @param writes true to allow only writes, false to allow only reads
   * @throws IOException if an operation is malformed or not allowed
   */
  static List<ZooKeeperOperation> read(InputArchive in, boolean writes) throws IOException {
    List<ZooKeeperOperation> operations = new ArrayList<>();
    MultiHeader header = new MultiHeader();
    header.deserialize(in, "header");
    while (!header.getDone()) {
      ZooKeeperOperation next = ZooKeeperOperation.readMultiPart(header.getType(), in);
      if (ZooKeeperOperation.isWrite(next.type()) != writes) {
        throw new IOException(
            "Operation " + header.getType() + " mixes reads and writes in a multi request.");
      }
      operations.add(next);
      header.deserialize(in, "header");
    }
    return operations;
  }

  /** Returns the response body for the results. */
  static WriteOnlyRecord of(List<Result> results) {
    return (out, tag) -> {
      for (Result result : results) {
        new MultiHeader(result.type, false, result.error).serialize(out, tag);
        if (result.body != null) {
          result.body.serialize(out, tag);
        }
      }
      END.serialize(out, tag);
    };
  }
}
