package dev.muster.bridge.follow;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.muster.bridge.follow.FollowStatus.FollowState;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is stored about following one server. The node {@code /muster/followed/{id}} has the
 * children {@code result}, {@code trigger}, whose change asks the leader to sync, and a mark for
 * each followed item. A mark holds the item's {@link FollowPlan#version} when it last matched its
 * key.
 *
 * @param id changes when another server is followed, so that no mark carries over
 */
public record FollowRecord(String id, @Nullable Node node) {
  public static final Path ALL = Path.of("/muster/followed");

  /** The most marks that one transaction writes or deletes. */
  static final int MARKS_PER_WRITE_MAX = 400;

  private static final String RESULT = "result";
  private static final String TRIGGER = "trigger";
  private static final String FORCE = "force";
  private static final String VERSION = "version";
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /**
   * The stored result of a sync.
   *
   * @param handledRevision the latest settings or trigger that the sync has seen
   * @param proposal a digest of the changes in the status's change request, or empty
   */
  record SyncResult(FollowStatus status, long handledRevision, String proposal) {}

  public static FollowRecord find(State state, String id) {
    return new FollowRecord(id, state.tree().find(ALL.child(id)));
  }

  /**
   * Returns the status, which is {@code syncing} until a sync has seen the settings and trigger.
   */
  public FollowStatus status(long settingsRevision) {
    SyncResult result = result();
    return result.handledRevision < Math.max(settingsRevision, trigger())
        ? result.status.withState(FollowState.SYNCING, null)
        : result.status;
  }

  SyncResult result() {
    Node result = child(RESULT);
    try {
      return result == null
          ? new SyncResult(FollowStatus.NEW, 0, "")
          : JSON.readValue(result.data().array(), SyncResult.class);
    } catch (IOException corrupt) {
      throw new UncheckedIOException(corrupt);
    }
  }

  long resultMillis() {
    Node result = child(RESULT);
    return result == null ? 0 : result.stat().modifiedMillis();
  }

  /** Returns the revision of the latest trigger, or 0. */
  public long trigger() {
    Node trigger = child(TRIGGER);
    return trigger == null ? 0 : trigger.stat().modifiedRevision();
  }

  /** Returns the revision of a forcing trigger that no sync has handled, or 0. */
  long forcedRevision() {
    Node trigger = child(TRIGGER);
    return trigger != null
            && trigger.attributes().containsKey(FORCE)
            && trigger() > result().handledRevision
        ? trigger()
        : 0;
  }

  /** Returns the marked version of each followed item. */
  Map<String, Long> marks() {
    Map<String, Long> marks = new HashMap<>();
    for (Node child : node == null ? List.<Node>of() : node.children().values()) {
      String version = child.attributes().get(VERSION);
      if (version != null) {
        marks.put(child.data().utf8(), Long.valueOf(version));
      }
    }
    return marks;
  }

  /** Returns the changes that ask the leader to sync. */
  List<Change> putTrigger(boolean force) {
    return ensured(Stream.of(put(TRIGGER, "", force ? Map.of(FORCE, "") : Map.of())));
  }

  List<Change> putResult(SyncResult result) {
    return ensured(Stream.of(put(RESULT, JSON.valueToTree(result).toString(), Map.of())));
  }

  Change putMark(String item, long version) {
    return put(markName(item), item, Map.of(VERSION, Long.toString(version)));
  }

  Change deleteMark(String item) {
    return new Change.Delete(path().child(markName(item)));
  }

  List<Change> ensured(Stream<Change> changes) {
    return Stream.concat(
            Stream.of(ALL, path()).map(at -> new Change.Ensure(at, NodeLifetime.persistent())),
            changes)
        .toList();
  }

  /** Returns the changes that delete the record, or some of its marks if it is large. */
  public List<Change> deleteSome() {
    return node == null || node.children().size() <= MARKS_PER_WRITE_MAX
        ? List.of(new Change.DeleteSubtree(path()))
        : node.children().keySet().stream()
            .limit(MARKS_PER_WRITE_MAX)
            .<Change>map(name -> new Change.Delete(path().child(name)))
            .toList();
  }

  private Path path() {
    return ALL.child(id);
  }

  private @Nullable Node child(String name) {
    return node == null ? null : node.child(name);
  }

  private Change put(String child, String data, Map<String, String> attributes) {
    return new Change.Put(path().child(child), Bytes.utf8(data), Change.attributes(attributes));
  }

  /** An item's name can be too long for a path below the record. */
  private static String markName(String item) {
    return Sha256.hex(item.getBytes(UTF_8)).substring(0, 32);
  }
}
