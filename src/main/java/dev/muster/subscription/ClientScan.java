package dev.muster.subscription;

import dev.muster.store.core.Path;
import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.LastSeen;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import dev.muster.subscription.ReaderTable.Read;
import dev.muster.subscription.ReaderTable.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Groups this node's subscribers, listeners and readers by client. */
final class ClientScan {
  /** A service subscriber that has been disconnected for this long is not listed. */
  private static final long IDLE_MILLIS_MAX = 5_000;

  private final RevisionView view;
  private final WatchScope scope;
  private final Map<ClientIdentity, Group> groups = new HashMap<>();

  /** The current revisions of each shared item list, so that they are looked up only once. */
  private final IdentityHashMap<Object, long[]> revisions = new IdentityHashMap<>();

  private ClientScan(RevisionView view, WatchScope scope) {
    this.scope = scope;
    this.view = view;
  }

  /** Lists the matching clients, most out of date first. */
  static SubscriptionListing<ClientSummary> clients(
      SubscriptionRegistry registry, RevisionView view, ClientFilter filter) {
    ClientScan scan = new ClientScan(view, filter.scope());
    registry.listeners.entries.forEach(scan::addListener);
    registry.forEachSubscriber(scan::addSubscriber);
    registry.readers.clients.forEach(scan::addReader);
    registry.connections.get().forEach(scan::addConnection);
    List<Group> matches =
        scan.groups.values().stream()
            .filter(group -> filter.matches(group.summary(List.of())))
            .toList();
    List<ClientSummary> clients =
        matches.stream()
            .sorted(
                Comparator.comparing(group -> group.summary(List.of()), ClientSummary.OLDEST_FIRST))
            .limit(filter.limit())
            .map(group -> group.summary(scan.sample(group)))
            .toList();
    return SubscriptionListing.ofNode(clients, matches.size(), 0, registry.untrackedClients());
  }

  private void addListener(ListenerEntry entry) {
    Group group = addRequest(entry.status(0, view), scope.count(entry.targets));
    group.listeners.add(entry);
    long[] current = entry.isWaitingBatch() ? new long[0] : currentRevisions(entry.targets);
    for (int i = 0; i < current.length; i++) {
      if (entry.isBehind(i, current[i], view) && scope.includes(entry.targets, i)) {
        group.addBehind(entry.heldRevision(i));
      }
    }
  }

  private void addSubscriber(Path service, SubscriberStatus status) {
    if ((status.connected() || status.idleMillis() < IDLE_MILLIS_MAX)
        && scope.includes(TargetType.SERVICE, service.toString())) {
      Group group = addRequest(status, 1);
      long current = view.serviceRevision(service);
      long held = Math.max(0, status.heldRevision());
      if (held < current) {
        group.addBehind(held);
      }
      group.watches.add(
          new Watch(TargetType.SERVICE, service.toString(), held, current, held < current));
    }
  }

  /** Adds a client's reads, except those that its subscriptions or its reads of a prefix cover. */
  private void addReader(ClientIdentity identity, Map<Target, Read> reads) {
    Group known = groups.get(identity.key());
    List<WatchTargets> covered = new ArrayList<>();
    Set<String> services = new HashSet<>();
    if (known != null) {
      known.listeners.forEach(entry -> covered.add(entry.targets));
      known.watches.forEach(watch -> services.add(watch.path()));
    }
    reads.keySet().stream()
        .filter(target ->
            target.type() == TargetType.PREFIX && scope.includes(target.type(), target.path()))
        .forEach(target -> covered.add(WatchTargets.prefix(target.path(), 0)));
    reads.forEach((target, read) -> {
      boolean isCovered =
          target.type() == TargetType.ITEM
              ? covered.stream().anyMatch(targets -> targets.indexOf(target.path()) >= 0)
              : services.contains(target.path());
      if (!isCovered && scope.includes(target.type(), target.path())) {
        addRead(target, read.status(identity, view), read.hasMoved);
      }
    });
  }

  private void addRead(Target target, SubscriberStatus status, boolean hasMoved) {
    Group group = groups.computeIfAbsent(status.identity().key(), key -> new Group(status));
    group.watching++;
    group.connected |= status.connected();
    group.latest = group.latest.newer(status);
    long current = view.revision(target.type(), target.path());
    long held = Math.max(0, status.sent());
    // A waiting request would have returned if its target had changed.
    boolean isBehind =
        !status.connected()
            && !hasMoved
            && held < current
            && !(target.type() == TargetType.ITEM && view.isCanary(target.path(), held));
    if (isBehind) {
      group.addBehind(held);
    }
    group.watches.add(new Watch(target.type(), target.path(), held, current, isBehind));
  }

  private void addConnection(ClientIdentity identity) {
    long none = SubscriberStatus.NONE;
    addRequest(
        new SubscriberStatus(identity, WatchKind.STREAM, "", none, none, true, 0, view.node()), 0);
  }

  private Group addRequest(SubscriberStatus status, int targets) {
    Group group = groups.computeIfAbsent(status.identity().key(), key -> new Group(status));
    group.watching += targets;
    group.connected |= status.connected();
    group.latest = status.idleMillis() < group.latest.idleMillis() ? status : group.latest;
    return group;
  }

  private long[] currentRevisions(WatchTargets targets) {
    long[] current = revisions.get(targets.sharedPaths());
    if (current == null) {
      current = new long[targets.size()];
      Arrays.setAll(current, i -> view.configRevision(targets.path(i), targets.isPrefix()));
      if (targets.isBatch()) {
        revisions.put(targets.sharedPaths(), current);
      }
    }
    return current;
  }

  /** Samples the first targets of each request, and the first that are out of date. */
  private List<Watch> sample(Group group) {
    int max = SubscriberLimits.CLIENT_SAMPLE_MAX;
    List<Watch> watches = new ArrayList<>(group.watches);
    for (ListenerEntry entry : group.listeners) {
      WatchTargets targets = entry.targets;
      TargetType type = targets.isPrefix() ? TargetType.PREFIX : TargetType.ITEM;
      long[] all = entry.isWaitingBatch() ? null : currentRevisions(targets);
      for (int i = 0, seen = 0, behind = 0;
          i < targets.size() && (all == null ? seen : behind) < max;
          i++) {
        if (!scope.includes(targets, i)) {
          continue;
        }
        long current = all == null ? view.configRevision(targets.path(i), false) : all[i];
        boolean isBehind = entry.isBehind(i, current, view);
        behind += isBehind ? 1 : 0;
        if (seen++ < max || isBehind) {
          long held = Math.max(0, entry.heldRevision(i));
          watches.add(new Watch(type, targets.path(i), held, current, isBehind));
        }
      }
    }
    return ClientSummary.sampleOf(watches.stream());
  }

  /** The requests of one client. */
  private static final class Group {
    final List<ListenerEntry> listeners = new ArrayList<>(1);

    /** The services that the client subscribes to, and its reads. */
    final List<Watch> watches = new ArrayList<>(0);

    SubscriberStatus latest;
    boolean connected;
    int watching;
    int behind;
    long oldestRevision = Long.MAX_VALUE;

    Group(SubscriberStatus first) {
      latest = first;
    }

    void addBehind(long heldRevision) {
      behind++;
      oldestRevision = Math.min(oldestRevision, heldRevision);
    }

    ClientSummary summary(List<Watch> sample) {
      var lastSeen =
          new LastSeen(latest.identity(), latest.kind(), latest.node(), latest.idleMillis());
      return new ClientSummary(lastSeen, connected, watching, behind, oldestRevision, sample);
    }
  }
}
