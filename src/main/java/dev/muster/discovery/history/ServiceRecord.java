package dev.muster.discovery.history;

import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * What a service remembers. It is stored apart from the service, at {@code
 * /muster/service-history/{namespace}/{service}}, so that it outlives the instances and wakes none
 * of their watchers. The components are stored as JSON in this order.
 *
 * @param revision the record has the events up to this revision
 * @param entries the oldest first
 * @param samples the counts after each change, the oldest first
 */
public record ServiceRecord(
    long revision, ExpectedSize size, List<HistoryEntry> entries, List<ServiceSample> samples) {
  /** The parent of all records. Its data is a revision up to which all of them are complete. */
  public static final Path ALL = Path.of("/muster/service-history");

  static final ServiceRecord EMPTY =
      new ServiceRecord(0, ExpectedSize.NONE_MISSING, List.of(), List.of());

  private static final StoredJson<ServiceRecord> JSON =
      new StoredJson<>(ServiceRecord.class).withUniqueKeys();

  /** The counts from a time until the next sample. */
  public record ServiceSample(long atMillis, int serving, int expected) {}

  /**
   * What is wrong with a service. It is stored in the attributes of the record's node, so that
   * lists and the scan for problems decode nothing.
   *
   * @param lostMillis when it went down, or null if an instance has served since or an operator has
   *     dismissed the outage
   * @param degraded how many instances serve, as in "1 of 12", or null unless it is degraded
   * @param hasMissing whether its expected size has instances that are gone
   */
  public record Condition(
      @Nullable Long lostMillis, @Nullable String degraded, boolean hasMissing) {
    public static final Condition WELL = new Condition(null, null, false);

    private static final String LOST = "lost";
    private static final String DEGRADED = "degraded";
    private static final String MISSING = "missing";

    static Condition of(@Nullable Node record) {
      if (record == null || record.attributes().isEmpty()) {
        return WELL;
      }
      Map<String, String> stored = record.attributes();
      String lost = stored.get(LOST);
      return new Condition(
          lost == null ? null : Long.valueOf(lost),
          stored.get(DEGRADED),
          stored.containsKey(MISSING));
    }

    private Map<String, String> attributes() {
      Map<String, String> stored = new TreeMap<>();
      if (lostMillis != null) {
        stored.put(LOST, lostMillis.toString());
      }
      if (degraded != null) {
        stored.put(DEGRADED, degraded);
      }
      if (hasMissing) {
        stored.put(MISSING, "");
      }
      return stored;
    }
  }

  /** Returns the path of the record of the service at a path. */
  static Path pathOf(Path service) {
    return ALL.child(service.segment(1)).trustedChild(service.name());
  }

  /** Returns the service whose record has this path, or null if it is not a record's. */
  static @Nullable Path serviceOf(Path path) {
    return path.depth() == ALL.depth() + 2 && path.isAtOrUnder(ALL)
        ? NamespaceNodes.services(path.segment(2)).trustedChild(path.name())
        : null;
  }

  /** Returns a record's node, unless it is missing or left over from a deleted namespace. */
  static @Nullable Node findNode(State state, Path service) {
    Node node = state.tree().find(pathOf(service));
    return node != null && isCurrent(state, service.segment(1), node) ? node : null;
  }

  static boolean isCurrent(State state, String namespace, Node record) {
    Node owner = NamespaceNodes.find(state, namespace);
    return owner != null && record.stat().modifiedRevision() > owner.stat().createdRevision();
  }

  /** Returns the parent of a namespace's records, whose children are named like the services. */
  public static @Nullable Node folder(State state, String namespace) {
    return state.tree().find(ALL.child(namespace));
  }

  /** Returns when a service's history was last written, or null if it has none. */
  public static @Nullable Long lastWriteMillis(State state, Path service) {
    Node record = findNode(state, service);
    return record == null ? null : record.stat().modifiedMillis();
  }

  /** Returns the same for all services of a namespace that have a history, by name. */
  public static Map<String, Long> lastWritesMillis(State state, String namespace) {
    Map<String, Long> found = new TreeMap<>();
    state
        .tree()
        .children(ALL.child(namespace))
        .forEach((name, node) -> {
          if (isCurrent(state, namespace, node)) {
            found.put(name, node.stat().modifiedMillis());
          }
        });
    return found;
  }

  /** Returns a revision up to which all records have every event. */
  public static long completeRevision(State state) {
    Node all = state.tree().find(ALL);
    return all == null ? 0 : Long.parseLong(all.data().utf8());
  }

  /** Returns the record of the service at a path, which is empty if there is none. */
  public static ServiceRecord of(State state, Path service) {
    Node node = findNode(state, service);
    return node == null ? EMPTY : JSON.read(node.data());
  }

  public static Condition conditionOf(State state, Path service) {
    return Condition.of(findNode(state, service));
  }

  /** Returns the conditions of a namespace's services by name, without those that are well. */
  public static SortedMap<String, Condition> conditions(State state, String namespace) {
    SortedMap<String, Condition> found = new TreeMap<>();
    state
        .tree()
        .children(ALL.child(namespace))
        .forEach((name, node) -> {
          if (!node.attributes().isEmpty() && isCurrent(state, namespace, node)) {
            found.put(name, Condition.of(node));
          }
        });
    return found;
  }

  /**
   * Returns the changes that store this, and that wake the lists of services if they may differ.
   */
  List<Change> store(Path service, Condition condition, Condition was) {
    Path path = pathOf(service);
    Change folder = new Change.Ensure(path.parent(), NodeLifetime.container());
    Change put = new Change.Put(path, JSON.toBytes(this), TreePMap.from(condition.attributes()));
    return condition.equals(was) && !condition.hasMissing
        ? List.of(folder, put)
        : List.of(folder, put, new Change.SetData(service.parent(), Bytes.EMPTY));
  }
}
