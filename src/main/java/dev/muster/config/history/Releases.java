package dev.muster.config.history;

import dev.muster.config.ListPage;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Item history. Every change creates a release in the same transaction: an immutable node {@code
 * /history/{namespace}/{item}/r{number}} with the content, author and message. The item name is a
 * single segment, with slashes and percent signs percent-encoded, so that histories cannot collide.
 *
 * <p>The namespace's {@link Retention} limits the number and age of releases, including those of
 * deleted items.
 */
public final class Releases {
  static final Path ALL = Path.of("/history");

  private static final String PREFIX = "r";
  private static final String ACTION = "action";
  private static final String AUTHOR = "author";
  private static final String MESSAGE = "message";
  private static final String ORIGIN = "origin";

  /** A transaction with more changes leaves further pruning to the {@link HistoryReaper}. */
  private static final int PRUNING_CHANGES_MAX = 2_048;

  /** Leaves a write of the largest content within the size limit of a transaction. */
  private static final int PRUNING_BYTES_MAX = 32 << 10;

  private static final int NAME_BYTES = "/r0000000000".length();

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
   * @param number its sequence number within the item, starting at 1
   * @param revision the revision that created it
   * @param origin the number of the republished release, or 0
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
      ItemMetadata metadata) {

    /** Returns the item's content as of this release. */
    public Content itemContent() {
      return new Content(contentType, content, metadata.isSecret());
    }

    static Release of(String name, Node node) {
      PSortedMap<String, String> attributes = node.attributes();
      return new Release(
          numberOf(name),
          node.stat().createdRevision(),
          node.stat().createdMillis(),
          Releases.action(node),
          Releases.publication(node),
          Releases.origin(node),
          attributes.getOrDefault(Configs.CONTENT_TYPE, ""),
          node.data(),
          ItemMetadata.of(attributes));
    }
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, String item) {
    return path(namespace).child(Segments.encode(item));
  }

  static long numberOf(String name) {
    return Long.parseLong(name.substring(PREFIX.length())) + 1; // Sequential node names start at 0.
  }

  private static String name(long number) {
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

  private static Stream<Release> newestFirst(State state, String namespace, String item) {
    Node history = state.tree().find(path(namespace, item));
    return history == null
        ? Stream.empty()
        : history.children().descendingMap().entrySet().stream()
            .map(release -> Release.of(release.getKey(), release.getValue()));
  }

  /** Appends the changes that record a deletion and prune old releases. */
  public static void addDeletion(
      State state, Path item, Publication publication, List<Change> changes) {
    add(state, item, Action.DELETED, TreePMap.empty(), Bytes.EMPTY, publication, changes);
  }

  /**
   * Appends the changes that record a new version of an item and prune old releases.
   *
   * @param origin the number of the republished release, or 0
   */
  public static void add(
      State state,
      Path item,
      Action action,
      Content content,
      ItemMetadata metadata,
      long origin,
      Publication publication,
      List<Change> changes) {
    PSortedMap<String, String> attributes = withOrigin(metadata.addTo(TreePMap.empty()), origin);
    attributes = with(attributes, Configs.CONTENT_TYPE, content.type());
    add(state, item, action, attributes, content.data(), publication, changes);
  }

  private static void add(
      State state,
      Path item,
      Action action,
      PSortedMap<String, String> itemAttributes,
      Bytes content,
      Publication publication,
      List<Change> changes) {
    String namespace = item.segment(1);
    Path path = path(namespace, Configs.name(item));
    Node history = state.tree().find(path);
    // The history of a deleted item may be evicted before this transaction is applied.
    if (history == null || Configs.asItem(state.tree().find(item)) == null) {
      changes.add(new Change.Ensure(path, NodeLifetime.persistent()));
    }
    if (history != null && changes.size() < PRUNING_CHANGES_MAX) {
      Retention.of(state, namespace)
          .prunedByWrite(action, content.length(), history, state.timeMillis())
          .stream()
          .limit(PRUNING_BYTES_MAX / (path.utf8Length() + NAME_BYTES))
          .forEach(name -> changes.add(new Change.DeleteSubtree(path.child(name))));
    }
    PSortedMap<String, String> attributes =
        with(itemAttributes.plus(ACTION, action.text()), publication);
    changes.add(
        new Change.Create(
            path.child(PREFIX), content, attributes, NodeLifetime.persistent(), true));
  }

  public static PSortedMap<String, String> with(
      PSortedMap<String, String> attributes, Publication publication) {
    return with(with(attributes, AUTHOR, publication.author()), MESSAGE, publication.message());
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

  /** Returns whether a deleted item's last content was secret. */
  public static boolean wasSecret(State state, String namespace, String item) {
    Node history = state.tree().find(path(namespace, item));
    String newest = history == null || history.children().isEmpty() ? null : newestContent(history);
    Node release = newest == null || history == null ? null : history.child(newest);
    return release != null && ItemMetadata.isSecret(release.attributes());
  }

  static Action action(Node release) {
    return Action.of(release.attributes().getOrDefault(ACTION, Action.PUBLISHED.text()));
  }

  public static Publication publication(Node release) {
    PSortedMap<String, String> attributes = release.attributes();
    return new Publication(
        attributes.getOrDefault(AUTHOR, ""), attributes.getOrDefault(MESSAGE, ""));
  }

  /** Returns whether the change creates a release with content, as opposed to a deletion. */
  static boolean isPublishedBy(Change change) {
    return change instanceof Change.Create create
        && create.path().isAtOrUnder(ALL)
        && !Action.DELETED.text().equals(create.attributes().get(ACTION));
  }

  /** Returns whether a history, which must not be empty, ends with the item's deletion. */
  static boolean endsInDeletion(Node history) {
    Node newest = history.child(history.children().lastKey());
    return newest != null && action(newest) == Action.DELETED;
  }

  /** Returns the number of the release that a transaction created, or 0. */
  public static long createdRelease(Reply.Done done) {
    for (Reply.ChangeResult result : done.results()) {
      Path path = result.path();
      if (result.stat() != null && path.depth() == 4 && path.ancestor(1).equals(ALL)) {
        return numberOf(path.name());
      }
    }
    return 0;
  }

  private static PSortedMap<String, String> with(
      PSortedMap<String, String> attributes, String name, String value) {
    return value.isEmpty() ? attributes : attributes.plus(name, value);
  }
}
