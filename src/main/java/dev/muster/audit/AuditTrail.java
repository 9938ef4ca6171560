package dev.muster.audit;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Remembers acts. A record is written in the transaction of what it tells of: there is neither one
 * without the other. The oldest ones go as new ones come.
 */
public final class AuditTrail {
  /** Records that are kept. */
  public static final int RECORDS_MAX = 10_000;

  /** Where the records are, in the order in which they were made. */
  public static final Path PATH = Path.of("/muster/audit/records");

  private static final String PREFIX = "record-";
  private static final String FACT = "fact.";
  private static final String ACTION = "action";
  private static final String SUBJECT = "subject";
  private static final String AUTHOR = "author";
  private static final String MESSAGE = "message";
  private static final String FROM = "from";

  private AuditTrail() {}

  /**
   * An act that happened.
   *
   * @param id grows
   */
  public record Recorded(String id, long atMillis, long revision, Act act) {}

  /** What records an act; to be part of the transaction that is the act. */
  public static List<Change> record(State state, Act act) {
    List<Change> changes = new ArrayList<>();
    Node records = state.tree().find(PATH);
    if (records == null) {
      changes.add(new Change.Ensure(PATH, Life.persistent()));
    } else if (records.children().size() >= RECORDS_MAX) {
      changes.add(new Change.Delete(PATH.child(records.children().firstKey())));
    }
    changes.add(
        new Change.Create(
            PATH.child(PREFIX), Bytes.EMPTY, attributes(act), Life.persistent(), true));
    return changes;
  }

  /** What a node says of an act. */
  static PSortedMap<String, String> attributes(Act act) {
    PSortedMap<String, String> attributes =
        TreePMap.singleton(ACTION, act.action())
            .plus(SUBJECT, act.subject())
            .plus(AUTHOR, act.author())
            .plus(MESSAGE, act.message())
            .plus(FROM, act.from());
    for (Map.Entry<String, String> fact : act.facts().entrySet()) {
      attributes = attributes.plus(FACT + fact.getKey(), fact.getValue());
    }
    return attributes;
  }

  /**
   * Some of the records, the newest first.
   *
   * @param beforeId of those before this one; {@code ""} for the newest
   */
  public static List<Recorded> newest(State state, String beforeId, int limit) {
    Node all = state.tree().find(PATH);
    List<Recorded> found = new ArrayList<>();
    if (all != null) {
      var older = beforeId.isEmpty() ? all.children() : all.children().headMap(beforeId, false);
      for (Map.Entry<String, Node> child : older.descendingMap().entrySet()) {
        if (found.size() == limit) {
          break;
        }
        found.add(read(child.getKey(), child.getValue()));
      }
    }
    return found;
  }

  private static Recorded read(String id, Node node) {
    return new Recorded(id, node.stat().createdMillis(), node.stat().createdRevision(), act(node));
  }

  /** The act that a node tells of. */
  static Act act(Node node) {
    Map<String, String> facts = new TreeMap<>();
    node.attributes()
        .forEach(
            (name, value) -> {
              if (name.startsWith(FACT)) {
                facts.put(name.substring(FACT.length()), value);
              }
            });
    return new Act(
        get(node, ACTION),
        get(node, SUBJECT),
        get(node, AUTHOR),
        get(node, MESSAGE),
        get(node, FROM),
        facts);
  }

  private static String get(Node node, String attribute) {
    @Nullable String value = node.attributes().get(attribute);
    return value == null ? "" : value;
  }
}
