package dev.muster.subscription;

import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Who follows configuration on this node: one entry for each request, however many items it is for.
 * Nothing depends on it but what people are shown. All methods return at once, from any thread.
 */
public final class Listeners {
  /** One that is back sooner has been nowhere else. */
  private static final long ELSEWHERE_MILLIS = 100;

  /**
   * What the next request of a client is known by. Names are of one client each, so that its polls
   * for many take each other's place whatever they are for; others must ask for the same.
   */
  private record Place(
      @Nullable String client, String address, String agent, String query, long what) {}

  private final LongSupplier clockMillis;
  private final Set<Listener> all = ConcurrentHashMap.newKeySet();
  private final AtomicInteger size = new AtomicInteger();

  /** Those who were answered and are expected back, in the order in which they left. */
  private final Map<Place, Deque<Listener>> away = new ConcurrentHashMap<>();

  private final AtomicInteger awayWeight = new AtomicInteger();
  private final Overflow overflow = new Overflow();
  private final Set<String> arrived = ConcurrentHashMap.newKeySet();

  /**
   * @param clockMillis one that never goes back
   */
  public Listeners(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  /** How many are known. */
  public int size() {
    return size.get();
  }

  // ---- what listeners do

  /**
   * A request comes that follows something; before it is answered.
   *
   * @param query which view of it
   */
  public Subscription follow(ClientIdentity identity, Kind kind, String query, Followed followed) {
    String view = ClientIdentity.shortened(query);
    Place place = place(identity, view, followed);
    long now = clockMillis.getAsLong();
    Listener before = kind == Kind.POLL ? takeAway(place) : null;
    if (!reserve(followed, before == null)) {
      if (before != null) {
        remove(before);
      }
      overflow.enters();
      return new OverflowSeat(overflow, clockMillis);
    }
    Listener listener = new Listener(identity, kind, view, followed, before, now);
    all.add(listener);
    if (before != null) {
      all.remove(before);
      Heap.CLIENTS.unshare(before.followed.sameItems());
    }
    String client = identity.client();
    boolean isNew = before == null || now - before.heardAt() >= ELSEWHERE_MILLIS;
    if (client != null && isNew && arrived.size() < SubscriberLimits.ARRIVED_MAX) {
      arrived.add(client);
    }
    return new ListenerSeat(place, listener);
  }

  /** Reserves memory for a list of items and, unless one is taken over, for an entry. */
  private boolean reserve(Followed followed, boolean needsEntry) {
    long bytes = followed.bytes();
    if (bytes > 0 && !Heap.CLIENTS.tryShare(followed.sameItems(), bytes)) {
      return false;
    }
    if (needsEntry
        && (size.incrementAndGet() > SubscriberLimits.LISTENERS_MAX
            || !Heap.CLIENTS.tryReserve(Use.SUBSCRIBERS, SubscriberLimits.ENTRY_BYTES))) {
      size.decrementAndGet();
      Heap.CLIENTS.unshare(followed.sameItems());
      return false;
    }
    return true;
  }

  private static Place place(ClientIdentity identity, String view, Followed followed) {
    String client = identity.client();
    boolean isMany = !(followed instanceof Followed.One);
    long what = isMany && client != null ? Long.MIN_VALUE : followed.hashOfItems();
    return client != null
        ? new Place(client, "", "", view, what)
        : new Place(null, identity.address(), identity.agent(), view, what);
  }

  /** Whoever left last: one that is gone for good is not kept by others that are like it. */
  private @Nullable Listener takeAway(Place place) {
    List<Listener> taken = new ArrayList<>(1);
    away.computeIfPresent(
        place,
        (same, left) -> {
          taken.add(left.removeLast());
          return left.isEmpty() ? null : left;
        });
    if (taken.isEmpty()) {
      return null;
    }
    awayWeight.addAndGet(-taken.get(0).followed.weight());
    return taken.get(0);
  }

  private final class ListenerSeat implements Subscription {
    private final Place place;
    private final Listener listener;
    private final AtomicBoolean left = new AtomicBoolean();

    ListenerSeat(Place place, Listener listener) {
      this.place = place;
      this.listener = listener;
    }

    @Override
    public void told(long revision) {
      listener.told(revision);
    }

    /** It is told what there is now, whenever that is not what it has said. */
    @Override
    public void has(long revision) {}

    @Override
    public void leave() {
      if (left.compareAndSet(false, true)) {
        leaves(place, listener);
      }
    }
  }

  private void leaves(Place place, Listener listener) {
    long leftAt = clockMillis.getAsLong();
    if (!listener.leaves(leftAt)) {
      remove(listener);
      return;
    }
    int weight = listener.followed.weight();
    if (awayWeight.addAndGet(weight) > SubscriberLimits.AWAY_ITEMS_MAX) {
      awayWeight.addAndGet(-weight);
      remove(listener);
      overflow.enters();
      overflow.leaves(leftAt);
      return;
    }
    away.compute(
        place,
        (same, left) -> {
          Deque<Listener> now = left == null ? new ArrayDeque<>(1) : left;
          now.addLast(listener);
          return now;
        });
  }

  private void remove(Listener listener) {
    if (all.remove(listener)) {
      size.decrementAndGet();
      Heap.CLIENTS.adjust(Use.SUBSCRIBERS, -SubscriberLimits.ENTRY_BYTES);
      Heap.CLIENTS.unshare(listener.followed.sameItems());
    }
  }

  // ---- forgetting

  /** Forgets who has been away for long. */
  void forget() {
    long longAgo = clockMillis.getAsLong() - SubscriberLimits.REMEMBERED_MILLIS;
    forget(place -> true, listener -> listener.heardAt() <= longAgo);
  }

  /** Forgets what clients have left here, who are somewhere else now. */
  void areElsewhere(Collection<String> clients) {
    Set<String> names = new HashSet<>(clients);
    forget(place -> place.client != null && names.contains(place.client), listener -> true);
  }

  private void forget(Predicate<Place> where, Predicate<Listener> whom) {
    for (Place place : away.keySet()) {
      if (where.test(place)) {
        away.computeIfPresent(
            place,
            (same, left) -> {
              while (!left.isEmpty() && whom.test(left.getFirst())) {
                Listener gone = left.removeFirst();
                awayWeight.addAndGet(-gone.followed.weight());
                remove(gone);
              }
              return left.isEmpty() ? null : left;
            });
      }
    }
  }

  /** The names of those who have come since this was asked last, perhaps from another node. */
  List<String> arrived() {
    List<String> names = List.copyOf(arrived);
    names.forEach(arrived::remove);
    return names;
  }

  // ---- looking

  /** All of them, as they come and go. */
  Collection<Listener> all() {
    return Collections.unmodifiableCollection(all);
  }

  /** Whoever there was no room for, and may still be there. */
  int notKept() {
    return overflow.count(clockMillis.getAsLong());
  }
}
