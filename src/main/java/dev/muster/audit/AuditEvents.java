package dev.muster.audit;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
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
public final class AuditEvents {
  public static final int RECORDS_MAX = 10_000;

  /** The parent of the events, which are sequential nodes. */
  public static final Path PATH = Path.of("/muster/audit/records");

  private static final String PREFIX = "record-";
  private static final String FACT_PREFIX = "fact.";
  private static final String ACTION = "action";
  private static final String SUBJECT = "subject";
  private static final String AUTHOR = "author";
  private static final String MESSAGE = "message";
  private static final String FROM = "from";

  private AuditEvents() {}

  /** A stored event. IDs sort in the order of creation. */
  public record StoredEvent(String id, long atMillis, long revision, AuditedOperation operation) {}

  /** Returns the changes that store an event. Add them to the operation's transaction. */
  public static List<Change> record(State state, AuditedOperation operation) {
    List<Change> changes = new ArrayList<>();
    Node records = state.tree().find(PATH);
    if (records == null) {
      changes.add(new Change.Ensure(PATH, NodeLifetime.persistent()));
    } else if (records.children().size() >= RECORDS_MAX) {
      changes.add(new Change.Delete(PATH.child(records.children().firstKey())));
    }
    changes.add(
        new Change.Create(
            PATH.child(PREFIX),
            Bytes.EMPTY,
            toAttributes(operation),
            NodeLifetime.persistent(),
            true));
    return changes;
  }

  /** Encodes an operation as the attributes of a tree node. */
  static PSortedMap<String, String> toAttributes(AuditedOperation operation) {
    PSortedMap<String, String> attributes =
        TreePMap.singleton(ACTION, operation.action())
            .plus(SUBJECT, operation.subject())
            .plus(AUTHOR, operation.author())
            .plus(MESSAGE, operation.message())
            .plus(FROM, operation.from());
    for (Map.Entry<String, String> fact : operation.facts().entrySet()) {
      attributes = attributes.plus(FACT_PREFIX + fact.getKey(), fact.getValue());
    }
    return attributes;
  }

  /** Lists the events before an id, newest first. An empty id starts at the newest event. */
  public static List<StoredEvent> newest(State state, String beforeId, int limit) {
    var events = state.tree().children(PATH);
    var older = beforeId.isEmpty() ? events : events.headMap(beforeId, false);
    return older.descendingMap().entrySet().stream()
        .limit(limit)
        .map(child -> read(child.getKey(), child.getValue()))
        .toList();
  }

  private static StoredEvent read(String id, Node node) {
    return new StoredEvent(
        id, node.stat().createdMillis(), node.stat().createdRevision(), toOperation(node));
  }

  /** Decodes the operation from a node's attributes. */
  static AuditedOperation toOperation(Node node) {
    Map<String, String> attributes = node.attributes();
    Map<String, String> facts = new TreeMap<>();
    attributes.forEach((name, value) -> {
      if (name.startsWith(FACT_PREFIX)) {
        facts.put(name.substring(FACT_PREFIX.length()), value);
      }
    });
    return new AuditedOperation(
        attributes.getOrDefault(ACTION, ""),
        attributes.getOrDefault(SUBJECT, ""),
        attributes.getOrDefault(AUTHOR, ""),
        attributes.getOrDefault(MESSAGE, ""),
        attributes.getOrDefault(FROM, ""),
        facts);
  }
}
