package dev.muster.supervision.run;

import dev.muster.config.ParseExecutor;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.delivery.Deliveries;
import dev.muster.outbox.EventType;
import dev.muster.outbox.ItemNames;
import dev.muster.outbox.Notification;
import dev.muster.outbox.Outbox;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.namespace.Segments;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.supervision.run.Rejections.Rejection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * A leader task that reports when processes reject a published item, and when none does any more.
 *
 * <p>A reported rejection has a marker at {@code /muster/rejections/{namespace}/{item}}, written
 * with the event, so that a new leader neither repeats nor misses one.
 */
public final class RejectionMonitor implements LeaderTask {
  private static final Path MARKERS = Path.of("/muster/rejections");
  private static final long INTERVAL_MILLIS = 1_000;
  private static final int EVENTS_PER_SCAN_MAX = 50;

  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder decoder;
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextScanMillis;

  /** Completes with the revision up to which nothing is left to report, or -1. */
  private CompletableFuture<Long> scan = CompletableFuture.completedFuture(-1L);

  public RejectionMonitor(ReplicatedStore store, RegisteredInstance.Decoder decoder) {
    this.store = store;
    this.decoder = decoder;
  }

  /** Returns the number of published items whose rejection has been reported and stands. */
  public static long count(State state) {
    return state.tree().children(MARKERS).values().stream()
        .mapToLong(namespace -> namespace.children().size())
        .sum();
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    nextScanMillis = 0;
  }

  @Override
  public void end() {}

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    if (!scan.isDone() || termMillis < nextScanMillis) {
      return;
    }
    long revision =
        Stream.of(Deliveries.ALL, NamespaceNodes.CONFIG, NamespaceNodes.PROCESSES, MARKERS)
            .map(state.tree()::find)
            .mapToLong(node -> node == null ? 0 : node.stat().subtreeRevision())
            .sum();
    if (revision != scan.join()) {
      nextScanMillis = termMillis + INTERVAL_MILLIS;
      scan = report(state).handle((isDone, failure) -> failure == null && isDone ? revision : -1);
    }
  }

  /** Submits the events that are due. Completes with false if the store refuses them. */
  public CompletableFuture<Boolean> report(State state) {
    // The second guard stops a repeat if the last write timed out but is still committed.
    List<Guard> guards =
        List.of(
            leaderTerm.fence(),
            state.tree().find(MARKERS) == null
                ? new Guard.Absent(MARKERS)
                : new Guard.Unchanged(MARKERS, state.revision()));
    return ParseExecutor.run(true, () -> changes(state))
        .thenCompose(changes ->
            changes.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : store
                    .submit(new Command.Transact(guards, changes))
                    .thenApply(reply -> reply instanceof Reply.Done));
  }

  private List<Change> changes(State state) {
    List<List<Change>> events = new ArrayList<>();
    Set<Path> standing = new HashSet<>();
    for (Rejection rejection : Rejections.find(store, state, decoder)) {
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
