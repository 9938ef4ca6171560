package dev.muster.config.history;

import dev.muster.config.ListPage;
import dev.muster.config.harm.Harm;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * Item history. Every change creates a release in the same transaction: an immutable node {@code
 * /history/{namespace}/{item}/r{number}} with the content, author and message. The item name is a
 * single segment, with slashes and percent signs percent-encoded, so that histories cannot collide.
 *
 * <p>The namespace's {@link Retention} limits the number and age of releases, including those of
 * deleted items. This class reads the releases of one name, and {@link Past} follows renames.
 */
public final class Releases {
  public static final Path ALL = Path.of("/history");

  private static final String PREFIX = "r";
  private static final String ACTION = "action";
  private static final String AUTHOR = "author";
  private static final String MESSAGE = "message";
  private static final String SKIPS_BAKE = "skips-bake";
  private static final String ALLOWED = "allowed";
  private static final String ORIGIN = "origin";
  private static final String RENAMED_FROM = "renamed-from";
  private static final String RENAMED_TO = "renamed-to";

  /** Holds the kind of the release's change and its number of items, as in "GIT 3". */
  private static final String CHANGE = "change";

  /** Most releases have this value, and share one string. */
  private static final String PLAIN_WRITE = Origin.Kind.DIRECT + " 1";

  private Releases() {}

  public enum Action {
    PUBLISHED,
    /** Only the metadata changed. */
    DESCRIBED,
    DELETED,
    ROLLED_BACK;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static Action of(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
    }
  }

  /**
   * One version of an item.
   *
   * @param number its sequence number within the item, starting at 1. A rename may skip numbers
   * @param revision the revision that created it
   * @param origin for a rollback, the number of the release that it republishes or, if it deletes
   *     the item, undoes; otherwise 0
   * @param kind where its change came from
   * @param changeSize the number of releases that its change created; 0 if the kind is unknown
   * @param renamedFrom the item's previous name, if a rename has created it
   * @param renamedTo the item's next name, if a rename has deleted it
   */
  public record Release(
      long number,
      long revision,
      long millis,
      Action action,
      Publication publication,
      long origin,
      String contentType,
      Bytes content,
      ItemMetadata metadata,
      Origin.Kind kind,
      int changeSize,
      @Nullable String renamedFrom,
      @Nullable String renamedTo) {
    public boolean isDeletion() {
      return action == Action.DELETED;
    }

    /** Returns whether the name is known to have had no item just before this release. */
    public boolean isFirst() {
      return number == 1 || renamedFrom != null;
    }

    /** Returns the item's previous or next name if a rename has made this release, or null. */
    public @Nullable String otherName() {
      return renamedFrom != null ? renamedFrom : renamedTo;
    }

    /** Returns whether a rollback made this release, which may be a deletion. */
    public boolean isRollback() {
      return origin != 0;
    }

    /** Returns the item's content as of this release. */
    public Content itemContent() {
      return new Content(contentType, content, metadata.isSecret());
    }

    /** Returns whether both releases leave the item in the same state. */
    public boolean repeats(Release other) {
      return isDeletion() == other.isDeletion()
          && itemContent().equals(other.itemContent())
          && metadata.equals(other.metadata);
    }

    static Release of(String name, Node node) {
      PSortedMap<String, String> attributes = node.attributes();
      String[] change = attributes.getOrDefault(CHANGE, "UNKNOWN 0").split(" ", 2);
      return new Release(
          numberOf(name),
          node.stat().createdRevision(),
          node.stat().createdMillis(),
          Releases.action(node),
          Releases.publication(node),
          Releases.origin(node),
          attributes.getOrDefault(Configs.CONTENT_TYPE, ""),
          node.data(),
          ItemMetadata.of(attributes),
          Origin.Kind.valueOf(change[0]),
          Integer.parseInt(change[1]),
          attributes.get(RENAMED_FROM),
          attributes.get(RENAMED_TO));
    }
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, String item) {
    return path(namespace).child(Segments.encode(item));
  }

  /** Returns the number of the release whose node has this name. */
  public static long numberOf(String name) {
    return Long.parseLong(name.substring(PREFIX.length())) + 1; // Sequential node names start at 0.
  }

  static String name(long number) {
    // Must match the tree's sequential names in every locale.
    return PREFIX + String.format(Locale.ROOT, "%010d", number - 1);
  }

  /** Returns the release, or null if it never existed or is no longer retained. */
  public static @Nullable Release find(State state, String namespace, String item, long number) {
    Node history = state.tree().find(path(namespace, item));
    Node release = history == null ? null : history.children().get(name(number));
    return release == null ? null : Release.of(name(number), release);
  }

  /** Returns the release that was current at a time, or null if none that old is retained. */
  public static @Nullable Release at(State state, String namespace, String item, long millis) {
    return newestFirst(state, namespace, item)
        .filter(release -> release.millis() <= millis)
        .findFirst()
        .orElse(null);
  }

  /** Returns an item's latest release, or null if it has no history. */
  public static @Nullable Release latest(State state, String namespace, String item) {
    return newestFirst(state, namespace, item).findFirst().orElse(null);
  }

  /** Returns the item's release that a revision created, or null if none is retained. */
  public static @Nullable Release createdBy(
      State state, String namespace, String item, long revision) {
    return newestFirst(state, namespace, item)
        .takeWhile(release -> release.revision() >= revision)
        .filter(release -> release.revision() == revision)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns the release with the content that a client was sent as a revision, or null if none is
   * known. A canary has a revision of its own; the history's data names the last promoted one.
   */
  public static @Nullable Release withContentOf(
      State state, String namespace, String item, long revision) {
    Node history = state.tree().find(path(namespace, item));
    return history != null && history.data().utf8().equals(Long.toString(revision))
        ? createdAfter(state, namespace, item, revision)
        : createdBy(state, namespace, item, revision);
  }

  /** Returns the first release after a revision, or null if it may have been pruned. */
  private static @Nullable Release createdAfter(
      State state, String namespace, String item, long revision) {
    Release first =
        newestFirst(state, namespace, item)
            .takeWhile(release -> release.revision() > revision)
            .reduce((newer, older) -> older)
            .orElse(null);
    return first == null
            || (!first.isFirst() && find(state, namespace, item, first.number() - 1) == null)
        ? null
        : first;
  }

  /** Returns the retained releases that a revision created, by item. Visits every history. */
  public static SortedMap<String, Release> createdBy(State state, String namespace, long revision) {
    SortedMap<String, Release> releases = new TreeMap<>();
    changedAfter(state, namespace, revision - 1)
        .forEach(item ->
            releases.compute(item, (key, none) -> createdBy(state, namespace, item, revision)));
    return releases;
  }

  /** Returns up to {@code limit} releases below a number, newest first. */
  public static ListPage<Release> page(
      State state, String namespace, String item, long below, int limit) {
    return ListPage.of(
        newestFirst(state, namespace, item).filter(release -> release.number() < below), limit);
  }

  /**
   * Returns whether the revision may have created a release in this history. If releases have been
   * pruned, any revision before the oldest retained one may have.
   */
  public static boolean mayHaveCreated(Node history, long revision) {
    String oldest = history.children().firstKey();
    for (Map.Entry<String, Node> release : history.children().entrySet()) {
      long createdRevision = release.getValue().stat().createdRevision();
      if (createdRevision >= revision) {
        return createdRevision == revision
            || (release.getKey().equals(oldest) && numberOf(oldest) > 1);
      }
    }
    return false;
  }

  /** Returns the items whose history has changed after a revision. */
  public static Stream<String> changedAfter(State state, String namespace, long revision) {
    return ListPage.childrenAfter(state.tree().find(path(namespace)), "")
        .filter(history -> history.getValue().stat().subtreeRevision() > revision)
        .map(history -> Segments.decode(history.getKey()));
  }

  /** Returns the items that have had a rollback after a revision. */
  public static Stream<String> rolledBackAfter(State state, String namespace, long revision) {
    return changedAfter(state, namespace, revision)
        .filter(item ->
            newestFirst(state, namespace, item)
                .takeWhile(release -> release.revision() > revision)
                .anyMatch(Release::isRollback));
  }

  /** Returns the retained releases of an item. */
  public static Stream<Release> newestFirst(State state, String namespace, String item) {
    return state.tree().children(path(namespace, item)).descendingMap().entrySet().stream()
        .map(release -> Release.of(release.getKey(), release.getValue()));
  }

  /** Returns the change that creates a release. Apply {@link #prepare} first. */
  public static Change.Create create(
      String namespace,
      String item,
      Action action,
      Bytes content,
      PSortedMap<String, String> itemAttributes,
      long origin,
      Publication publication) {
    return new Change.Create(
        path(namespace, item).child(PREFIX),
        content,
        with(withOrigin(itemAttributes, origin).plus(ACTION, action.text()), publication),
        NodeLifetime.persistent(),
        true);
  }

  /**
   * Appends the changes that ready an item's history for a new release: they create the history if
   * necessary, and prune the releases that the new one displaces.
   */
  public static void prepare(
      State state,
      String namespace,
      String item,
      Action action,
      int contentBytes,
      List<Change> changes) {
    Path path = path(namespace, item);
    Node history = state.tree().find(path);
    // The history of a deleted item may be evicted before this transaction is applied.
    if (history == null || Configs.find(state, namespace, item) == null) {
      changes.add(new Change.Ensure(path, NodeLifetime.persistent()));
      if (history != null && ItemDates.areStoredIn(history)) {
        changes.add(new Change.SetAttributes(path, ItemDates.removeFrom(history.attributes())));
      }
    }
    List<String> pruned =
        history == null
            ? List.of()
            : Retention.of(state, namespace)
                .prunedByWrite(action, contentBytes, history, state::ageMillis);
    if (history == null || pruned.isEmpty()) {
      return;
    }
    String departure = lastDeparture(history);
    if (departure == null) {
      changes.add(new Change.Prune(path.child(pruned.getLast())));
    } else {
      // The earlier releases may belong to a renamed item, so they are left to the reaper.
      pruned.stream()
          .filter(name -> name.compareTo(departure) > 0)
          .forEach(name -> changes.add(new Change.Delete(path.child(name))));
    }
  }

  public static PSortedMap<String, String> with(
      PSortedMap<String, String> attributes, Publication publication) {
    var all = publication.skipsBake() ? attributes.plus(SKIPS_BAKE, "") : attributes;
    all = with(all, ALLOWED, Harm.join(publication.allowed()));
    return with(with(all, AUTHOR, publication.author()), MESSAGE, publication.message());
  }

  /** Adds the kind and the number of items of a change to the attributes of one of its releases. */
  public static PSortedMap<String, String> withChange(
      PSortedMap<String, String> attributes, Origin.Kind kind, int size) {
    boolean isPlain = kind == Origin.Kind.DIRECT && size == 1;
    return attributes.plus(CHANGE, isPlain ? PLAIN_WRITE : kind + " " + size);
  }

  /** Adds the other name of a renamed item. A null name adds nothing. */
  public static PSortedMap<String, String> withRename(
      PSortedMap<String, String> attributes, @Nullable String from, @Nullable String to) {
    var all = from == null ? attributes : attributes.plus(RENAMED_FROM, from);
    return to == null ? all : all.plus(RENAMED_TO, to);
  }

  /** Marks content as a rollback to the release with this number, unless it is 0. */
  public static PSortedMap<String, String> withOrigin(
      PSortedMap<String, String> attributes, long origin) {
    return origin == 0 ? attributes : attributes.plus(ORIGIN, Long.toString(origin));
  }

  /** Returns the number of the release that a node's content rolls back to, or 0. */
  public static long origin(Node content) {
    return Long.parseLong(content.attributes().getOrDefault(ORIGIN, "0"));
  }

  /** Returns the name of the newest release with content, or null if only a deletion remains. */
  static @Nullable String newestContent(Node history) {
    PSortedMap<String, Node> releases = history.children();
    String newest = releases.lastKey();
    Node node = releases.get(newest);
    if (node == null || action(node) != Action.DELETED) {
      return newest;
    }
    return releases.size() == 1 ? null : releases.headMap(newest).lastKey();
  }

  /** Returns whether a release is the deletion by which a rename has taken an item away. */
  static boolean isDeparture(Node release) {
    return release.attributes().containsKey(RENAMED_TO);
  }

  /** Returns the name of the newest release that {@link #isDeparture}, or null. */
  static @Nullable String lastDeparture(Node history) {
    return history.children().descendingMap().entrySet().stream()
        .filter(release -> isDeparture(release.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  /** Returns whether an item has left this name by a rename, and no other has had it since. */
  static boolean isVacated(State state, String namespace, String name) {
    Release latest = latest(state, namespace, name);
    return latest != null && latest.renamedTo() != null;
  }

  /**
   * Returns whether an item is a secret, or was one when it was deleted. A name without an item is
   * also secret if a rename links it to a secret, whose contents its releases then are.
   */
  public static boolean wasSecret(State state, String namespace, String item) {
    Node history = state.tree().find(path(namespace, item));
    if (history == null || history.children().isEmpty()) {
      return false;
    }
    return hasSecretContent(history)
        || (endsInDeletion(history)
            && FormerNames.relatives(state, namespace, item).stream()
                .filter(name -> !isVacated(state, namespace, name))
                .flatMap(name -> Stream.ofNullable(state.tree().find(path(namespace, name))))
                .anyMatch(Releases::hasSecretContent));
  }

  private static boolean hasSecretContent(Node history) {
    String newest = history.children().isEmpty() ? null : newestContent(history);
    Node release = newest == null ? null : history.child(newest);
    return release != null && ItemMetadata.isSecret(release.attributes());
  }

  /**
   * Returns the items for which {@link #wasSecret} holds, and whose history has changed after a
   * revision.
   */
  public static List<String> secretsSince(State state, String namespace, long revision) {
    return changedAfter(state, namespace, revision)
        .filter(item -> wasSecret(state, namespace, item))
        .toList();
  }

  static Action action(Node release) {
    return Action.of(release.attributes().getOrDefault(ACTION, Action.PUBLISHED.text()));
  }

  public static Publication publication(Node release) {
    PSortedMap<String, String> attributes = release.attributes();
    return new Publication(
        attributes.getOrDefault(AUTHOR, ""),
        attributes.getOrDefault(MESSAGE, ""),
        attributes.containsKey(SKIPS_BAKE),
        Harm.parse(attributes.getOrDefault(ALLOWED, "")));
  }

  /** Returns whether a history, which must not be empty, ends with the item's deletion. */
  static boolean endsInDeletion(Node history) {
    Node newest = history.child(history.children().lastKey());
    return newest != null && action(newest) == Action.DELETED;
  }

  private static PSortedMap<String, String> with(
      PSortedMap<String, String> attributes, String name, String value) {
    return value.isEmpty() ? attributes : attributes.plus(name, value);
  }
}
