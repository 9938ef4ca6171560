package dev.muster.config.effective.search;

import dev.muster.config.effective.layer.RepositoryLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that a layer search depends on, including those of items that do not exist. A write can
 * change the search's result only if the footprint of the written items overlaps the search's.
 *
 * <p>A search depends on stems such as {@code shared/db}. A stem covers every item whose name
 * continues with a separator, and so all formats, profiles and variants of a file. Only hashes are
 * stored, so an overlap means "may be affected".
 */
public final class Footprint {
  /** These begin an extension or a variant. A dash does not: cart-worker.yml is not cart's file. */
  public static final String FORM_SEPARATORS = ".+";

  private static final String SEPARATORS = FORM_SEPARATORS + "-";

  /** Replaces the folder of a stem that has a wildcard. */
  private static final String ANY_FOLDER = "*/";

  private final int[] sortedHashes;

  private Footprint(int[] hashes) {
    Arrays.sort(hashes);
    sortedHashes = hashes;
  }

  /** Returns the footprint of a search that looked for these stems and item names. */
  public static Footprint ofSearch(Collection<String> stems) {
    return new Footprint(
        Stream.concat(stems.stream(), Stream.of(RepositoryLayout.ITEM))
            .mapToInt(stem -> normalize(stem).hashCode())
            .distinct()
            .toArray());
  }

  /** Returns the form in which {@link #stemsOf} gives a stem that a search has looked for. */
  public static String normalize(String stem) {
    if (stem.contains("*")) {
      return ANY_FOLDER + fileName(stem);
    }
    List<String> segments = Folders.segments(stem);
    return segments == null ? stem : String.join("/", segments);
  }

  /** Returns the footprint of a write that creates, changes or deletes these items. */
  public static Footprint ofItems(Collection<String> items) {
    return new Footprint(
        items.stream()
            .flatMap(item -> stemsOf(item).stream())
            .mapToInt(String::hashCode)
            .toArray());
  }

  /** Returns the stems that cover an item. */
  public static List<String> stemsOf(String item) {
    return stemsOf(item, SEPARATORS);
  }

  /** Returns an item's name and its parts before each separator, in its own folder and in any. */
  public static List<String> stemsOf(String item, String separators) {
    List<String> stems = new ArrayList<>();
    int start = item.lastIndexOf('/') + 1;
    for (int end = start; end <= item.length(); end++) {
      if (end == item.length() || separators.indexOf(item.charAt(end)) >= 0) {
        stems.add(item.substring(0, end));
        stems.add(ANY_FOLDER + item.substring(start, end));
      }
    }
    return stems;
  }

  private static String fileName(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns whether a write with the other footprint may affect this search. */
  public boolean overlaps(Footprint write) {
    for (int hash : sortedHashes) {
      if (Arrays.binarySearch(write.sortedHashes, hash) >= 0) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Footprint footprint
        && Arrays.equals(sortedHashes, footprint.sortedHashes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(sortedHashes);
  }
}
