package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import dev.muster.store.raft.membership.MemberHealth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.View;
import org.jgroups.raft.util.Utils;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the reachable members: those heard from within {@link #SILENCE_NANOS}. Confined to the
 * Raft thread.
 *
 * <p>JGroups views are only a hint, because members disagree on them for many seconds after a pause
 * or partition. A view change adds and removes members sooner than a timeout would, but any member
 * that sends a message is reachable, even outside the view.
 *
 * <p>A restarted member has a new address. Messages from its previous address are ignored.
 */
@NullMarked
final class Contacts {
  /** Long enough for several pings to be lost. */
  static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** A member silent for longer is pinged rarely, because connecting to a dead host is slow. */
  private static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long PING_DEAD_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A new address replaces a member's old one only after the old one is silent for this long. */
  private static final long SUCCESSION_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int FORMER_MAX = 64;

  private final GuardedRaft raft;

  /** Sorted by name, so that all members agree on the order. */
  private final Map<String, Contact> contacts = new TreeMap<>();

  /** The addresses of processes that have been replaced. */
  private final Set<Address> former =
      Collections.newSetFromMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<Address, Boolean> eldest) {
              return size() > FORMER_MAX;
            }
          });

  private Set<Address> view = Set.of();
  private List<Address> live = List.of();
  private Map<String, Address> inTouch = Map.of();
  private boolean joined;
  private boolean leaving;
  private long nextPingNanos;

  private static final class Contact {
    final Address address;
    long heardNanos;
    long pingedNanos;
    boolean left;
    boolean warned;
    boolean abstaining;
    boolean announced;
    long generation;

    Contact(Address address, long now) {
      this.address = address;
      this.heardNanos = now;
      this.pingedNanos = now - PING_DEAD_NANOS;
    }

    boolean heardWithin(long nanos, long now) {
      return !left && now - heardNanos <= nanos;
    }
  }

  Contacts(GuardedRaft raft) {
    this.raft = raft;
  }

  /** Returns the reachable members in name order, including this one once it has joined. */
  List<Address> live() {
    return live;
  }

  /** Returns the reachable members whose names match. */
  List<Address> live(Predicate<String> filter) {
    return inTouch.entrySet().stream()
        .filter(member -> filter.test(member.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  List<Address> liveVoters() {
    return live(raft.configurations.latest()::isVoter);
  }

  /** Records what a member's ping says about it. */
  void pinged(String member, boolean abstaining, @Nullable Announcement announcement) {
    Contact contact = contacts.get(member);
    if (contact != null) {
      contact.abstaining = abstaining;
      contact.announced = announcement != null;
      contact.generation =
          Objects.requireNonNullElse(announcement, Announcement.NONE).generationOf(member);
    }
  }

  /** Returns the generation in the last ping of the member's current process, or 0. */
  long generationOf(String member) {
    Contact contact = contacts.get(member);
    return contact == null ? 0 : contact.generation;
  }

  /** Returns whether this process of the member has sent an {@link Announcement}. */
  boolean hasAnnounced(Address address, String member) {
    Contact contact = contacts.get(member);
    return contact != null && contact.announced && contact.address.equals(address);
  }

  /** Combines the members that are up to date with what their pings say. */
  MemberHealth health(Set<String> upToDate) {
    Set<String> healthy = new TreeSet<>(upToDate);
    Set<String> outdated = new TreeSet<>();
    contacts.forEach(
        (member, contact) -> {
          if (contact.abstaining) {
            healthy.remove(member);
          }
          if (!contact.announced && inTouch.containsKey(member)) {
            outdated.add(member);
          }
        });
    return new MemberHealth(raft.raftId(), inTouch.keySet(), healthy, outdated);
  }

  /** Returns the reachable members by name. */
  Map<String, Address> inTouch() {
    return inTouch;
  }

  /** Returns the member name in an address, or null for a non-member. */
  @Nullable String idOf(Address address) {
    String member = Utils.extractRaftId(address);
    return member != null && raft.configurations.isMember(member) ? member : null;
  }

  /**
   * Records a message. Returns false if it must be ignored, because it is from a replaced process
   * or from a second process with the member's name.
   */
  boolean heard(Address from, String member) {
    long now = raft.nanoTime();
    Contact contact = contacts.get(member);
    if (contact == null || !contact.address.equals(from)) {
      if (!succeeds(from, member, contact, now)) {
        return false;
      }
      contact = new Contact(from, now);
      contacts.put(member, contact);
      if (joined) {
        raft.ping(from);
      }
    }
    contact.heardNanos = now;
    contact.left = false;
    if (!live.contains(from)) {
      refresh(now);
    }
    return true;
  }

  private boolean succeeds(Address from, String member, @Nullable Contact present, long now) {
    if (former.contains(from) || member.equals(raft.raftId())) {
      return false;
    }
    if (present != null && present.heardWithin(SUCCESSION_NANOS, now)) {
      if (!present.warned) {
        present.warned = true;
        raft.getLog()
            .error(
                "%s: two processes use the member name %s, or one restarted within %d ms;"
                    + " ignoring the second until the first stops responding",
                raft.raftId(), member, TimeUnit.NANOSECONDS.toMillis(SUCCESSION_NANOS));
      }
      return false;
    }
    if (present != null) {
      former.add(present.address);
    }
    return true;
  }

  /** Records that a process has announced its shutdown. */
  void left(Address from) {
    depart(from);
    refresh(raft.nanoTime());
  }

  private void depart(Address address) {
    for (Contact contact : contacts.values()) {
      contact.left |= contact.address.equals(address);
    }
  }

  void viewChanged(View next) {
    Set<Address> before = view;
    view = new HashSet<>(next.getMembers());
    joined |= !leaving && view.contains(raft.getAddress());
    before.stream().filter(address -> !view.contains(address)).forEach(this::depart);
    long now = raft.nanoTime();
    for (Address address : next) {
      String member = idOf(address);
      if (member != null && !before.contains(address) && !address.equals(raft.getAddress())) {
        heard(address, member);
      }
    }
    refresh(now);
  }

  /** Announces this member's shutdown. It then stops sending pings and running for election. */
  void leave() {
    for (Address member : live) {
      if (!member.equals(raft.getAddress())) {
        raft.send(member, null, new RaftSignal(RaftSignal.Kind.LEAVING, raft.currentTerm()));
      }
    }
    forget();
    leaving = true;
  }

  /** Resets the state after the channel closes. A reconnect gets a new address. */
  void disconnected() {
    forget();
    leaving = false;
  }

  private void forget() {
    joined = false;
    view = Set.of();
    contacts.clear();
    live = List.of();
    inTouch = Map.of();
  }

  void tick(long now) {
    refresh(now);
    if (joined && now - nextPingNanos >= 0) {
      nextPingNanos = now + PING_NANOS;
      ping(now);
    }
  }

  private void ping(long now) {
    for (Contact contact : contacts.values()) {
      boolean dead = !contact.heardWithin(DEAD_NANOS, now);
      if (!dead || now - contact.pingedNanos >= PING_DEAD_NANOS) {
        contact.pingedNanos = now;
        raft.ping(contact.address);
      }
    }
    if (!inTouch.keySet().containsAll(raft.configurations.latest().members().keySet())) {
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
        if (key instanceof Address address && !former.contains(address)) {
          String member = idOf(address);
          Contact contact = member == null ? null : contacts.get(member);
          if (member != null
              && !member.equals(raft.raftId())
              && (contact == null
                  || (!live.contains(contact.address) && !contact.address.equals(address)))) {
            found.add(address);
          }
        }
      }
    }
    return found;
  }

  private void refresh(long now) {
    contacts.keySet().removeIf(member -> !raft.configurations.isMember(member));
    Map<String, Address> next = new TreeMap<>();
    if (joined) {
      next.put(raft.raftId(), raft.getAddress());
    }
    contacts.forEach(
        (member, contact) -> {
          if (contact.heardWithin(SILENCE_NANOS, now)) {
            next.put(member, contact.address);
          }
        });
    if (next.equals(inTouch)) {
      return;
    }
    Configuration configuration = raft.configurations.latest();
    boolean gathered =
        !configuration.isQuorum(inTouch.keySet()) && configuration.isQuorum(next.keySet());
    inTouch = Collections.unmodifiableMap(next);
    live = List.copyOf(next.values());
    if (gathered) {
      raft.election.bePatient(now);
    }
    if (raft.impl() instanceof GuardedLeader leader) {
      leader.membersChanged();
    }
    raft.election.consider(now);
  }
}
