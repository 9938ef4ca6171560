package dev.muster.subscription;

import dev.muster.subscription.ClientSummary.ClientFilter;
import dev.muster.subscription.ClientSummary.LastSeen;
import dev.muster.subscription.ClientSummary.TargetType;
import dev.muster.subscription.ClientSummary.Watch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Summarizes the watches of each of this node's clients. */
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

  /**
   * Lists the matching clients, most out of date first.
   *
   * @param connections the clients that are listed for an open connection, even without a watch
   */
  static SubscriptionListing<ClientSummary> clients(
      ClientTable table, List<ClientIdentity> connections, RevisionView view, ClientFilter filter) {
    ClientScan scan = new ClientScan(view, filter.scope());
    // A read is added after the watches that can cover it.
    table.states(Role.LISTED, any -> true).stream()
        .sorted(
            Comparator.comparing(WatchState::role)
                .thenComparing(watch -> watch.type() != TargetType.PREFIX))
        .forEach(scan::add);
    connections.forEach(scan::addConnection);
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
    return SubscriptionListing.ofNode(clients, matches.size(), 0, table.untracked(Role.LISTED));
  }

  private void add(WatchState watch) {
    int visible = scope.isAll() ? watch.targets().size() : (int) visible(watch).count();
    boolean isGone =
        watch.role() == Role.SUBSCRIBER
            && !watch.connected()
            && watch.idleMillis() >= IDLE_MILLIS_MAX;
    if (visible == 0 || isGone) {
      return;
    }
    SubscriberStatus status = watch.status(0, view.node());
    Group group = groups.computeIfAbsent(watch.identity().key(), key -> new Group(status));
    if (watch.role() == Role.READER && group.covers(watch)) {
      return;
    }
    group.watches.add(watch);
    group.watching += visible;
    // A plain read says less about a client than its open poll or stream.
    if (watch.role() != Role.READER || status.connected() || !group.connected) {
      group.addRequest(status);
    }
    behind(watch).forEach(i -> group.addBehind(watch.heldRevision(i)));
  }

  private void addConnection(ClientIdentity identity) {
    long none = SubscriberStatus.NONE;
    var open =
        new SubscriberStatus(identity, WatchKind.STREAM, "", none, none, true, 0, view.node());
    groups.computeIfAbsent(identity.key(), key -> new Group(open)).addRequest(open);
  }

  /** Returns the indexes of the targets that the caller may see. */
  private IntStream visible(WatchState watch) {
    WatchTargets targets = watch.targets();
    return IntStream.range(0, targets.size())
        .filter(i -> scope.includes(watch.type(), targets.path(i)));
  }

  /** Returns the indexes of the visible targets that are out of date. */
  private IntStream behind(WatchState watch) {
    if (watch.isCurrent()) {
      return IntStream.empty();
    }
    WatchTargets targets = watch.targets();
    long[] current =
        revisions.computeIfAbsent(
            targets.sharedPaths(),
            paths -> {
              long[] all = new long[targets.size()];
              Arrays.setAll(all, i -> view.revision(watch.type(), targets.path(i)));
              return all;
            });
    return visible(watch).filter(i -> watch.isBehind(i, current[i], view));
  }

  /** Samples the listeners last, because one of them can fill the sample. */
  private List<Watch> sample(Group group) {
    return ClientSummary.sampleOf(
        group.watches.stream()
            .sorted(Comparator.comparing(watch -> watch.role() == Role.LISTENER))
            .flatMap(this::sample));
  }

  /** Returns the first targets of a watch, and the first that are out of date. */
  private Stream<Watch> sample(WatchState watch) {
    int max = SubscriberLimits.CLIENT_SAMPLE_MAX;
    return IntStream.concat(visible(watch).limit(max), behind(watch).limit(max))
        .distinct()
        .mapToObj(i -> {
          String path = watch.targets().path(i);
          long current = view.revision(watch.type(), path);
          boolean isBehind = watch.isBehind(i, current, view);
          return new Watch(watch.type(), path, watch.heldRevision(i), current, isBehind);
        });
  }

  /** The watches of one client. */
  private static final class Group {
    final List<WatchState> watches = new ArrayList<>(2);
    SubscriberStatus latest;
    boolean connected;
    int watching;
    int behind;
    long oldestRevision = Long.MAX_VALUE;

    Group(SubscriberStatus first) {
      latest = first;
    }

    /** Checks whether a listener, a subscriber or a read of a prefix includes a read's target. */
    boolean covers(WatchState read) {
      String path = read.key().path();
      return read.type() != TargetType.PREFIX
          && watches.stream()
              .takeWhile(other -> other.role() != Role.READER || other.type() == TargetType.PREFIX)
              .anyMatch(other -> other.targets().indexOf(path) >= 0);
    }

    void addRequest(SubscriberStatus status) {
      connected |= status.connected();
      latest = status.idleMillis() < latest.idleMillis() ? status : latest;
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
