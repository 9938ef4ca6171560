package dev.muster.config.application;

import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.search.Footprint;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Finds the readers of an item, including those that would read it if it existed. A reader is
 * indexed by the stems that its layer searches have looked for, as a {@link Footprint} defines
 * them. A lookup costs in proportion to its result. Immutable.
 *
 * @param <R> identifies a reader: an application's name, or the request of a running process
 */
public record ReaderIndex<R>(PMap<R, Set<String>> byReader, PMap<String, PSet<R>> byStem) {
  public static <R> ReaderIndex<R> empty() {
    return new ReaderIndex<>(HashTreePMap.empty(), HashTreePMap.empty());
  }

  /** Returns the stems of the names that searches have looked for. All depend on the layout. */
  public static Set<String> stems(Stream<String> names) {
    return Stream.concat(names.map(Footprint::normalize), Stream.of(RepositoryLayout.ITEM))
        .collect(Collectors.toUnmodifiableSet());
  }

  public boolean contains(R reader) {
    return byReader.containsKey(reader);
  }

  /** Returns a copy in which a reader depends on these stems, and on no others. */
  public ReaderIndex<R> with(R reader, Set<String> stems) {
    Set<String> old = byReader.getOrDefault(reader, Set.of());
    if (old.equals(stems)) {
      return this;
    }
    PMap<String, PSet<R>> next = byStem;
    for (String stem : old) {
      PSet<R> rest = readersOf(next, stem).minus(reader);
      next = rest.isEmpty() ? next.minus(stem) : next.plus(stem, rest);
    }
    for (String stem : stems) {
      next = next.plus(stem, readersOf(next, stem).plus(reader));
    }
    return new ReaderIndex<>(
        stems.isEmpty() ? byReader.minus(reader) : byReader.plus(reader, stems), next);
  }

  /** Returns the readers that a write to an item may affect, with repetitions. */
  public Stream<R> dependingOn(String item) {
    return Footprint.stemsOf(item).stream().flatMap(stem -> readersOf(byStem, stem).stream());
  }

  /** Returns whether a write to an item may affect any reader. Fast enough for an event loop. */
  public boolean dependsOn(String item) {
    return !byStem.isEmpty() && Footprint.stemsOf(item).stream().anyMatch(byStem::containsKey);
  }

  private static <R> PSet<R> readersOf(PMap<String, PSet<R>> byStem, String stem) {
    return byStem.getOrDefault(stem, HashTreePSet.empty());
  }
}
