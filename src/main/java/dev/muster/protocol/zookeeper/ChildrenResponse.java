package dev.muster.protocol.zookeeper;

import dev.muster.compat.zookeeper.read.ZnodeReader;
import dev.muster.service.watch.Views;
import dev.muster.store.core.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.jute.OutputArchive;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code getChildren}. A long list is encoded once for all the clients that read it
 * after a change.
 *
 * @param names the encoded vector of names
 * @param stat null unless the request is {@code getChildren2}
 */
record ChildrenResponse(Bytes names, @Nullable Stat stat) implements WriteOnlyRecord {
  static ChildrenResponse of(
      Views views, String path, ZnodeReader.Children children, @Nullable Stat stat) {
    Supplier<byte[]> encode = () -> encode(children.names().get());
    Object source = children.source();
    byte[] names = source == null ? encode.get() : views.encoded("znode " + path, source, encode);
    return new ChildrenResponse(Bytes.wrap(names), stat);
  }

  private static byte[] encode(List<String> names) {
    byte[] frame = OutputBuffer.encode(new GetChildrenResponse(names));
    return Arrays.copyOfRange(frame, Integer.BYTES, frame.length);
  }

  @Override
  public void serialize(OutputArchive out, String tag) throws IOException {
    ((OutputBuffer.Archive) out).writeEncoded(names.array());
    if (stat != null) {
      out.writeRecord(stat, "stat");
    }
  }
}
