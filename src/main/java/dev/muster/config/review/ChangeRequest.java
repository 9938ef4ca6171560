package dev.muster.config.review;

import dev.muster.config.ConfigLimits;
import dev.muster.config.ListPage;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.harm.Harm;
import dev.muster.config.history.ChangeRecord;
import dev.muster.config.history.Lineage;
import dev.muster.config.history.Origin;
import dev.muster.config.history.Past;
import dev.muster.config.history.Releases;
import dev.muster.config.history.Releases.Release;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.config.item.Publication;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.RolloutPlan;
import dev.muster.config.rollout.Rollouts;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.namespace.Segments;
import jakarta.ws.rs.DELETE;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Proposed changes to several items, reviewed and then published together. Stored at {@code
 * /muster/change-requests/{namespace}/r{number}}, with one child node per item.
 *
 * <p>Whether it can be published depends on the current state: see {@code ChangeRequests}.
 *
 * @param version incremented by each edit and rebase
 * @param editors the identities that created or edited it
 * @param publication the author and message for its releases
 * @param approvals the time of each reviewer's approval of this version
 * @param scheduledAtMillis the scheduled publication time; 0 if not scheduled
 * @param resolution null while it is open
 * @param scheduleFailure why the scheduled publication failed; otherwise empty
 */
public record ChangeRequest(
    long number,
    long version,
    SortedSet<String> editors,
    Publication publication,
    SortedMap<String, Long> approvals,
    long scheduledAtMillis,
    @Nullable Resolution resolution,
    String scheduleFailure,
    Node node) {
  /** The root of the requests of all namespaces. */
  public static final Path ALL = Path.of("/muster/change-requests");

  private static final String PREFIX = "r";
  private static final String VERSION = "version";
  private static final String EDITOR_PREFIX = "made-by.";
  private static final String APPROVAL = "approval.";
  private static final String SCHEDULED_AT = "at";
  private static final String RESOLUTION = "ended";
  private static final String REJECTED = "rejected";
  private static final String SCHEDULE_FAILURE = "missed";
  private static final String OUTCOME = "outcome";
  private static final String ORIGIN = "change";
  private static final String ENDS_ROLLOUTS = "ends-rollouts";
  private static final String BASE = "base";
  private static final String DELETE = "delete";

  /** How a request was closed. */
  public enum Resolution {
    PUBLISHED,
    REJECTED,
    WITHDRAWN;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What became of the rollout that a published request started for all of its items. */
  public enum Outcome {
    /** The rollout has not ended. It may be paused or halted. */
    ROLLING_OUT,
    PROMOTED,
    /** Promoted, although not every affected application had received the canary. */
    UNTRIED,
    /** Aborted by hand, or by another write to one of its items. */
    ABORTED;

    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The proposed change to one item.
   *
   * @param content null for a deletion, and after the request is closed unless its rollout was
   *     aborted
   * @param base the item's revision that the change is based on; 0 for a new item
   * @param origin the number of the release that the change rolls back to, or 0
   * @param plan the rollout to start; null to publish to all clients at once
   */
  public record Item(
      String name,
      boolean isDeletion,
      @Nullable Content content,
      ItemMetadata metadata,
      long base,
      long origin,
      @Nullable RolloutPlan plan) {

    public Path path(Path request) {
      return request.child(Segments.encode(name));
    }

    /** Returns the change that stores this item in a request. */
    public Change put(Path request) {
      return new Change.Put(
          path(request), content == null ? Bytes.EMPTY : content.data(), attributes());
    }

    public Item withContent(Content other, ItemMetadata otherMetadata) {
      return new Item(name, false, other, otherMetadata, base, origin, plan);
    }

    public PSortedMap<String, String> attributes() {
      PSortedMap<String, String> based =
          Releases.withOrigin(TreePMap.singleton(BASE, Long.toString(base)), origin);
      PSortedMap<String, String> all =
          isDeletion
              ? based.plus(DELETE, "true")
              : content == null
                  ? based
                  : metadata.addTo(based.plus(Configs.CONTENT_TYPE, content.type()));
      return plan == null ? all : plan.addTo(all);
    }

    /** Returns this change based on the current item. */
    public Item rebased(State state, String namespace) {
      Node current = Configs.find(state, namespace, name);
      long revision = current == null ? 0 : current.stat().modifiedRevision();
      return new Item(name, isDeletion, content, metadata, revision, origin, plan);
    }

    private Item withoutContent() {
      return new Item(name, isDeletion, null, ItemMetadata.NONE, base, origin, plan);
    }

    private static Item of(String segment, Node node) {
      PSortedMap<String, String> attributes = node.attributes();
      return new Item(
          Segments.decode(segment),
          attributes.containsKey(DELETE),
          attributes.containsKey(Configs.CONTENT_TYPE) ? Content.of(node) : null,
          ItemMetadata.of(attributes),
          Long.parseLong(attributes.getOrDefault(BASE, "0")),
          Releases.origin(node),
          RolloutPlan.find(attributes));
    }

    /**
     * Returns whether the item has changed or become secret, so that the request needs a rebase.
     */
    public boolean isOutdated(State state, String namespace) {
      return Configs.revision(state, Configs.path(namespace, name)) != base
          || becameSecret(state, namespace);
    }

    /** Returns whether the content is stored in plain text although the item is now secret. */
    public boolean becameSecret(State state, String namespace) {
      return content != null
          && !content.isEncrypted()
          && Releases.wasSecret(state, namespace, name);
    }
  }

  public ChangeRequest {
    editors = Collections.unmodifiableSortedSet(new TreeSet<>(editors));
    approvals = Collections.unmodifiableSortedMap(new TreeMap<>(approvals));
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  public static Path path(String namespace, long number) {
    return path(namespace).child(name(number));
  }

  /** Returns the node name, padded so that names sort by number. */
  private static String name(long number) {
    return PREFIX + String.format(Locale.ROOT, "%010d", number);
  }

  /** Returns the request, or null if it does not exist or has expired. */
  public static @Nullable ChangeRequest find(State state, String namespace, long number) {
    Node node = state.tree().find(path(namespace, number));
    return node == null ? null : read(name(number), node);
  }

  /** Returns up to {@code limit} matching requests below a number, newest first. */
  public static ListPage<ChangeRequest> page(
      State state, String namespace, long below, Predicate<ChangeRequest> filter, int limit) {
    var older = state.tree().children(path(namespace)).headMap(name(below), false);
    return ListPage.of(
        older.descendingMap().entrySet().stream()
            .map(entry -> read(entry.getKey(), entry.getValue()))
            .filter(filter),
        limit);
  }

  /** Returns the request that these attributes describe, without items or comments. */
  static ChangeRequest of(long number, PSortedMap<String, String> attributes) {
    return read(name(number), Node.assemble(Bytes.EMPTY, attributes, Stat.ROOT, TreePMap.empty()));
  }

  public static ChangeRequest read(String name, Node node) {
    PSortedMap<String, String> attributes = node.attributes();
    SortedMap<String, Long> approvals = new TreeMap<>();
    SortedSet<String> editors = new TreeSet<>();
    attributes.forEach((key, value) -> {
      if (key.startsWith(APPROVAL)) {
        approvals.put(key.substring(APPROVAL.length()), Long.valueOf(value));
      } else if (key.startsWith(EDITOR_PREFIX)) {
        editors.add(key.substring(EDITOR_PREFIX.length()));
      }
    });
    String stored = attributes.containsKey(REJECTED) ? REJECTED : attributes.get(RESOLUTION);
    return new ChangeRequest(
        Long.parseLong(name.substring(PREFIX.length())),
        Long.parseLong(attributes.getOrDefault(VERSION, "1")),
        editors,
        Releases.publication(node),
        approvals,
        Long.parseLong(attributes.getOrDefault(SCHEDULED_AT, "0")),
        stored == null ? null : Resolution.valueOf(stored.toUpperCase(Locale.ROOT)),
        attributes.getOrDefault(SCHEDULE_FAILURE, ""),
        node);
  }

  /** Returns whether a stored request has a {@link #resolution}, without decoding the rest. */
  public static boolean isClosed(Node node) {
    return node.attributes().containsKey(RESOLUTION) || node.attributes().containsKey(REJECTED);
  }

  /** Returns the changes, sorted by item name. */
  public List<Item> items() {
    return itemsAfter("");
  }

  /** Returns the changes that follow an item in the order of {@link #items}. */
  public List<Item> itemsAfter(String item) {
    return ListPage.childrenAfter(node, Segments.encode(item))
        .map(child -> Item.of(child.getKey(), child.getValue()))
        .toList();
  }

  /** Returns the names of the items in the order of {@link #items}, without decoding the rest. */
  public Stream<String> itemNames() {
    return node.children().keySet().stream().map(Segments::decode);
  }

  /** Returns the comments, oldest first. */
  public List<ReviewComment> comments() {
    return ReviewComment.readAll(node);
  }

  /** Returns the state as the API shows it, such as {@code open} or {@code rejected}. */
  public String state() {
    return resolution != null ? resolution.text() : scheduledAtMillis == 0 ? "open" : "scheduled";
  }

  /** Returns null unless the request has started one rollout for all of its items. */
  public @Nullable Outcome outcome() {
    return outcomeOf(node);
  }

  /** Returns the {@link #outcome} of a stored request, without decoding the rest. */
  public static @Nullable Outcome outcomeOf(Node node) {
    String stored = node.attributes().get(OUTCOME);
    return stored == null ? null : Outcome.valueOf(stored);
  }

  /** Returns the revision that published all items to all clients, or 0 if no single one did. */
  public long publishedRevision() {
    Outcome outcome = outcome();
    boolean isPublished =
        outcome == null
            ? resolution == Resolution.PUBLISHED
                && items().stream().allMatch(item -> item.plan == null)
            : outcome == Outcome.PROMOTED || outcome == Outcome.UNTRIED;
    return isPublished ? node.stat().modifiedRevision() : 0;
  }

  /** Returns whether its content for an item is that of a secret, and may not be encrypted yet. */
  public boolean isSecret(State state, String namespace, String item) {
    return origin()
        .namesOf(item)
        .anyMatch(name -> Past.isSecret(state, namespace, name, node.stat().createdRevision()));
  }

  /** Returns the revision by which all published items had been rolled back, or 0 if one stands. */
  public long rollbackRevision(State state, String namespace) {
    long revision = 0;
    for (String segment : node.children().keySet()) {
      String item = Segments.decode(segment);
      Release own = Releases.createdBy(state, namespace, item, node.stat().modifiedRevision());
      if (own != null) {
        Release rollback = Lineage.of(state, namespace, item).undoneBy(own);
        if (rollback == null) {
          return 0;
        }
        revision = Math.max(revision, rollback.revision());
      }
    }
    return revision == 0 || publishedRevision() == 0 ? 0 : revision;
  }

  /** Returns how its canary ended, or null if it has had none or that was not recorded. */
  public ChangeRecord.@Nullable Canary endedCanary(State state, String namespace) {
    return ChangeRecord.at(state, namespace, node.stat().modifiedRevision())
        .filter(record -> record.request() == number)
        .flatMap(record -> Stream.ofNullable(record.canary()))
        .findFirst()
        .orElse(null);
  }

  /** Returns whether this version was written with {@code steps=none}. */
  public boolean endsRollouts() {
    return node.attributes().containsKey(ENDS_ROLLOUTS);
  }

  /** Returns the attributes of a new version with the value of {@link #endsRollouts}. */
  public static PSortedMap<String, String> withEndsRollouts(
      PSortedMap<String, String> attributes, boolean ends) {
    return ends ? attributes.plus(ENDS_ROLLOUTS, "true") : attributes;
  }

  /** Returns where this version comes from. */
  public Origin origin() {
    String stored = node.attributes().get(ORIGIN);
    return stored == null ? Origin.of(Origin.Kind.UNKNOWN) : Origin.decode(stored);
  }

  /** Returns the revision that stored this version's items. A rebase does not change it. */
  public long plannedRevision() {
    return node.children().values().stream().findAny().orElse(node).stat().createdRevision();
  }

  /** Returns whether its rollout was aborted and it still has its contents, to be tried again. */
  public boolean canBeRetried() {
    return outcome() == Outcome.ABORTED
        && items().stream().allMatch(item -> item.isDeletion || item.content != null);
  }

  /** Returns the message of the request's releases. */
  public String releaseMessage() {
    String message = publication.message();
    return (message.isEmpty() ? "" : message + "\n") + "change request " + number;
  }

  /** Returns an item's part of the rollout that this request has started, unless it has ended. */
  public @Nullable Rollout rollout(State state, String namespace, String item) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    return rollout != null
            && (rollout.isWholeChange()
                ? rollout.request() == number
                : isOwn(rollout.publication()))
        ? rollout
        : null;
  }

  /** Returns the parts of its rollout that have not ended. */
  public List<Rollout> rollouts(State state, String namespace) {
    return itemNames().flatMap(item -> Stream.ofNullable(rollout(state, namespace, item))).toList();
  }

  /** Returns the release that this request has published for an item, if it is retained. */
  public @Nullable Release release(State state, String namespace, String item) {
    return outcome() != null
        ? Releases.createdBy(state, namespace, item, node.stat().modifiedRevision())
        : Releases.page(state, namespace, item, Long.MAX_VALUE, Integer.MAX_VALUE - 1)
            .entries()
            .stream()
            .filter(release -> isOwn(release.publication()))
            .findFirst()
            .orElse(null);
  }

  private boolean isOwn(Publication other) {
    return other.message().equals(releaseMessage());
  }

  /** Returns the error for a caller that expected another version. */
  public Rejected versionConflict(long expected) {
    return new Rejected(
        ErrorCode.CHANGE_REQUEST_CHANGED,
        "Change request %d is now at version %d, not %d. Review it again."
            .formatted(number, version, expected),
        version);
  }

  /** Returns the attributes of a new version, which has no approvals. */
  public static PSortedMap<String, String> versionAttributes(
      long version, Set<String> editors, Publication publication, Origin origin) {
    Limits.requireAtMost(
        "request.message",
        Bytes.utf8(publication.message()).length(),
        ConfigLimits.REQUEST_MESSAGE_BYTES_MAX,
        "bytes");
    PSortedMap<String, String> attributes =
        Releases.with(TreePMap.singleton(VERSION, Long.toString(version)), publication)
            .plus(ORIGIN, origin.encode());
    for (String editor : editors) {
      attributes = attributes.plus(EDITOR_PREFIX + editor, "");
    }
    return attributes;
  }

  /**
   * Returns the next version's attributes. Earlier editors stay, since their changes may remain.
   */
  public PSortedMap<String, String> revised(String user, Publication publication, Origin origin) {
    Set<String> all = new TreeSet<>(editors);
    all.add(user);
    return versionAttributes(
        version + 1, all, publication, origin.withRenaming(origin().renaming()));
  }

  /**
   * Returns the rollout that an item starts. The request's {@code bake=0s} overrides its bake time.
   */
  public @Nullable RolloutPlan planOf(Item item) {
    RolloutPlan plan = item.plan();
    return plan != null && publication().skipsBake()
        ? plan.withChecks(plan.checks().withoutBake())
        : plan;
  }

  /** Returns a copy that allows further harms. Its attributes differ from the stored ones. */
  public ChangeRequest allowing(Set<Harm> more) {
    var attributes = Releases.with(node.attributes(), publication.allowing(more));
    return read(name(number), Node.assemble(node.data(), attributes, node.stat(), node.children()));
  }

  public PSortedMap<String, String> approved(String user, long millis) {
    return node.attributes().plus(APPROVAL + user, Long.toString(millis));
  }

  public PSortedMap<String, String> unapproved(String user) {
    return node.attributes().minus(APPROVAL + user);
  }

  public PSortedMap<String, String> scheduled(long millis) {
    return node.attributes().minus(SCHEDULE_FAILURE).plus(SCHEDULED_AT, Long.toString(millis));
  }

  public PSortedMap<String, String> withScheduleFailure(String reason) {
    return node.attributes().minus(SCHEDULED_AT).plus(SCHEDULE_FAILURE, reason);
  }

  /** Returns the attributes of the request once it is closed. */
  public PSortedMap<String, String> closed(Resolution resolution) {
    // A rejection is stored as a withdrawal with a mark.
    Map<String, String> end =
        resolution == Resolution.REJECTED
            ? Map.of(RESOLUTION, Resolution.WITHDRAWN.text(), REJECTED, "")
            : Map.of(RESOLUTION, resolution.text());
    return node.attributes()
        .minus(SCHEDULED_AT)
        .minus(SCHEDULE_FAILURE)
        .minus(OUTCOME)
        .plusAll(end);
  }

  /**
   * Returns the attributes of the request once it is published and its rollout has this outcome.
   */
  public PSortedMap<String, String> withOutcome(Outcome outcome) {
    return closed(Resolution.PUBLISHED).plus(OUTCOME, outcome.name());
  }

  /** Returns the changes that drop the contents of a request that is closed, to free the quota. */
  public List<Change> dropContents(String namespace) {
    return items().stream()
        .filter(item -> item.content != null)
        .map(item -> item.withoutContent().put(path(namespace, number)))
        .toList();
  }
}
