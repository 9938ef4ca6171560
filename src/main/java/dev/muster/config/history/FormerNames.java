package dev.muster.config.history;

import dev.muster.config.NodeCache;
import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.Change;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The stored links from which an item's {@link Past} is read. Each former name is an attribute of
 * the item's history node, so it outlives the release that the rename created.
 *
 * <p>A rename copies the former names of the old name, so a chain needs no walk. The limits of a
 * node's attributes bound its length.
 */
public final class FormerNames {
  private static final String PREFIX = "former.";

  /** The reverse links of a namespace's histories. */
  private static final NodeCache<Map<String, List<String>>> HEIRS =
      new NodeCache<>(64, FormerNames::indexHeirs);

  private FormerNames() {}

  /**
   * The releases that an item has left under a former name. Later ones belong to another item.
   *
   * @param last the revision of the last one. A transaction does not know its own revision, so this
   *     is not that of the rename
   * @param lastNumbered the revision up to which the item does not use their numbers again, or 0
   */
  record Span(long last, long lastNumbered) {
    static Span parse(String text) {
      String[] revisions = text.split(" ", 2);
      return new Span(
          Long.parseLong(revisions[0]), revisions.length == 1 ? 0 : Long.parseLong(revisions[1]));
    }

    String text() {
      return lastNumbered == 0 ? Long.toString(last) : last + " " + lastNumbered;
    }

    Span union(Span other) {
      return new Span(Math.max(last, other.last), Math.max(lastNumbered, other.lastNumbered));
    }
  }

  /** Returns the former names that still retain a release of an existing or deleted item. */
  public static Set<String> of(State state, String namespace, String item) {
    return spans(state, namespace, item).keySet();
  }

  static Map<String, Span> spans(State state, String namespace, String item) {
    Map<String, Span> spans = stored(state.tree().find(Releases.path(namespace, item)));
    spans
        .entrySet()
        .removeIf(
            at -> Releases.createdBy(state, namespace, at.getKey(), at.getValue().last) == null);
    return spans;
  }

  private static Map<String, Span> stored(@Nullable Node history) {
    Map<String, Span> spans = new TreeMap<>();
    if (history != null) {
      history
          .attributes()
          .forEach((attribute, value) -> {
            if (attribute.startsWith(PREFIX)) {
              spans.put(attribute.substring(PREFIX.length()), Span.parse(value));
            }
          });
    }
    return spans;
  }

  /** Returns the revision of the rename that has moved an item away from a former name, or 0. */
  static long leftAt(State state, String namespace, String item, String formerName) {
    Span span = spans(state, namespace, item).get(formerName);
    return span == null
        ? 0
        : Releases.newestFirst(state, namespace, formerName)
            .mapToLong(Release::revision)
            .takeWhile(revision -> revision > span.last)
            .min()
            .orElse(span.last);
  }

  /** Returns the existing or deleted items that have this former name. */
  static List<String> heirs(State state, String namespace, String name) {
    Node histories = state.tree().find(Releases.path(namespace));
    Node history = histories == null ? null : histories.child(Segments.encode(name));
    return histories == null || history == null || Releases.lastDeparture(history) == null
        ? List.of()
        : HEIRS.get(histories).getOrDefault(name, List.of()).stream()
            .filter(heir -> of(state, namespace, heir).contains(name))
            .toList();
  }

  private static Map<String, List<String>> indexHeirs(Node histories) {
    Map<String, List<String>> heirs = new HashMap<>();
    histories
        .children()
        .forEach((segment, history) -> {
          for (String name : stored(history).keySet()) {
            heirs.computeIfAbsent(name, first -> new ArrayList<>()).add(Segments.decode(segment));
          }
        });
    return heirs;
  }

  /** Returns the other names that share a part of their past with this one. */
  public static Set<String> relatives(State state, String namespace, String name) {
    Set<String> relatives = new TreeSet<>(heirs(state, namespace, name));
    for (String former : of(state, namespace, name)) {
      relatives.add(former);
      relatives.addAll(heirs(state, namespace, former));
    }
    relatives.remove(name);
    return relatives;
  }

  /**
   * Returns the changes that hand an item's past to its new name. They must follow the creation of
   * that name's history node, and precede its release.
   */
  public static List<Change> record(
      State state, String namespace, String from, String to, ItemDates dates) {
    Map<String, Span> inherited = spans(state, namespace, from);
    Release last = Releases.latest(state, namespace, from);
    if (last != null) {
      inherited.put(from, new Span(last.revision(), last.revision()));
    }
    boolean isUpgraded = state.settings().has(Feature.FULL_HISTORY);
    boolean keepsNumbers = isUpgraded && hasNoOtherReleases(state, namespace, to, inherited);
    Map<String, Span> spans = spans(state, namespace, to);
    inherited.forEach((name, span) ->
        spans.merge(name, keepsNumbers ? span : new Span(span.last, 0), Span::union));
    spans.remove(to);

    PSortedMap<String, String> attributes = TreePMap.empty();
    for (Map.Entry<String, Span> span : spans.entrySet()) {
      attributes = attributes.plus(PREFIX + span.getKey(), span.getValue().text());
    }
    Path history = Releases.path(namespace, to);
    return isUpgraded && last != null
        ? List.of(
            new Change.SetAttributes(history, dates.addTo(attributes)),
            new Change.SkipSequence(history, Math.toIntExact(last.number())))
        : List.of(new Change.SetAttributes(history, attributes));
  }

  /** Returns whether a name is unused, or has been unused since the arriving item left it. */
  private static boolean hasNoOtherReleases(
      State state, String namespace, String name, Map<String, Span> arriving) {
    Span own = arriving.getOrDefault(name, new Span(0, 0));
    return Releases.newestFirst(state, namespace, name)
        .takeWhile(release -> release.revision() > own.lastNumbered)
        .allMatch(release -> own.lastNumbered != 0 && release.renamedTo() != null);
  }
}
