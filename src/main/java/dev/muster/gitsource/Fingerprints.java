package dev.muster.gitsource;

import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.transfer.Bundle;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * <p>A plain item has the hash of its content, followed by a short hash of its metadata. A secret
 * has {@link #SECRET}, followed by a hash of both under the source's encrypted key: a plain hash
 * would let a reader guess its value. A stored fingerprint may lack the second part, which only the
 * repository can supply.
 *
 * @param hashes by item name
 */
public record Fingerprints(SortedMap<String, String> hashes) {
  /** With this many bytes of names, the hashes of a commit's 10,000 files fit in one tree node. */
  public static final int NAMES_BYTES_MAX = 800 << 10;

  private static final String SECRET = "-";
  private static final int HASH_CHARS = 16;
  private static final int METADATA_CHARS = 4;

  /** Stands for a file without content, and differs from the fingerprint of any other file. */
  static final String UNREADABLE = SECRET + "?".repeat(HASH_CHARS);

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

  /**
   * Returns a whole fingerprint, or only the first part of a secret's if there is no key.
   *
   * @param file as in the commit, so that the result does not depend on the namespace's items
   */
  static String of(Bundle.Item file, Bytes content, boolean isSecret, String key) {
    MetadataChange change = file.change();
    String type = file.isTypeInferred() ? "" : file.content().type();
    String metadata =
        String.join("\0", change.owner(), change.description(), "" + change.labels(), type);
    if (!isSecret) {
      byte[] digest = Sha256.of(Bytes.utf8(metadata).array());
      return hash(content)
          + Base64.getEncoder().encodeToString(digest).substring(0, METADATA_CHARS);
    }
    String keyed = String.join("\0", key, file.name(), metadata, Sha256.hex(content.array()));
    return key.isEmpty() ? SECRET : SECRET + hash(Bytes.utf8(keyed));
  }

  private static String hash(Bytes content) {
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
  public SortedSet<String> differences(Fingerprints other) {
    return Stream.concat(hashes.keySet().stream(), other.hashes.keySet().stream())
        .filter(name -> !agree(hashes.get(name), other.hashes.get(name)))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the items that have the same fingerprint in both. */
  Set<String> equalIn(Fingerprints other) {
    return hashes.keySet().stream()
        .filter(name -> agree(hashes.get(name), other.hashes.get(name)))
        .collect(Collectors.toSet());
  }

  /** Returns false if an item has only the first part of a fingerprint. */
  boolean isComplete(String name) {
    return !hashes.containsKey(name) || hashes.get(name).length() > HASH_CHARS;
  }

  /** Compares two fingerprints as far as both go. */
  private static boolean agree(@Nullable String first, @Nullable String second) {
    return first != null
        && second != null
        && (first.startsWith(second) || second.startsWith(first));
  }

  /** Returns whether the commit has an item, and not as a secret. */
  boolean isPlain(String name) {
    return !hashes.getOrDefault(name, SECRET).startsWith(SECRET);
  }

  /** Returns whether an item's content, or its absence, is as in the commit. */
  boolean matches(String name, @Nullable Node item) {
    String expected = hashes.get(name);
    if (item == null) {
      return expected == null;
    }
    // A sync neither deletes secrets nor can compare them.
    return Content.of(item).isEncrypted() || agree(hash(item.data()), expected);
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
