package dev.muster.bridge.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.config.JsonRecords;
import dev.muster.config.change.source.Backlog;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored state for following one old server, as it is at one revision.
 *
 * <p>The node {@code /muster/followed/{id}} has three kinds of children. {@code result} holds the
 * {@link SyncResult}. Each write of {@code trigger} asks the leader to sync. Every other child is
 * the mark of a followed item, and holds the {@link LocalEdits#version} at which the item last
 * matched its key.
 *
 * <p>A bridge to another region also has marks for schemas, the {@link RegionProgress} in {@code
 * progress}, the {@link Backlog} in {@code backlog}, and the last stored confirmation of the {@link
 * RegionLag} in {@code confirmed}.
 *
 * @param id the bridge's id and generation. It changes when the bridge is pointed at another
 *     server, so no mark carries over.
 * @param node the record's node, or null if nothing has been stored yet
 */
public record FollowRecord(String id, @Nullable Node node) {
  public static final Path ALL = Path.of("/muster/followed");

  /** The most marks that one transaction writes or deletes. */
  static final int MARKS_PER_WRITE_MAX = 400;

  private static final String RESULT = "result";
  private static final String TRIGGER = "trigger";
  private static final String PROGRESS = "progress";
  private static final String CONFIRMED = "confirmed";
  private static final String SCHEMA = "schema";
  private static final String FORCE = "force";
  private static final String VERSION = "version";

  /**
   * The stored result of a sync.
   *
   * @param handledRevision the revision of the latest definition or trigger that the sync took into
   *     account
   * @param proposal the digest of the changes in the status's change request, or empty if there is
   *     none
   */
  record SyncResult(FollowStatus status, long handledRevision, String proposal) {}

  /** Returns the record with this id, which is empty if nothing has been stored. */
  public static FollowRecord find(State state, String id) {
    return new FollowRecord(id, state.tree().find(ALL.child(id)));
  }

  /**
   * Returns the stored status. Its state is {@code syncing} until a sync has handled the current
   * definition and the latest trigger.
   */
  public FollowStatus status(long settingsRevision) {
    SyncResult result = result();
    return result.handledRevision < Math.max(settingsRevision, trigger())
        ? result.status.withState(FollowState.SYNCING, null)
        : result.status;
  }

  SyncResult result() {
    return read(RESULT, SyncResult.class, new SyncResult(FollowStatus.NEW, 0, ""));
  }

  RegionProgress progress() {
    return read(PROGRESS, RegionProgress.class, RegionProgress.NEW);
  }

  Backlog backlog() {
    return read(Backlog.NODE, Backlog.class, new Backlog(List.of(), List.of(), 0, false));
  }

  /** Returns the cluster's time of the stored confirmation, or null unless it has this key. */
  @Nullable Long confirmedMillis(String key) {
    Node confirmed = child(CONFIRMED);
    String millis = confirmed == null ? null : confirmed.attributes().get(key);
    return millis == null ? null : Long.valueOf(millis);
  }

  private <T> T read(String name, Class<T> type, T absent) {
    Node stored = child(name);
    return stored == null ? absent : JsonRecords.decode(stored.data(), type);
  }

  /** Returns when the result was last stored, or 0 if there is none. */
  long resultMillis() {
    Node result = child(RESULT);
    return result == null ? 0 : result.stat().modifiedMillis();
  }

  /** Returns the revision of the latest trigger, or 0 if there is none. */
  public long trigger() {
    Node trigger = child(TRIGGER);
    return trigger == null ? 0 : trigger.stat().modifiedRevision();
  }

  /**
   * Returns the revision of the latest trigger if it forces a sync and is not yet handled, or else
   * 0.
   */
  long forcedRevision() {
    Node trigger = child(TRIGGER);
    return trigger != null
            && trigger.attributes().containsKey(FORCE)
            && trigger() > result().handledRevision
        ? trigger()
        : 0;
  }

  /** Returns the version in each mark, by the name of the item. */
  Map<String, Long> marks() {
    return marks(VERSION);
  }

  /** Returns the revision at which each followed schema last matched, by its target. */
  Map<String, Long> schemaMarks() {
    return marks(SCHEMA);
  }

  private Map<String, Long> marks(String attribute) {
    Map<String, Long> marks = new HashMap<>();
    for (Node child : node == null ? List.<Node>of() : node.children().values()) {
      String version = child.attributes().get(attribute);
      if (version != null) {
        marks.put(child.data().utf8(), Long.valueOf(version));
      }
    }
    return marks;
  }

  /** Returns the changes that ask the leader to sync. */
  List<Change> putTrigger(boolean force) {
    return withParents(Stream.of(put(TRIGGER, "", force ? Map.of(FORCE, "") : Map.of())));
  }

  List<Change> putResult(SyncResult result) {
    return withParents(Stream.of(put(RESULT, JsonRecords.encode(result).utf8(), Map.of())));
  }

  List<Change> putProgress(RegionProgress progress, Backlog backlog) {
    return withParents(
        Stream.of(
            put(PROGRESS, JsonRecords.encode(progress).utf8(), Map.of()), backlog.put(path())));
  }

  List<Change> putConfirmed(String key, long millis) {
    return withParents(Stream.of(put(CONFIRMED, "", Map.of(key, Long.toString(millis)))));
  }

  Change putSchemaMark(String target, long revision) {
    return put(SCHEMA + hash(target), target, Map.of(SCHEMA, Long.toString(revision)));
  }

  Change deleteSchemaMark(String target) {
    return new Change.Delete(path().child(SCHEMA + hash(target)));
  }

  Change putMark(String item, long version) {
    return put(hash(item), item, Map.of(VERSION, Long.toString(version)));
  }

  Change deleteMark(String item) {
    return new Change.Delete(path().child(hash(item)));
  }

  /**
   * Returns the given changes, preceded by those that create the record's node if it is missing.
   */
  List<Change> withParents(Stream<Change> changes) {
    return Stream.concat(
            Stream.of(ALL, path()).map(at -> new Change.Ensure(at, NodeLifetime.persistent())),
            changes)
        .toList();
  }

  /**
   * Returns the changes that delete the record. For a record that is too large for one transaction,
   * they delete only some of its children, and the caller must repeat the call.
   */
  public List<Change> deleteSome() {
    return node == null || node.children().size() <= MARKS_PER_WRITE_MAX
        ? List.of(new Change.DeleteSubtree(path()))
        : node.children().keySet().stream()
            .limit(MARKS_PER_WRITE_MAX)
            .<Change>map(name -> new Change.Delete(path().child(name)))
            .toList();
  }

  Path path() {
    return ALL.child(id);
  }

  private @Nullable Node child(String name) {
    return node == null ? null : node.child(name);
  }

  private Change put(String child, String data, Map<String, String> attributes) {
    return new Change.Put(path().child(child), Bytes.utf8(data), Change.attributes(attributes));
  }

  /** Returns a short hash. Marks are named by one, because a name can be too long for a path. */
  static String hash(String text) {
    return Sha256.hex(text.getBytes(UTF_8)).substring(0, 32);
  }
}
