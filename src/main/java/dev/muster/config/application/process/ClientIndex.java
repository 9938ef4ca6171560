package dev.muster.config.application.process;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/**
 * Finds the names of clients by a key of their processes, such as an item that they read.
 * Immutable.
 */
public record ClientIndex<K>(
    Function<ClientProcess, Stream<K>> keys, PMap<K, PSortedSet<String>> clients) {
  private static final PSortedSet<String> NONE = TreePSet.empty();

  public ClientIndex(Function<ClientProcess, Stream<K>> keys) {
    this(keys, HashTreePMap.empty());
  }

  /** Returns a sorted set, which stays the same object until one of its clients is updated. */
  public Set<String> get(K key) {
    return clients.getOrDefault(key, NONE);
  }

  /** Returns a copy in which a client's processes are replaced. */
  public ClientIndex<K> update(
      String client, List<ClientProcess> before, List<ClientProcess> after) {
    PMap<K, PSortedSet<String>> next = clients;
    for (K key : before.stream().flatMap(keys).toList()) {
      PSortedSet<String> rest = next.getOrDefault(key, NONE).minus(client);
      next = rest.isEmpty() ? next.minus(key) : next.plus(key, rest);
    }
    for (K key : after.stream().flatMap(keys).toList()) {
      next = next.plus(key, next.getOrDefault(key, NONE).plus(client));
    }
    return new ClientIndex<>(keys, next);
  }
}
