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
 * @param reached the position to continue from, or null if the search reached the end
 */
public record Found(List<String> lines, @Nullable Place reached) {
  public Found {
    lines = List.copyOf(lines);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(lines.size());
    for (String line : lines) {
      byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
      out.writeInt(bytes.length);
      out.write(bytes);
    }
    writePlace(out, reached);
  }

  static Found read(DataInputStream in) throws IOException {
    List<String> lines = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      lines.add(new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
    }
    return new Found(lines, readPlace(in));
  }

  static void writePlace(DataOutputStream out, @Nullable Place place) throws IOException {
    out.writeBoolean(place != null);
    if (place != null) {
      out.writeLong(place.atMillis());
      out.writeUTF(place.node());
      out.writeLong(place.number());
    }
  }

  static @Nullable Place readPlace(DataInputStream in) throws IOException {
    return in.readBoolean() ? new Place(in.readLong(), in.readUTF(), in.readLong()) : null;
  }
}
