package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MemberHealth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the reachable members: those heard from within {@link #TIMEOUT_NANOS}. Confined to the
 * Raft thread.
 *
 * <p>JGroups views are only a hint, because members disagree on them for many seconds after a pause
 * or partition. A view change adds and removes members sooner than a timeout would, but any member
 * that sends a message is reachable, even outside the view.
 *
 * <p>A restarted member has a new address. Messages from its previous address are ignored.
 */
@NullMarked
final class LiveMembers {
  /** Long enough for several pings to be lost. */
  static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

  static final long PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A member silent for longer is pinged rarely, because connecting to a dead host is slow. */
  private static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long DEAD_PING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A new address replaces a member's old one only after the old one is silent for this long. */
  private static final long REPLACE_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int REPLACED_MAX = 64;

  private final GuardedRaft raft;

  /** Sorted by name, so that all members agree on the order. */
  private final Map<String, MemberProcess> processes = new TreeMap<>();

  /** The addresses of processes that have been replaced. */
  private final Set<Address> replaced =
      Collections.newSetFromMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Address, Boolean> eldest) {
              return size() > REPLACED_MAX;
            }
          });

  private Set<Address> view = Set.of();
  private List<Address> live = List.of();
  private Map<String, Address> reachable = Map.of();
  private boolean joined;
  private boolean leaving;
  private long nextPingNanos;

  private static final class MemberProcess {
    final Address address;
    long lastMessageNanos;
    long pingedNanos;

    /** When the process last showed that it receives this member's messages. */
    long respondedNanos;

    /** The highest term in its messages. */
    long term;

    boolean left;
    boolean warned;
    boolean abstaining;

    long generation;

    MemberProcess(Address address, long now) {
      this.address = address;
      this.lastMessageNanos = now;
      this.respondedNanos = now;
      this.pingedNanos = now - DEAD_PING_INTERVAL_NANOS;
    }

    boolean isActiveWithin(long nanos, long now) {
      return !left && now - lastMessageNanos <= nanos;
    }
  }

  LiveMembers(GuardedRaft raft) {
    this.raft = raft;
  }

  /** Returns the reachable members in name order, including this one once it has joined. */
  List<Address> live() {
    return live;
  }

  /** Returns the reachable members whose names match. */
  List<Address> live(Predicate<String> filter) {
    return reachable.entrySet().stream()
        .filter(member -> filter.test(member.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  List<Address> liveVoters() {
    return live(raft.configurations.latest()::isVoter);
  }

  /** Returns whether messages pass in both directions between this member and a majority. */
  boolean hasRespondingQuorum() {
    return raft.configurations
        .latest()
        .isQuorum(reachable.keySet().stream().filter(this::responds).toList());
  }

  private boolean responds(String member) {
    MemberProcess process = processes.get(member);
    return process == null
        ? member.equals(raft.raftId())
        : !raft.hasPassed(process.respondedNanos + TIMEOUT_NANOS);
  }

  /** Returns whether a process has sent a message in this term or a later one. */
  boolean hasReached(Address address, long term) {
    return processesAt(address).anyMatch(process -> process.term >= term);
  }

  void onSlowMessage(Address from) {
    processesAt(from)
        .forEach(process -> process.lastMessageNanos = process.respondedNanos = raft.nanoTime());
  }

  private Stream<MemberProcess> processesAt(Address address) {
    return processes.values().stream().filter(process -> process.address.equals(address));
  }

  void onPing(String member, boolean abstaining, Announcement announcement) {
    MemberProcess process = processes.get(member);
    if (process != null) {
      process.abstaining = abstaining;
      process.generation = announcement.generationOf(member);
    }
  }

  /** Returns the generation in the last ping of the member's current process, or 0. */
  long generationOf(String member) {
    MemberProcess process = processes.get(member);
    return process == null ? 0 : process.generation;
  }

  /** Combines the up-to-date members with the state reported in their pings. */
  MemberHealth health(Set<String> upToDate) {
    Set<String> healthy = new TreeSet<>(upToDate);

    processes.forEach((member, process) -> {
      if (process.abstaining) {
        healthy.remove(member);
      }
    });
    return new MemberHealth(raft.raftId(), reachable.keySet(), healthy);
  }

  Map<String, Address> reachable() {
    return reachable;
  }

  /** Returns the member name in an address, or null for a non-member. */
  @Nullable String memberName(Address address) {
    String member = Utils.extractRaftId(address);
    return member != null && raft.configurations.isMember(member) ? member : null;
  }

  /**
   * Records a message. Returns false if it must be ignored, because it is from a replaced process
   * or from a second process with the member's name.
   *
   * @param header null if the process has only appeared in a view
   */
  boolean onMessage(Address from, String member, @Nullable RaftHeader header) {
    long now = raft.nanoTime();
    MemberProcess process = processes.get(member);
    if (process == null || !process.address.equals(from)) {
      if (!tryReplace(from, member, process, now)) {
        return false;
      }
      process = new MemberProcess(from, now);
      processes.put(member, process);
    }
    process.lastMessageNanos = now;
    process.left = false;
    process.term = Math.max(process.term, header == null ? 0 : header.currTerm());
    if (!(header instanceof RaftSignal signal && signal.isOneWayPing())) {
      process.respondedNanos = now;
    }
    if (!live.contains(from)) {
      if (joined) {
        raft.ping(from);
      }
      refresh(now);
    }
    return true;
  }

  private boolean tryReplace(
      Address from, String member, @Nullable MemberProcess current, long now) {
    if (replaced.contains(from) || member.equals(raft.raftId())) {
      return false;
    }
    if (current != null && current.isActiveWithin(REPLACE_AFTER_NANOS, now)) {
      if (!current.warned) {
        current.warned = true;
        raft.getLog()
            .error(
                "%s: two processes use the member name %s, or one restarted within %d ms;"
                    + " ignoring the second until the first stops responding",
                raft.raftId(), member, TimeUnit.NANOSECONDS.toMillis(REPLACE_AFTER_NANOS));
      }
      return false;
    }
    if (current != null) {
      replaced.add(current.address);
    }
    return true;
  }

  void onLeaving(Address from) {
    markLeft(from);
    refresh(raft.nanoTime());
  }

  private void markLeft(Address address) {
    processesAt(address).forEach(process -> process.left = true);
  }

  void onViewChange(View next) {
    Set<Address> before = view;
    view = new HashSet<>(next.getMembers());
    joined |= !leaving && view.contains(raft.getAddress());
    before.stream().filter(address -> !view.contains(address)).forEach(this::markLeft);
    long now = raft.nanoTime();
    for (Address address : next) {
      String member = memberName(address);
      if (member != null && !before.contains(address) && !address.equals(raft.getAddress())) {
        if (raft.admits(address)) {
          onMessage(address, member, null);
        } else if (joined) {
          raft.ping(address);
        }
      }
    }
    refresh(now);
  }

  /** Announces this member's shutdown. It then stops sending pings and running for election. */
  void leave() {
    for (Address member : live) {
      if (!member.equals(raft.getAddress())) {
        raft.send(member, null, new RaftSignal(RaftSignal.SignalType.LEAVING, raft.currentTerm()));
      }
    }
    clear();
    leaving = true;
  }

  /** Resets the state after the channel closes. A reconnect gets a new address. */
  void disconnected() {
    clear();
    leaving = false;
  }

  private void clear() {
    joined = false;
    view = Set.of();
    processes.clear();
    live = List.of();
    reachable = Map.of();
  }

  void tick(long now) {
    refresh(now);
    pingIfDue(now);
  }

  void pingIfDue(long now) {
    if (joined && now - nextPingNanos >= 0) {
      nextPingNanos = now + PING_INTERVAL_NANOS;
      ping(now);
    }
  }

  private void ping(long now) {
    for (MemberProcess process : processes.values()) {
      boolean dead = !process.isActiveWithin(DEAD_NANOS, now);
      if (!dead || now - process.pingedNanos >= DEAD_PING_INTERVAL_NANOS) {
        process.pingedNanos = now;
        raft.ping(process.address);
      }
    }
    if (!reachable.keySet().containsAll(raft.configurations.latest().members().keySet())) {
      for (Address address : discovered()) {
        raft.ping(address);
      }
    }
  }

  /** Returns the addresses that JGroups discovery has found for unknown or restarted members. */
  private List<Address> discovered() {
    Object known = raft.getDownProtocol().down(new Event(Event.GET_LOGICAL_PHYSICAL_MAPPINGS));
    List<Address> found = new ArrayList<>();
    if (known instanceof Map<?, ?> physical) {
      for (Object key : physical.keySet()) {
        if (key instanceof Address address && !replaced.contains(address)) {
          String member = memberName(address);
          MemberProcess process = member == null ? null : processes.get(member);
          if (member != null
              && !member.equals(raft.raftId())
              && (process == null
                  || (!live.contains(process.address) && !process.address.equals(address)))) {
            found.add(address);
          }
        }
      }
    }
    return found;
  }

  /** Returns whether a process has sent a message recently. */
  boolean hears(Address address) {
    return processesAt(address).anyMatch(this::isHeard);
  }

  private boolean isHeard(MemberProcess process) {
    return !process.left && !raft.hasPassed(process.lastMessageNanos + TIMEOUT_NANOS);
  }

  private void refresh(long now) {
    processes.keySet().removeIf(member -> !raft.configurations.isMember(member));
    Map<String, Address> next = new TreeMap<>();
    if (joined) {
      next.put(raft.raftId(), raft.getAddress());
    }
    processes.forEach((member, process) -> {
      if (isHeard(process)) {
        next.put(member, process.address);
      }
    });
    if (next.equals(reachable)) {
      return;
    }
    Configuration configuration = raft.configurations.latest();
    boolean gainedQuorum =
        !configuration.isQuorum(reachable.keySet()) && configuration.isQuorum(next.keySet());
    reachable = Collections.unmodifiableMap(next);
    live = List.copyOf(next.values());
    if (gainedQuorum) {
      raft.election.awaitExistingLeader(now);
    }
    if (raft.impl() instanceof GuardedLeader leader) {
      leader.onMembersChanged();
    }
    raft.election.advance(now);
  }
}
