package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_AFTER_MILLIS;

import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ClusterClock;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.watch.EventLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A leader task that writes the services' histories, and decides when a service is degraded or
 * lost. It follows the tree's events and writes a batch a second, so a registration waits for
 * nothing. Each batch stores how far the task has read, and a new leader goes on from there.
 */
public final class HistoryRecorder implements LeaderTask {
  static final long BATCH_INTERVAL_MILLIS = 1_000;
  static final long SWEEP_INTERVAL_MILLIS = 60_000;

  private static final long NEW_CLUSTER_MILLIS = 60_000;
  private static final int BATCH_SERVICES_MAX = 500;
  private static final int BATCH_BYTES_MAX = 256 << 10;

  private final ReplicatedStore store;
  private final ClusterClock clock;
  private final LongPredicate hasExpired;

  /** The services to write, the longest waiting first. */
  private final Map<Path, ServiceUpdate> pending = new LinkedHashMap<>();

  /** The term's time since which too few instances serve, until the service's record says so. */
  private final Map<Path, Long> tooFewSince = new HashMap<>();

  private LeaderTerm term = new LeaderTerm(0);

  /** The state whose events have been read, or null at the start of a term. */
  private @Nullable State read;

  private @Nullable Batch inFlight;
  private long nextBatchMillis;
  private long nextSweepMillis;

  /** The revision of the latest batch that this task knows to be stored. */
  private long storedRevision;

  /**
   * A write and the services in it. Its revision is 0 if it is rejected or its outcome is unknown.
   */
  private record Batch(CompletableFuture<Long> revision, List<Path> services) {}

  /**
   * Creates the task.
   *
   * @param hasExpired tests whether this leader has ended a session for its silence
   */
  public HistoryRecorder(ReplicatedStore store, ClusterClock clock, LongPredicate hasExpired) {
    this.store = store;
    this.clock = clock;
    this.hasExpired = hasExpired;
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    end();
    term = leaderTerm;
  }

  @Override
  public void end() {
    pending.clear();
    tooFewSince.clear();
    read = null;
    inFlight = null;
    nextBatchMillis = 0;
    nextSweepMillis = 0;
  }

  @Override
  public void tick(long termMillis) {
    if (inFlight != null) {
      if (!inFlight.revision.isDone()) {
        return;
      }
      if (inFlight.revision.join() > 0) {
        storedRevision = inFlight.revision.join();
        inFlight.services.forEach(pending::remove);
      }
      inFlight = null;
    }
    if (termMillis < nextBatchMillis) {
      return;
    }
    State state = store.local();
    Node root = state.tree().find(ServiceRecord.ALL);
    if (root == null) {
      submit(
          List.of(new Guard.Absent(ServiceRecord.ALL)),
          List.of(
              completeUpTo(firstRevision(state)),
              new Change.Put(Actor.PATH, Bytes.EMPTY, TreePMap.empty())),
          List.of());
      return;
    }
    nextBatchMillis = termMillis + BATCH_INTERVAL_MILLIS;
    if (root.stat().modifiedRevision() != storedRevision) {
      // A batch has been stored without a reply, so go on from the records, as a new leader does.
      storedRevision = root.stat().modifiedRevision();
      pending.clear();
      read = null;
    }
    readEvents(state, root);
    var space = new HistorySpace(state, root, store.capacityBytes());
    List<Change> changes = new ArrayList<>();
    if (termMillis >= nextSweepMillis || space.isExceeded()) {
      changes.addAll(space.sweep(clock, this::update));
      nextSweepMillis = changes.isEmpty() ? termMillis + SWEEP_INTERVAL_MILLIS : 0;
    }
    tooFewSince.forEach((service, since) -> {
      if (termMillis - since >= DEGRADED_AFTER_MILLIS) {
        update(service);
      }
    });
    write(state, space, changes, termMillis);
  }

  /**
   * Returns the revision after which the history begins. Clients register before this task's first
   * tick, so that is a new cluster's first claim of the leader tasks. In older data it is this
   * term's claim, because the times of earlier removals are unknown.
   */
  private long firstRevision(State state) {
    Node claims = state.tree().find(LeaderTerm.PATH);
    return claims != null && clock.ageMillis(claims.stat().createdMillis()) < NEW_CLUSTER_MILLIS
        ? claims.stat().createdRevision()
        : term.claimedRevision();
  }

  private void readEvents(State state, Node root) {
    long from = read != null ? read.revision() : Long.parseLong(root.data().utf8());
    if (read == null) {
      // The earlier leader's timers are gone.
      InstanceKey.allServices(state)
          .forEach((path, service) -> {
            if (TrafficCounts.of(service).serving() < InstanceKey.count(service)
                && !path.name().equals(AgentOptions.NODES_SERVICE)) {
              update(path);
            }
          });
    }
    var events =
        new CatalogEvents(
            read,
            state,
            clock.millis(),
            term.claimedRevision(),
            hasExpired,
            new Collector(read == null ? state : null));
    for (long at = Math.max(from, state.revision() - EventLog.EVENTS_MAX) + 1;
        at <= state.revision();
        at++) {
      List<Event> ofRevision = store.events(at);
      events.read(at, ofRevision);
      // Only an operator's dismissal writes a record without the revision that is complete.
      if (ofRevision.stream().noneMatch(event -> event.path().equals(ServiceRecord.ALL))) {
        ofRevision.stream()
            .map(event -> ServiceRecord.serviceOf(event.path()))
            .filter(Objects::nonNull)
            .forEach(this::update);
      }
    }
    read = state;
  }

  /** Adds events to the pending updates. */
  private final class Collector implements CatalogEvents.Listener {
    /** The state in which a new leader began, whose records may have some of the events already. */
    private final @Nullable State inherited;

    private final Map<Path, Long> storedUpTo = new HashMap<>();

    Collector(@Nullable State inherited) {
      this.inherited = inherited;
    }

    @Override
    public @Nullable ServiceUpdate onChanged(Path service, long revision) {
      State state = inherited;
      if (state != null
          && revision
              <= storedUpTo.computeIfAbsent(
                  service, path -> ServiceRecord.of(state, path).revision())) {
        return null;
      }
      ServiceUpdate update = update(service);
      update.onChanged(revision);
      return update;
    }
  }

  private ServiceUpdate update(Path service) {
    return pending.computeIfAbsent(service, ServiceUpdate::new);
  }

  private void write(State state, HistorySpace space, List<Change> changes, long termMillis) {
    List<Path> planned = new ArrayList<>();
    long bytes = 0;
    long completeRevision = state.revision();
    boolean hasReadChanges = false;
    for (var each : pending.entrySet()) {
      Path service = each.getKey();
      long first = each.getValue().firstRevision;
      hasReadChanges |= first > 0;
      if (planned.size() == BATCH_SERVICES_MAX || bytes > BATCH_BYTES_MAX) {
        completeRevision = first > 0 ? Math.min(completeRevision, first - 1) : completeRevision;
        continue;
      }
      planned.add(service);
      if (!NamespaceNodes.exists(state, service.segment(1))) {
        tooFewSince.remove(service);
        continue;
      }
      boolean hasLasted =
          termMillis - tooFewSince.getOrDefault(service, termMillis) >= DEGRADED_AFTER_MILLIS;
      var plan = each.getValue().plan(state, clock, hasLasted, space.shareBytes());
      if (plan.isWaiting()) {
        tooFewSince.putIfAbsent(service, termMillis);
      } else {
        tooFewSince.remove(service);
      }
      changes.addAll(plan.changes());
      bytes +=
          plan.changes().stream()
              .map(Change::data)
              .mapToInt(data -> data == null ? 0 : data.length())
              .sum();
    }
    if (changes.isEmpty() && !hasReadChanges) {
      planned.forEach(pending::remove);
      return;
    }
    changes.add(completeUpTo(completeRevision));
    submit(List.of(new Guard.Unchanged(ServiceRecord.ALL, state.revision())), changes, planned);
  }

  private static Change completeUpTo(long revision) {
    return new Change.Put(ServiceRecord.ALL, Bytes.utf8(Long.toString(revision)), TreePMap.empty());
  }

  private void submit(List<Guard> guards, List<Change> changes, List<Path> services) {
    List<Guard> fenced = new ArrayList<>(guards);
    fenced.add(term.fence());
    var reply = store.submit(new Command.Transact(fenced, changes));
    inFlight =
        new Batch(
            reply.handle(
                (done, failure) -> done instanceof Reply.Done stored ? stored.revision() : 0L),
            services);
  }
}
