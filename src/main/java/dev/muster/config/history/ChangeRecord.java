package dev.muster.config.history;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.ConfigLimits;
import dev.muster.config.JsonRecords;
import dev.muster.config.item.Publication;
import dev.muster.config.reason.Reason;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * What a change's releases do not tell: its commits and request, or why its canary ended. The
 * transaction that publishes or aborts a change stores this as {@code
 * /muster/changes/{namespace}/c{number}}, and only {@link #purgeQuotes} changes it. A direct write
 * needs none, because each release has the kind and size of its change. The {@link HistoryReaper}
 * deletes a record with the last of its releases.
 *
 * @param request the number of its change request, or 0
 * @param items the first {@link #ITEMS_MAX} items
 * @param canary null if the change was published to all clients at once
 * @param diffs what an aborted or replaced canary has tried, by item; null if that is not kept
 * @param forced whether it is a rollback that an administrator has published without approvals
 * @param rules null unless it has changed the namespace's rules for reviews. Such a record has no
 *     items, and is kept as long as that of an aborted canary
 */
public record ChangeRecord(
    Origin origin,
    Publication publication,
    long request,
    List<String> items,
    @Nullable Canary canary,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, ItemDiff> diffs,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean forced,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RuleEdit rules) {
  public static final Path ALL = Path.of("/muster/changes");

  /** As many as a rollout can have. */
  private static final int ITEMS_MAX = ConfigLimits.REQUEST_ITEMS_MAX;

  private static final int NAMES_BYTES_MAX = 256 << 10;
  private static final String PREFIX = "c";
  private static final String PUBLISHED = "published";

  /**
   * How a canary ended.
   *
   * @param revision the revision under which clients have reported on it
   * @param startMillis the time of that revision; null if not recorded
   * @param reason the text of {@link #why}
   * @param evidence the evidence of that reason
   * @param suspects the items that may have caused a halt
   * @param failed the applications whose failure no retest had cleared; null if not recorded
   */
  public record Canary(
      End end,
      long revision,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long startMillis,
      String reason,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String evidence,
      List<String> suspects,
      @Nullable List<String> failed) {
    /** Returns why it was promoted, paused, halted or aborted. */
    public Reason why() {
      return Reason.decode(reason, evidence);
    }

    private Canary withoutQuotes(Set<String> items) {
      Reason purged = why().withoutQuotes(items);
      return purged.equals(why())
          ? this
          : new Canary(
              end, revision, startMillis, purged.text(), purged.evidence(), suspects, failed);
    }
  }

  /** The attributes of a namespace that are its rules for reviews, before and after a change. */
  public record RuleEdit(Map<String, String> before, Map<String, String> after) {}

  /** The names are stored. */
  public enum End {
    PROMOTED,
    /** Promoted, although not every affected application had tried it. */
    UNTRIED,
    ABORTED,
    /** A later commit or upload took its place. */
    REPLACED
  }

  public ChangeRecord(
      Origin origin,
      Publication publication,
      long request,
      List<String> items,
      @Nullable Canary canary) {
    this(origin, publication, request, items, canary, null, false, null);
  }

  public static ChangeRecord ofRules(RuleEdit edit, Publication publication) {
    return new ChangeRecord(Origin.DIRECT, publication, 0, List.of(), null, null, false, edit);
  }

  public ChangeRecord withForced(boolean other) {
    return new ChangeRecord(origin, publication, request, items, canary, diffs, other, rules);
  }

  public ChangeRecord withItems(List<String> other) {
    return new ChangeRecord(origin, publication, request, other, canary, diffs, forced, rules);
  }

  public ChangeRecord withDiffs(@Nullable Map<String, ItemDiff> other) {
    return new ChangeRecord(origin, publication, request, items, canary, other, forced, rules);
  }

  /** Returns what an aborted or replaced canary has tried in an item. */
  public ItemDiff diff(String item) {
    return diffs == null
        ? ItemDiff.missing(ItemDiff.Gap.NOT_RETAINED)
        : diffs.getOrDefault(item, ItemDiff.missing(ItemDiff.Gap.TOO_LARGE));
  }

  /** Returns the changes that remove the diffs, keys and messages that may quote these items. */
  public static List<Change> purgeQuotes(State state, String namespace, Set<String> items) {
    List<Change> changes = new ArrayList<>();
    for (var entry : state.tree().children(path(namespace)).entrySet()) {
      ChangeRecord record = read(entry.getValue());
      ChangeRecord purged = record.withoutQuotes(items);
      if (!purged.equals(record)) {
        changes.add(
            new Change.SetData(path(namespace).child(entry.getKey()), JsonRecords.encode(purged)));
      }
    }
    return changes;
  }

  private ChangeRecord withoutQuotes(Set<String> names) {
    if (canary == null || Collections.disjoint(names, items)) {
      return this;
    }
    Set<String> quoted = new HashSet<>(names);
    items.stream().filter(at -> origin.namesOf(at).anyMatch(names::contains)).forEach(quoted::add);
    Map<String, ItemDiff> kept = diffs == null ? null : new TreeMap<>(diffs);
    if (kept != null) {
      kept.replaceAll((item, diff) ->
          quoted.contains(item) && diff.unified() != null
              ? ItemDiff.missing(ItemDiff.Gap.NOT_RETAINED)
              : diff);
    }
    return new ChangeRecord(
        origin, publication, request, items, canary.withoutQuotes(quoted), kept, forced, rules);
  }

  public static Path path(String namespace) {
    return ALL.child(namespace);
  }

  /** Returns whether the change has releases, unlike one whose canary was aborted or replaced. */
  public boolean hasReleases() {
    return canary == null ? rules == null : canary.end == End.PROMOTED || canary.end == End.UNTRIED;
  }

  /**
   * Returns the changes that store this record. There are none if it might keep a deletion or an
   * abort from passing a full data budget.
   */
  public List<Change> put(State state, String namespace) {
    List<String> listed = new ArrayList<>();
    long bytes = 0;
    for (String item : items.subList(0, Math.min(items.size(), ITEMS_MAX))) {
      bytes += Bytes.utf8(item).length();
      if (bytes <= NAMES_BYTES_MAX) {
        listed.add(item);
      }
    }
    Bytes data = JsonRecords.encode(withItems(listed));
    if (!hasRoom(state, data.length())) {
      return List.of();
    }
    return List.of(
        new Change.Ensure(path(namespace), NodeLifetime.persistent()),
        new Change.Create(
            path(namespace).child(PREFIX),
            data,
            hasReleases() ? TreePMap.singleton(PUBLISHED, "") : TreePMap.empty(),
            NodeLifetime.persistent(),
            true));
  }

  /** Returns whether the data budget has room for this many bytes, and a margin for their nodes. */
  public static boolean hasRoom(State state, long bytes) {
    return state.tree().root().subtreeBytes() + bytes + (16 << 10)
        < state.settings().dataBudgetBytes();
  }

  /** Returns a guard that fails once another change, such as any rollback, has been recorded. */
  public static Guard noneAdded(State state, String namespace) {
    return state.tree().find(path(namespace)) == null
        ? new Guard.Absent(path(namespace))
        : new Guard.Unchanged(path(namespace), state.revision());
  }

  public static ChangeRecord read(Node node) {
    return JsonRecords.decode(node.data(), ChangeRecord.class);
  }

  /** Returns {@link #hasReleases} without decoding the record. */
  public static boolean hasReleases(Node node) {
    return node.attributes().containsKey(PUBLISHED);
  }

  /** Returns the nodes of a namespace's records, newest first. */
  public static Stream<Node> newestFirst(State state, String namespace) {
    return state.tree().children(path(namespace)).descendingMap().values().stream();
  }

  /** Returns the records of a revision. A rollback also has one for each rollout that it ends. */
  public static Stream<ChangeRecord> at(State state, String namespace, long revision) {
    return newestFirst(state, namespace)
        .dropWhile(node -> node.stat().createdRevision() > revision)
        .takeWhile(node -> node.stat().createdRevision() == revision)
        .map(ChangeRecord::read);
  }
}
