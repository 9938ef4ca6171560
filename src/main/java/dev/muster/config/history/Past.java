package dev.muster.config.history;

import dev.muster.config.history.FormerNames.Span;
import dev.muster.config.history.Releases.Release;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An item's whole history, under all of its names. {@link Releases} tells what a name has held, and
 * this class what an item has been.
 *
 * <p>A release stays under the name that the item had, because a ciphertext is bound to that name
 * and a history does not fit in a transaction. A rename continues the numbers: if {@code a} has six
 * releases, its deletion and the creation of {@code b} are both release 7.
 *
 * <p>The new name may have used those numbers for releases of its own, and an existing number never
 * changes its meaning. An inherited release then has its negated revision as its number.
 */
public final class Past {
  /** Of the two releases of a rename, the one with the content comes first. */
  private static final Comparator<Entry> NEWEST_FIRST =
      Comparator.comparingLong(Entry::revision)
          .reversed()
          .thenComparing(entry -> Releases.isDeparture(entry.node));

  private Past() {}

  /**
   * One release of an item.
   *
   * @param name the name under which it is stored, and for which a secret is encrypted
   * @param number its number in this past, which the {@link #release} may not have
   * @param origin the number in this past of the release that it rolls back to, or 0
   */
  public record Entry(String name, long number, long origin, Path path, Node node) {
    public Release release() {
      return Release.of(path.name(), node);
    }

    public long revision() {
      return node.stat().createdRevision();
    }
  }

  /** Returns the retained releases of an existing or deleted item, newest first. */
  public static List<Entry> of(State state, String namespace, String item) {
    List<Entry> entries = stored(state, namespace, item, new Span(Long.MAX_VALUE, Long.MAX_VALUE));
    FormerNames.spans(state, namespace, item)
        .forEach((name, span) ->
            stored(state, namespace, name, span).stream()
                .filter(entry -> !Releases.isDeparture(entry.node))
                .forEach(entries::add));
    entries.sort(NEWEST_FIRST);
    // An item that has returned to its name has both releases of the rename that took it away.
    Set<Long> numbers = new HashSet<>();
    return entries.stream().filter(entry -> numbers.add(entry.number)).toList();
  }

  private static List<Entry> stored(State state, String namespace, String name, Span span) {
    Path history = Releases.path(namespace, name);
    List<Entry> entries = new ArrayList<>();
    state
        .tree()
        .children(history)
        .forEach((child, node) -> {
          long revision = node.stat().createdRevision();
          long origin = Releases.origin(node);
          if (revision <= span.lastNumbered()) {
            entries.add(
                new Entry(name, Releases.numberOf(child), origin, history.child(child), node));
          } else if (revision <= span.last()) {
            Release restored = origin > 0 ? Releases.find(state, namespace, name, origin) : null;
            long renumbered =
                restored == null || restored.revision() <= span.lastNumbered()
                    ? origin
                    : -restored.revision();
            entries.add(new Entry(name, -revision, renumbered, history.child(child), node));
          }
        });
    return entries;
  }

  /** Returns the release with a number, or null if it never existed or is no longer retained. */
  public static @Nullable Entry find(State state, String namespace, String item, long number) {
    return of(state, namespace, item).stream()
        .filter(entry -> entry.number == number)
        .findFirst()
        .orElse(null);
  }

  /** Returns the releases that are older than the one with a number, newest first. */
  public static Stream<Entry> before(State state, String namespace, String item, long number) {
    List<Entry> entries = of(state, namespace, item);
    if (entries.stream().anyMatch(entry -> entry.number == number)) {
      return entries.stream().dropWhile(entry -> entry.number != number).skip(1);
    }
    return entries.stream()
        .filter(entry -> number < 0 ? entry.revision() < -number : entry.number < number);
  }

  /** Returns the release that was current at a time, or null if it is not retained. */
  public static @Nullable Entry at(State state, String namespace, String item, long millis) {
    String name = nameAt(state, namespace, item, millis);
    Release release = Releases.at(state, namespace, name, millis);
    return of(state, namespace, item).stream()
        .filter(entry -> release != null && entry.revision() == release.revision())
        .filter(entry -> entry.name.equals(name))
        .findFirst()
        .orElse(null);
  }

  /** Follows the renames back to a time. It stops at pruned releases, which may hide a change. */
  private static String nameAt(State state, String namespace, String name, long millis) {
    Release then = Releases.at(state, namespace, name, millis);
    String earlier =
        Releases.newestFirst(state, namespace, name)
            .takeWhile(release -> release.millis() > millis)
            .reduce((newer, older) -> older)
            .map(Release::renamedFrom)
            .orElse(null);
    return earlier == null || (then != null && !then.isDeletion())
        ? name
        : nameAt(state, namespace, earlier, millis);
  }

  /** Returns the latest name of the item that had a name at a revision. */
  public static String latestName(State state, String namespace, String name, long revision) {
    Release departure =
        Releases.newestFirst(state, namespace, name)
            .takeWhile(release -> release.revision() > revision)
            .filter(release -> release.renamedTo() != null)
            .reduce((newer, older) -> older)
            .orElse(null);
    return departure == null || departure.renamedTo() == null
        ? name
        : latestName(state, namespace, departure.renamedTo(), departure.revision());
  }

  /**
   * Returns whether what was stored under a name at a revision is in the past of a secret. It may
   * not be encrypted yet, and the name may have gone to a plain item since.
   */
  public static boolean isSecret(State state, String namespace, String name, long revision) {
    return Releases.wasSecret(state, namespace, name)
        || FormerNames.heirs(state, namespace, name).stream()
            .filter(heir -> Releases.wasSecret(state, namespace, heir))
            .anyMatch(heir -> revision <= FormerNames.leftAt(state, namespace, heir, name));
  }
}
