package dev.muster.client;

import dev.muster.client.internal.codec.Json;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Acquires a set of locks for a session. */
record DefaultLock(DefaultSession session, List<String> names, Collection<String> shared)
    implements Lock {
  static DefaultLock of(DefaultSession session, List<String> names) {
    if (names.isEmpty()) {
      throw new IllegalArgumentException("at least one lock name is required");
    }
    DefaultLock lock = new DefaultLock(session, names, List.of());
    lock.claim(); // Validates the names.
    return lock;
  }

  @Override
  public Lock shared(String... sharedNames) {
    SortedSet<String> all = new TreeSet<>(shared);
    all.addAll(sharedNames.length == 0 ? names : List.of(sharedNames));
    if (!names.containsAll(all)) {
      throw new IllegalArgumentException(all + " must be a subset of the locks " + names);
    }
    return new DefaultLock(session, names, all);
  }

  private Claim claim() {
    String modes =
        shared.stream()
            .map(name -> Json.quote(name) + ":\"read\"")
            .collect(Collectors.joining(",", "{\"modes\":{", "}}"));
    return Claim.of(
        session.namespace(), Claim.Primitive.LOCK, names, shared.isEmpty() ? "{}" : modes);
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
