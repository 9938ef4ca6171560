package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A search of one node's log.
 *
 * @param beyond the position to continue after, in the order of the search, or null to start at the
 *     beginning
 */
public record Wish(Filter filter, boolean newestFirst, @Nullable Place beyond, int max) {
  boolean isBeyond(Place place) {
    return beyond == null
        || (newestFirst ? place.compareTo(beyond) < 0 : place.compareTo(beyond) > 0);
  }

  void write(DataOutputStream out) throws IOException {
    filter.write(out);
    out.writeBoolean(newestFirst);
    Found.writePlace(out, beyond);
    out.writeInt(max);
  }

  static Wish read(DataInputStream in) throws IOException {
    return new Wish(Filter.read(in), in.readBoolean(), Found.readPlace(in), in.readInt());
  }
}
