package dev.muster.config.check;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.RepositoryLayout;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.search.Footprint;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * Finds configurations by the stems that their layer searches have looked for, as a {@link
 * Footprint} defines them. Immutable.
 */
record SearchIndex(PMap<ClientSpec, Search> searches, PMap<String, Readers> byStem) {
  static final SearchIndex EMPTY = new SearchIndex(HashTreePMap.empty(), HashTreePMap.empty());

  record Search(Set<String> stems, boolean dependsOnValues) {}

  /** The configurations that depend on one stem, and how many of them have each trait. */
  record Readers(PSet<ClientSpec> all, int dependingOnValues, int throughSpring) {
    static final Readers NONE = new Readers(HashTreePSet.empty(), 0, 0);

    /** Adds a configuration if the sign is 1, and removes it if the sign is -1. */
    Readers plus(int sign, ClientSpec request, Search search) {
      return new Readers(
          sign > 0 ? all.plus(request) : all.minus(request),
          dependingOnValues + (search.dependsOnValues || !request.envFiles().isEmpty() ? sign : 0),
          throughSpring + (request.configServer() != null ? sign : 0));
    }
  }

  boolean contains(ClientSpec request) {
    return searches.containsKey(request);
  }

  /** Returns a copy with a configuration that it does not contain yet. */
  SearchIndex with(ClientSpec request, List<Load> loads) {
    Set<String> stems = new HashSet<>(Set.of(RepositoryLayout.ITEM));
    for (Load load : loads) {
      Stream.concat(load.items.stream(), load.stems.stream())
          .map(Footprint::normalize)
          .forEach(stems::add);
    }
    var search = new Search(Set.copyOf(stems), loads.stream().anyMatch(Load::dependsOnValues));
    return new SearchIndex(searches.plus(request, search), counted(1, request, search));
  }

  SearchIndex without(ClientSpec request) {
    Search search = searches.get(request);
    return search == null
        ? this
        : new SearchIndex(searches.minus(request), counted(-1, request, search));
  }

  private PMap<String, Readers> counted(int sign, ClientSpec request, Search search) {
    PMap<String, Readers> next = byStem;
    for (String stem : search.stems) {
      Readers readers = next.getOrDefault(stem, Readers.NONE).plus(sign, request, search);
      next = readers.all.isEmpty() ? next.minus(stem) : next.plus(stem, readers);
    }
    return next;
  }

  /** Returns the configurations that may read an item, with repetitions. */
  Stream<ClientSpec> dependingOn(String item) {
    return readersOf(item).stream().flatMap(readers -> readers.all.stream());
  }

  /** Returns whether every configuration keeps its layers, and still loads if it did. */
  boolean isUnaffectedBy(ItemWrite write, ParsedItemCache.InlineReaders inline) {
    List<Readers> found = readersOf(write.item());
    return found.isEmpty()
        || (found.stream().noneMatch(readers -> readers.dependingOnValues > 0)
            && (found.stream().noneMatch(readers -> readers.throughSpring > 0)
                || write.changesOnlyValues(inline.spring()))
            && write.changesOnlyValues(inline.muster()));
  }

  private List<Readers> readersOf(String item) {
    return Footprint.stemsOf(item).stream().map(byStem::get).filter(Objects::nonNull).toList();
  }
}
