package dev.muster.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Locks as a session wants them. */
record WantedLock(KeptSession session, List<String> names, Collection<String> shared)
    implements Lock {
  static WantedLock of(KeptSession session, List<String> names) {
    if (names.isEmpty()) {
      throw new IllegalArgumentException("at least one lock name is required");
    }
    WantedLock lock = new WantedLock(session, names, List.of());
    lock.claim(); // whose names are checked
    return lock;
  }

  @Override
  public Lock shared(String... some) {
    SortedSet<String> all = new TreeSet<>(shared);
    all.addAll(some.length == 0 ? names : List.of(some));
    if (!names.containsAll(all)) {
      throw new IllegalArgumentException(all + " must be a subset of the locks " + names);
    }
    return new WantedLock(session, names, all);
  }

  private Claim claim() {
    String modes =
        shared.stream()
            .map(name -> Json.quote(name) + ":\"read\"")
            .collect(Collectors.joining(",", "{\"modes\":{", "}}"));
    return Claim.of(session.namespace(), Claim.Kind.LOCK, names, shared.isEmpty() ? "{}" : modes);
  }

  @Override
  public Optional<Held> tryAcquire() {
    return session.acquire(claim(), null);
  }

  @Override
  public Optional<Held> acquire(Duration max) {
    return session.acquire(claim(), max);
  }
}
