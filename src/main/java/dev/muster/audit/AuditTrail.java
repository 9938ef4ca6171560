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
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * Stores audit events in the replicated tree. An event is written in the same transaction as its
 * operation, so neither can exist without the other. At the limit, each new event replaces the
 * oldest.
 */
public final class AuditTrail {
  public static final int RECORDS_MAX = 10_000;

  /** The parent of the events, which are sequential nodes. */
  public static final Path PATH = Path.of("/muster/audit/records");

  private static final String PREFIX = "record-";
  private static final String FACT = "fact.";
  private static final String ACTION = "action";
  private static final String SUBJECT = "subject";
  private static final String AUTHOR = "author";
  private static final String MESSAGE = "message";
  private static final String FROM = "from";

  private AuditTrail() {}

  /** A stored event. IDs sort in the order of creation. */
  public record Recorded(String id, long atMillis, long revision, Act act) {}

  /** Returns the changes that store an event. Add them to the operation's transaction. */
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

  /** Encodes an operation as the attributes of a tree node. */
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
   * Lists events, newest first.
   *
   * @param beforeId the last ID of the previous page, or empty for the first page
   */
  public static List<Recorded> newest(State state, String beforeId, int limit) {
    Node all = state.tree().find(PATH);
    if (all == null) {
      return List.of();
    }
    var older = beforeId.isEmpty() ? all.children() : all.children().headMap(beforeId, false);
    return older.descendingMap().entrySet().stream()
        .limit(limit)
        .map(child -> read(child.getKey(), child.getValue()))
        .toList();
  }

  private static Recorded read(String id, Node node) {
    return new Recorded(id, node.stat().createdMillis(), node.stat().createdRevision(), act(node));
  }

  /** Decodes the operation from a node's attributes. */
  static Act act(Node node) {
    Map<String, String> attributes = node.attributes();
    Map<String, String> facts = new TreeMap<>();
    attributes.forEach(
        (name, value) -> {
          if (name.startsWith(FACT)) {
            facts.put(name.substring(FACT.length()), value);
          }
        });
    return new Act(
        attributes.getOrDefault(ACTION, ""),
        attributes.getOrDefault(SUBJECT, ""),
        attributes.getOrDefault(AUTHOR, ""),
        attributes.getOrDefault(MESSAGE, ""),
        attributes.getOrDefault(FROM, ""),
        facts);
  }
}
