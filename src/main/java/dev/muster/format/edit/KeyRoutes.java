package dev.muster.format.edit;

import dev.muster.format.FormatException;
import dev.muster.format.ParseStrings;
import dev.muster.format.parse.DocumentName;
import dev.muster.format.parse.Documents;
import dev.muster.format.parse.Documents.Flattened;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the documents between which {@link KeyCopy} copies each key. They match only by name. */
final class KeyRoutes {
  /**
   * Two documents with the same name.
   *
   * @param source null if the source has no document for the keys, which are then removed
   */
  record Route(@Nullable Flattened source, Flattened target) {}

  /**
   * A document that becomes empty disappears and shifts the later ones. So the last document comes
   * first, and removals from it come after its other changes.
   */
  private static final Comparator<Route> SAFE_ORDER =
      Comparator.<Route>comparingInt(route -> index(route.target))
          .thenComparingInt(route -> index(route.source))
          .reversed();

  private final Map<String, List<Flattened>> sources;
  private final Map<String, List<Flattened>> targets;
  private final SortedMap<Route, Set<String>> routes = new TreeMap<>(SAFE_ORDER);

  private KeyRoutes(Documents source, Documents target) {
    this.sources = byName(source);
    this.targets = byName(target);
  }

  /**
   * Returns the keys of the selected properties by their route, in the order in which to copy them.
   *
   * @throws FormatException if neither file has a key, or its document is missing or ambiguous
   */
  static SortedMap<Route, Set<String>> of(
      Documents source, Documents target, Collection<SelectedKey> keys) {
    List<String> everywhere = new ArrayList<>();
    Map<String, List<String>> byDocument = new TreeMap<>();
    for (SelectedKey selected : keys) {
      String document = selected.document();
      if (document == null) {
        everywhere.add(selected.key());
      } else {
        byDocument
            .computeIfAbsent(DocumentName.normalize(document), first -> new ArrayList<>())
            .add(selected.key());
      }
    }
    KeyRoutes found = new KeyRoutes(source, target);
    found.addEverywhere(everywhere);
    byDocument.forEach((name, named) ->
        found.add(name, found.expand(Set.of(name), named, " in the document " + quote(name))));
    return found.routes;
  }

  private void addEverywhere(List<String> keys) {
    Set<String> names = new TreeSet<>(sources.keySet());
    names.addAll(targets.keySet());
    Set<String> selected = expand(names, keys, "");
    Set<String> inSource =
        definers(sources.values().stream().flatMap(List::stream).toList(), selected).keySet();
    for (String name : names) {
      if (!sources.containsKey(name)) {
        requireNoOverride(name, inSource);
      }
      add(name, selected);
    }
  }

  /** Keeps the copy of a value from deleting its override for a profile that the source lacks. */
  private void requireNoOverride(String name, Set<String> keys) {
    Set<String> overridden = definers(named(targets, name), keys).keySet();
    if (!overridden.isEmpty()) {
      throw new FormatException(
          "The key %s is also in the document %s, which only the destination has. Name the document to change."
              .formatted(quote(overridden.iterator().next()), quote(name)));
    }
  }

  private void add(String name, Set<String> selected) {
    Map<String, List<Flattened>> from = definers(named(sources, name), selected);
    Map<String, List<Flattened>> to = definers(named(targets, name), selected);
    Set<String> keys = new TreeSet<>(from.keySet());
    keys.addAll(to.keySet());
    for (String key : keys) {
      List<Flattened> origins = from.getOrDefault(key, named(sources, name));
      List<Flattened> destinations = to.getOrDefault(key, named(targets, name));
      if (destinations.isEmpty()) {
        throw new FormatException(
            "The key %s is in the document %s, which only the source has. Add that document first."
                .formatted(quote(key), quote(name)));
      }
      if (destinations.size() > 1 || (origins.size() > 1 && from.containsKey(key))) {
        throw new FormatException(
            "The key %s fits several documents with the name %s. Edit the whole file instead."
                .formatted(quote(key), quote(name)));
      }
      Route route = new Route(origins.size() == 1 ? origins.get(0) : null, destinations.get(0));
      routes.computeIfAbsent(route, first -> new HashSet<>()).add(key);
    }
  }

  /** Expands keys to those of the properties that they select in the named documents. */
  private Set<String> expand(Set<String> names, List<String> keys, String place) {
    NavigableMap<String, Boolean> hasValue = new TreeMap<>();
    names.stream()
        .flatMap(
            name -> Stream.concat(named(sources, name).stream(), named(targets, name).stream()))
        .flatMap(document -> document.properties().values().stream())
        .forEach(found -> hasValue.merge(found.key(), !KeyCopy.isEmpty(found), Boolean::logicalOr));
    Set<String> selected = new HashSet<>();
    for (String key : new TreeSet<>(keys)) {
      Set<String> matches = new HashSet<>(hasValue.subMap(key, true, key, true).keySet());
      if (!hasValue.getOrDefault(key, false)) {
        matches.addAll(hasValue.subMap(key + '.', key + (char) ('.' + 1)).keySet());
        matches.addAll(hasValue.subMap(key + '[', key + (char) ('[' + 1)).keySet());
      }
      if (matches.isEmpty()) {
        throw new FormatException("Neither version has the key " + quote(key) + place + ".");
      }
      selected.addAll(matches);
    }
    return selected;
  }

  /** Returns the documents that define each of the keys, for those that have any. */
  private static Map<String, List<Flattened>> definers(
      List<Flattened> documents, Set<String> keys) {
    Map<String, List<Flattened>> definers = new LinkedHashMap<>();
    for (Flattened document : documents) {
      document.properties().keySet().stream()
          .filter(keys::contains)
          .forEach(key -> definers.computeIfAbsent(key, first -> new ArrayList<>()).add(document));
    }
    return definers;
  }

  private static Map<String, List<Flattened>> byName(Documents documents) {
    return documents.flatten().stream()
        .collect(Collectors.groupingBy(Flattened::name, HashMap::new, Collectors.toList()));
  }

  private static List<Flattened> named(Map<String, List<Flattened>> documents, String name) {
    return documents.getOrDefault(name, List.of());
  }

  private static int index(@Nullable Flattened document) {
    return document == null ? -1 : document.document().index();
  }

  private static String quote(String text) {
    return "'" + ParseStrings.shorten(text) + "'";
  }
}
