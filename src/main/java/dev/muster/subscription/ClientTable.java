package dev.muster.subscription;

import dev.muster.store.memory.ClientMemory.Use;
import dev.muster.store.memory.Heap;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All clients of this node, with their watches indexed by role and by service. Thread-safe. A
 * repeated request locks only its own client, and no thread holds two clients' monitors.
 */
final class ClientTable {
  /** The item paths that listeners retain between polls, and do not share. */
  final AtomicInteger idleItems = new AtomicInteger();

  /** By name or, for an anonymous client, by identity. */
  private final Map<Object, Client> clients = new ConcurrentHashMap<>();

  private final Map<Role, WatchSet> byRole = new EnumMap<>(Role.class);

  /** The callers of each service. Its drains must consider the subscribers and the caches. */
  private final Map<String, WatchSet> byService = new ConcurrentHashMap<>();

  private final Set<String> arrivals = ConcurrentHashMap.newKeySet();
  private final LongSupplier clockMillis;

  ClientTable(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    for (Role role : Role.values()) {
      int sizeMax =
          switch (role) {
            case LISTENER -> SubscriberLimits.LISTENERS_MAX;
            case SUBSCRIBER -> SubscriberLimits.PER_NODE_MAX;
            case READER, CACHE -> Heap.scaled(SubscriberLimits.READS_MAX);
            case LOOKUP -> Heap.scaled(SubscriberLimits.LOOKUPS_MAX);
          };
      byRole.put(role, new WatchSet(sizeMax, clockMillis));
    }
  }

  long nowMillis() {
    return clockMillis.getAsLong();
  }

  @Nullable Client named(String name) {
    return clients.get(name);
  }

  /** Starts a request under the monitor of its client, which is created if necessary. */
  Subscription open(ClientIdentity caller, Function<Client, Subscription> action) {
    Object id = id(caller);
    while (true) {
      Client known = clients.get(id);
      Client client = known == null ? new Client(this, caller) : known;
      synchronized (client) {
        // Another thread may have added a client first, or removed this one with its last watch.
        if (known == null ? clients.putIfAbsent(id, client) == null : !client.isEmpty()) {
          try {
            return action.apply(client);
          } finally {
            removeIfEmpty(client);
          }
        }
      }
    }
  }

  private static Object id(ClientIdentity identity) {
    return Objects.requireNonNullElse(identity.client(), identity);
  }

  private void removeIfEmpty(Client client) {
    if (client.isEmpty()) {
      clients.remove(id(client.identity), client);
    }
  }

  /**
   * Indexes and charges a new watch and returns null, or returns the set that has no room for it.
   */
  @Nullable WatchSet admit(ClientWatch watch) {
    Role role = watch.key.role();
    String service = watch.key.path();
    WatchSet limiting = all(role);
    if (role == Role.SUBSCRIBER && !limiting.isFull() && of(role, service).isFull()) {
      limiting = of(role, service);
    }
    if (limiting.isFull()) {
      if (role.isCharged()) {
        Heap.CLIENTS.countRejection(Use.SUBSCRIBERS);
      }
      return limiting;
    }
    if (role.isCharged()
        && !Heap.CLIENTS.tryReserve(Use.SUBSCRIBERS, SubscriberLimits.ENTRY_BYTES)) {
      return limiting;
    }
    all(role).watches.add(watch);
    if (role.isCaller()) {
      // Atomic with the removal of an unused set in sweep.
      byService.compute(
          serviceKey(role, service),
          (key, known) -> {
            WatchSet set = known == null ? newServiceSet() : known;
            set.watches.add(watch);
            return set;
          });
    }
    return null;
  }

  /** Undoes {@link #admit} for a watch that has left its client. */
  void release(ClientWatch watch) {
    Role role = watch.key.role();
    all(role).watches.remove(watch);
    if (role.isCaller()) {
      of(role, watch.key.path()).watches.remove(watch);
    }
    if (role.isCharged()) {
      Heap.CLIENTS.adjust(Use.SUBSCRIBERS, -SubscriberLimits.ENTRY_BYTES);
    }
    removeIfEmpty(watch.client);
  }

  WatchSet all(Role role) {
    return Objects.requireNonNull(byRole.get(role));
  }

  /** Returns a service's subscribers or caches. An empty result may be detached from the table. */
  WatchSet of(Role role, String service) {
    WatchSet set = byService.get(serviceKey(role, service));
    return set == null ? newServiceSet() : set;
  }

  private WatchSet newServiceSet() {
    return new WatchSet(SubscriberLimits.PER_SERVICE_MAX, clockMillis);
  }

  /** Caches are indexed in lower case, because Eureka and Consul clients ignore case. */
  private static String serviceKey(Role role, String service) {
    return switch (role) {
      case CACHE -> "cache " + service.toLowerCase(Locale.ROOT);
      case LOOKUP -> "lookup " + service;
      default -> service;
    };
  }

  /**
   * Returns the names of the services below a path that have a caller, without visiting the
   * clients. They include {@link SubscriptionRegistry#ALL_SERVICES} if a client is untracked.
   */
  List<String> calledServices(String parent) {
    String prefix = parent + "/";
    Stream<String> names =
        byService.values().stream()
            .flatMap(set -> set.watches.stream().limit(1))
            .map(watch -> watch.key.path())
            .filter(path -> path.startsWith(prefix))
            .map(path -> path.substring(prefix.length()));
    boolean knowsAll = untracked(Stream.of(Role.values()).filter(Role::isCaller).toList()) == 0;
    return Stream.concat(
            names, knowsAll ? Stream.of() : Stream.of(SubscriptionRegistry.ALL_SERVICES))
        .distinct()
        .toList();
  }

  /** Copies the matching watches of some roles, in the order of the roles. */
  List<WatchState> states(List<Role> roles, Predicate<ClientWatch> filter) {
    return roles.stream().flatMap(role -> all(role).states(filter).stream()).toList();
  }

  /** Counts the requests that exceeded the limit of one of some roles, or of any service. */
  int untracked(List<Role> roles) {
    return Stream.concat(roles.stream().map(this::all), byService.values().stream())
        .mapToInt(WatchSet::untracked)
        .sum();
  }

  /** Removes the expired watches, and with them the clients and services that have no others. */
  void sweep() {
    long now = nowMillis();
    for (Client client : clients.values()) {
      if (client.sweepAtMillis <= now) {
        synchronized (client) {
          client.sweep(now);
        }
      }
    }
    byService.forEach((key, set) -> {
      if (set.watches.isEmpty() && set.untracked() == 0) {
        byService.computeIfPresent(key, (same, again) -> again.watches.isEmpty() ? null : again);
      }
    });
  }

  /** Notes that a client may have come from another node. */
  void addArrival(Client client) {
    if (arrivals.size() < SubscriberLimits.ARRIVALS_MAX) {
      arrivals.add(arrivalName(client.identity));
    }
  }

  /** Returns the clients that may have come from another node since the last call. */
  List<String> takeArrivals() {
    List<String> names = List.copyOf(arrivals);
    names.forEach(arrivals::remove);
    return names;
  }

  /** Tells the idle watches of the clients that another node has announced. */
  void markMoved(Set<String> names) {
    for (Client client : clients.values()) {
      if (names.contains(arrivalName(client.identity))) {
        synchronized (client) {
          client.watches(watch -> !watch.isOpen()).forEach(ClientWatch::moved);
        }
      }
    }
  }

  /** The space keeps an anonymous client from being taken for a named one. */
  private static String arrivalName(ClientIdentity identity) {
    String name = identity.client();
    return name == null ? identity.protocol() + " " + identity.address() : name;
  }
}
