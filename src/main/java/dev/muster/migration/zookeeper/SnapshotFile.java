package dev.muster.migration.zookeeper;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.Adler32;
import java.util.zip.CheckedInputStream;
import java.util.zip.GZIPInputStream;
import org.apache.jute.InputArchive;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.StatPersisted;
import org.apache.zookeeper.server.persistence.FileHeader;

/** Reads a {@code snapshot.ZXID} file: a header, sessions, an ACL table, znodes and a checksum. */
final class SnapshotFile {
  private static final int MAGIC = 0x5a4b534e; // ZKSN
  private static final int FORMAT = 2;
  private static final long OPEN_ACL_ID = -1;
  private static final String END = "/";

  private SnapshotFile() {}

  static SourceTree read(Path file) throws IOException {
    try (InputStream raw = new BufferedInputStream(Files.newInputStream(file));
        var checked = new CheckedInputStream(decompress(file.toString(), raw), new Adler32())) {
      InputArchive in = JuteRecords.archive(checked);
      FileHeader header = JuteRecords.read(new FileHeader(), in);
      if (header.getMagic() != MAGIC || header.getVersion() != FORMAT) {
        throw new IOException("not a snapshot of a supported format");
      }
      for (int sessions = in.readInt("count"); sessions > 0; sessions--) {
        in.readLong("id");
        in.readInt("timeout");
      }
      SourceTree tree = readZnodes(in, readAcls(in));
      if (checked.getChecksum().getValue() != in.readLong("checksum")) {
        throw new IOException("checksum mismatch");
      }
      return tree;
    } catch (EOFException e) {
      throw new IOException("truncated", e);
    }
  }

  private static InputStream decompress(String name, InputStream in) throws IOException {
    if (name.endsWith(".gz")) {
      return new BufferedInputStream(new GZIPInputStream(in));
    }
    return name.endsWith(".snappy") ? new SnappyStream(in) : in;
  }

  private static Map<Long, List<ACL>> readAcls(InputArchive in) throws IOException {
    Map<Long, List<ACL>> acls = new HashMap<>(Map.of(OPEN_ACL_ID, SourceTree.OPEN_ACL));
    for (int count = in.readInt("count"); count > 0; count--) {
      List<ACL> acl = new ArrayList<>();
      acls.put(in.readLong("id"), acl);
      for (int entries = in.readInt("entries"); entries > 0; entries--) {
        acl.add(JuteRecords.read(new ACL(), in));
      }
    }
    return acls;
  }

  private static SourceTree readZnodes(InputArchive in, Map<Long, List<ACL>> acls)
      throws IOException {
    var tree = new SourceTree();
    for (String path = in.readString("path"); !END.equals(path); path = in.readString("path")) {
      if (path == null) {
        throw new IOException("a znode has no path");
      }
      byte[] data = in.readBuffer("data");
      // An ACL that was first used during the snapshot is not in the table. The log supplies it.
      List<ACL> acl = acls.getOrDefault(in.readLong("acl"), List.of());
      tree.put(path, new SourceTree.Znode(data, acl, JuteRecords.read(new StatPersisted(), in)));
    }
    return tree;
  }
}
