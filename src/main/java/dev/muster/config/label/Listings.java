package dev.muster.config.label;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.hash.Sha256;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Stores the names of a label's files so that similar labels share most of them.
 *
 * <p>A listing has a line for each file, with the file's id and name. If that would be too long, it
 * has the ids of up to 16 further listings instead, which divide the files by a hash of their
 * names. Unlike a division by folders, this also keeps a change small in a folder with thousands of
 * files. Equal sets of files always have equal listings.
 */
public final class Listings {
  private static final int FILES_MAX = 32;

  private Listings() {}

  /**
   * Builds the listing of some files, and returns its id.
   *
   * @param files the id of each file, by its name
   * @param store stores a listing and returns its id
   */
  public static String build(SortedMap<String, String> files, Function<Bytes, String> store) {
    return build(files, 0, store);
  }

  private static String build(
      SortedMap<String, String> files, int depth, Function<Bytes, String> store) {
    StringBuilder lines = new StringBuilder();
    if (files.size() <= FILES_MAX) {
      files.forEach((name, id) -> lines.append(id).append(' ').append(name).append('\n'));
    } else {
      Map<Character, SortedMap<String, String>> parts = new TreeMap<>();
      files.forEach((name, id) -> {
        char digit = Sha256.hex(Bytes.utf8(name).array()).charAt(depth);
        parts.computeIfAbsent(digit, first -> new TreeMap<>()).put(name, id);
      });
      parts.values().forEach(part -> lines.append(build(part, depth + 1, store)).append('\n'));
    }
    return store.apply(Bytes.utf8(lines.toString()));
  }

  /**
   * Visits the files of a listing.
   *
   * @param objects the node that has all files and listings, by id
   * @param enters decides by its id whether a listing is read
   * @param visitor receives each file's name and id
   */
  public static void walk(
      Node objects, String listing, Predicate<String> enters, BiConsumer<String, String> visitor) {
    if (enters.test(listing)) {
      for (String line : object(objects, listing).data().utf8().lines().toList()) {
        int space = line.indexOf(' ');
        if (space < 0) {
          walk(objects, line, enters, visitor);
        } else {
          visitor.accept(line.substring(space + 1), line.substring(0, space));
        }
      }
    }
  }

  static Node object(Node objects, String id) {
    return Objects.requireNonNull(objects.child(id), id);
  }
}
