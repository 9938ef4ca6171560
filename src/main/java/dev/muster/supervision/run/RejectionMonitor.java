package dev.muster.supervision.run;

import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.outbox.EventType;
import dev.muster.outbox.ItemNames;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.supervision.run.Rejections.Rejection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Reports when processes reject a published item, and when none does any more.
 *
 * <p>A reported rejection has a marker at {@code /muster/rejections/{namespace}/{item}}, written
 * with the event, so that a new leader neither repeats nor misses one.
 */
public final class RejectionMonitor extends Job {
  private static final Path MARKERS = Path.of("/muster/rejections");
  private static final long INTERVAL_MILLIS = 1_000;
  private static final int EVENTS_PER_SCAN_MAX = 50;

  private final RegisteredInstance.Decoder decoder;

  /** The {@link #inputRevision} at which nothing was left to report. */
  private long reportedRevision = -1;

  public RejectionMonitor(Leadership leader, RegisteredInstance.Decoder decoder) {
    super(leader, "the reporting of rejected items");
    this.decoder = decoder;
  }

  /** Returns the number of published items whose rejection has been reported and stands. */
  public static long count(State state) {
    return state.tree().children(MARKERS).values().stream()
        .mapToLong(namespace -> namespace.children().size())
        .sum();
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= INTERVAL_MILLIS && inputRevision(state) != reportedRevision;
  }

  /** Returns a number that changes with anything that can start or end a rejection. */
  private static long inputRevision(State state) {
    return Stream.of(Deliveries.ALL, NamespaceNodes.CONFIG, NamespaceNodes.PROCESSES, MARKERS)
        .map(state.tree()::find)
        .mapToLong(node -> node == null ? 0 : node.stat().subtreeRevision())
        .sum();
  }

  @Override
  protected void run(State state) {
    // The guard stops a repeat if the last write timed out but is still committed.
    Guard unchanged =
        state.tree().find(MARKERS) == null
            ? new Guard.Absent(MARKERS)
            : new Guard.Unchanged(MARKERS, state.revision());
    List<Change> changes = changes(state);
    if (changes.isEmpty() || leader.commit(List.of(unchanged), changes)) {
      reportedRevision = inputRevision(state);
    }
  }

  private List<Change> changes(State state) {
    List<List<Change>> events = new ArrayList<>();
    Set<Path> standing = new HashSet<>();
    for (Rejection rejection : Rejections.find(leader.store(), state, decoder)) {
      Path path = MARKERS.child(rejection.namespace()).child(Segments.encode(rejection.item()));
      Bytes revision = Bytes.utf8(Long.toString(rejection.revision()));
      Node marker = state.tree().find(path);
      standing.add(path);
      if (marker == null || !marker.data().equals(revision)) {
        List<Change> changes = new ArrayList<>(Outbox.emit(state, rejected(rejection)));
        changes.add(new Change.Ensure(path.parent(), NodeLifetime.container()));
        changes.add(new Change.Put(path, revision, TreePMap.empty()));
        events.add(changes);
      }
    }
    for (String namespace : state.tree().children(MARKERS).keySet()) {
      for (String segment : state.tree().children(MARKERS.child(namespace)).keySet()) {
        Path path = MARKERS.child(namespace).trustedChild(segment);
        if (!standing.contains(path)) {
          List<Change> changes =
              new ArrayList<>(Outbox.emit(state, recovered(namespace, Segments.decode(segment))));
          changes.add(new Change.Delete(path));
          events.add(changes);
        }
      }
    }
    return events.stream().limit(EVENTS_PER_SCAN_MAX).flatMap(List::stream).toList();
  }

  /** Leaves out the clients' reasons, which may quote the content. */
  private static Notification rejected(Rejection rejection) {
    ItemNames applications = new ItemNames(List.copyOf(rejection.applications()));
    return new Notification(
        EventType.CONFIG_REJECTED,
        rejection.namespace(),
        "%d process(es)%s rejected the published %s"
            .formatted(
                rejection.failures().size(),
                applications.all().isEmpty()
                    ? ""
                    : " of " + Outbox.truncate(String.join(", ", applications.listed())),
                rejection.item()),
        Map.of(
            "item", rejection.item(),
            "itemRevision", rejection.revision(),
            "applications", applications.listed(),
            "processCount", rejection.failures().size()));
  }

  private static Notification recovered(String namespace, String item) {
    return new Notification(
        EventType.CONFIG_RECOVERED,
        namespace,
        "No process rejects " + item + " any more",
        Map.of("item", item));
  }
}
