package dev.muster.gitsource;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A hash of each item in a commit. With it, any node finds drift without the repository.
 *
 * @param hashes by item name. A secret has {@link #SECRET}, because a hash would let a reader guess
 *     its value.
 */
public record Fingerprints(SortedMap<String, String> hashes) {
  /** With this many bytes of names, the hashes of a commit's 10,000 files fit in one tree node. */
  public static final int NAMES_BYTES_MAX = 800 << 10;

  static final String SECRET = "-";
  private static final int HASH_CHARS = 16;

  /** How an item differs from the commit. */
  public enum Drift {
    ADDED,
    MODIFIED,
    DELETED
  }

  /** Throws a {@link SyncException} if the names of a commit's items exceed the limit. */
  static void checkNames(Collection<String> names) {
    long bytes = names.stream().mapToLong(name -> Bytes.utf8(name).length()).sum();
    if (bytes > NAMES_BYTES_MAX) {
      throw new SyncException(
          "The names of the commit's items have %d bytes in total; %d are allowed. Set 'folder' to a part of it."
              .formatted(bytes, NAMES_BYTES_MAX),
          List.of(),
          false);
    }
  }

  static String hash(Bytes content) {
    return Sha256.hex(content.array()).substring(0, HASH_CHARS);
  }

  static Fingerprints decode(Bytes data) {
    SortedMap<String, String> hashes = new TreeMap<>();
    data.utf8().lines().map(line -> line.split(" ", 2)).forEach(at -> hashes.put(at[1], at[0]));
    return new Fingerprints(hashes);
  }

  Bytes encode() {
    return Bytes.utf8(
        hashes.entrySet().stream()
            .map(item -> item.getValue() + ' ' + item.getKey() + '\n')
            .collect(Collectors.joining()));
  }

  /** Returns the items that only one of two commits has, or that are known to differ. */
  SortedSet<String> differences(Fingerprints other) {
    return Stream.concat(hashes.keySet().stream(), other.hashes.keySet().stream())
        .filter(name -> !Objects.equals(hashes.get(name), other.hashes.get(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns whether an item, or its absence, is as in the commit. */
  boolean matches(String name, @Nullable Node item) {
    String expected = hashes.get(name);
    if (item == null) {
      return expected == null;
    }
    // A sync neither deletes secrets nor can compare them.
    return Content.of(item).isEncrypted() || hash(item.data()).equals(expected);
  }

  /** Compares the items that have a prefix. Hashes all of them, so it can be slow. */
  SortedMap<String, Drift> drift(State state, String namespace, String prefix) {
    SortedMap<String, Drift> drift = new TreeMap<>();
    Map<String, String> missing = new HashMap<>(hashes);
    for (var item : ConfigPages.page(state, namespace, prefix, "", Integer.MAX_VALUE).items()) {
      boolean expected = missing.remove(item.name()) != null;
      if (!matches(item.name(), item.node())) {
        drift.put(item.name(), expected ? Drift.MODIFIED : Drift.ADDED);
      }
    }
    missing.keySet().forEach(name -> drift.put(name, Drift.DELETED));
    return drift;
  }
}
