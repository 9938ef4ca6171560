package dev.muster.config.application;

import dev.muster.config.effective.search.Footprint;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The entries of an index by name, and by the hashes of their {@link Footprint}s, so that a write
 * finds the entries that it may affect without visiting the others. Immutable.
 *
 * @param bytes an estimate of the entries' memory
 */
record ScannedApplications(
    PSortedMap<String, IndexedApplication> byName, PMap<Integer, PSet<String>> byHash, int bytes) {
  static final ScannedApplications EMPTY =
      new ScannedApplications(TreePMap.empty(), HashTreePMap.empty(), 0);

  /** Stands for the footprint of an entry that may read any item. */
  private static final int ANY_ITEM = 0;

  /** Returns a copy in which the entry of a name is replaced or, for null, removed. */
  ScannedApplications with(String name, @Nullable IndexedApplication entry) {
    IndexedApplication old = byName.get(name);
    PMap<Integer, PSet<String>> next = byHash;
    for (int hash : hashes(old)) {
      PSet<String> rest = next.getOrDefault(hash, HashTreePSet.empty()).minus(name);
      next = rest.isEmpty() ? next.minus(hash) : next.plus(hash, rest);
    }
    for (int hash : hashes(entry)) {
      next = next.plus(hash, next.getOrDefault(hash, HashTreePSet.empty()).plus(name));
    }
    return new ScannedApplications(
        entry == null ? byName.minus(name) : byName.plus(name, entry),
        next,
        bytes - (old == null ? 0 : old.bytes()) + (entry == null ? 0 : entry.bytes()));
  }

  private static int[] hashes(@Nullable IndexedApplication entry) {
    if (entry == null) {
      return new int[0];
    }
    return entry.footprint() == null ? new int[] {ANY_ITEM} : entry.footprint().hashes().toArray();
  }

  /** Returns the names of the entries that a write may affect. */
  SortedSet<String> affectedBy(Footprint write) {
    SortedSet<String> names = new TreeSet<>();
    IntStream.concat(IntStream.of(ANY_ITEM), write.hashes())
        .distinct()
        .forEach(hash -> names.addAll(byHash.getOrDefault(hash, HashTreePSet.empty())));
    return names;
  }
}
