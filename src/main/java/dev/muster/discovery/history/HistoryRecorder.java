package dev.muster.discovery.history;

import static dev.muster.discovery.history.HistoryLimits.DEGRADED_AFTER_MILLIS;

import dev.muster.discovery.catalog.TrafficCounts;
import dev.muster.discovery.instance.Actor;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Event;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.leader.Leadership;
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
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Writes the services' histories, and decides when a service is degraded or lost. It follows the
 * tree's events and writes a batch a second, so a registration waits for nothing. Each batch stores
 * how far the job has read, and a new leader goes on from there.
 */
public final class HistoryRecorder extends Job {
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

  /** The state whose events have been read, or null at the start of a term. */
  private @Nullable State read;

  private long nextBatchMillis;
  private long nextSweepMillis;

  /** The revision of the latest batch that this job knows to be stored. */
  private long storedRevision;

  /**
   * Creates the job.
   *
   * @param hasExpired tests whether this leader has ended a session for its silence
   */
  public HistoryRecorder(Leadership leader, ClusterClock clock, LongPredicate hasExpired) {
    super(leader, "the recording of the services' histories");
    this.store = leader.store();
    this.clock = clock;
    this.hasExpired = hasExpired;
  }

  @Override
  protected boolean isDue(State state) {
    if (leader.termMillis() < nextBatchMillis) {
      return false;
    }
    if (state.tree().find(ServiceRecord.ALL) == null) {
      return true;
    }
    nextBatchMillis = leader.termMillis() + BATCH_INTERVAL_MILLIS;
    return read == null
        || read.revision() != state.revision()
        || !pending.isEmpty()
        || !tooFewSince.isEmpty()
        || leader.termMillis() >= nextSweepMillis;
  }

  @Override
  protected void run(State state) {
    long termMillis = leader.termMillis();
    Node root = state.tree().find(ServiceRecord.ALL);
    if (root == null) {
      commit(
          new Guard.Absent(ServiceRecord.ALL),
          List.of(
              completeUpTo(firstRevision(state)),
              new Change.Put(Actor.PATH, Bytes.EMPTY, TreePMap.empty())));
      return;
    }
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
   * Returns the revision after which the history begins. Clients register before this job's first
   * tick, so that is a new cluster's first claim of the leader tasks. In older data it is this
   * term's claim, because the times of earlier removals are unknown.
   */
  private long firstRevision(State state) {
    Node claims = state.tree().find(LeaderTerm.PATH);
    return claims != null && clock.ageMillis(claims.stat().createdMillis()) < NEW_CLUSTER_MILLIS
        ? claims.stat().createdRevision()
        : leader.term().claimedRevision();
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
            leader.term().claimedRevision(),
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
    if (commit(new Guard.Unchanged(ServiceRecord.ALL, state.revision()), changes)) {
      planned.forEach(pending::remove);
    }
  }

  private static Change completeUpTo(long revision) {
    return new Change.Put(ServiceRecord.ALL, Bytes.utf8(Long.toString(revision)), TreePMap.empty());
  }

  private boolean commit(Guard guard, List<Change> changes) {
    if (leader.submit(List.of(guard), changes).join() instanceof Reply.Done stored) {
      storedRevision = stored.revision();
      return true;
    }
    return false;
  }
}
