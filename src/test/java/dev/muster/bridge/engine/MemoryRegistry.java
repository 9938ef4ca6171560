package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A registry with one instance per id, like Eureka. It fails a write to an original. */
final class MemoryRegistry implements RemoteRegistry {
  final SortedMap<String, RemoteInstance> instances = new TreeMap<>();
  boolean down;
  boolean readOnly;
  Predicate<RemoteInstance> rejects = copy -> false;
  long renewMillis;
  long staleMillis;

  /** What {@link #list} returns instead of the current instances, unless it is null. */
  List<RemoteInstance> cached;

  /** The health that an operator has set for all copies, or null. */
  Health editedHealth;

  List<Problem> problems = List.of();
  int writes;
  int renewals;
  private int failures;

  void register(String service, String id, Instance instance, Health health) {
    instances.put(service + "/" + id, new RemoteInstance(service, id, instance, health, ""));
  }

  void deregister(String service, String id) {
    instances.remove(service + "/" + id);
  }

  void refreshCache() {
    cached = List.copyOf(instances.values());
  }

  Stream<RemoteInstance> copies() {
    return instances.values().stream().filter(each -> OriginMark.of(each.instance()) != null);
  }

  List<String> copyNames() {
    return copies().map(MemoryRegistry::key).toList();
  }

  @Override
  public Listing list() {
    if (down) {
      throw new RemoteException("Connection refused, attempt " + ++failures);
    }
    return new Listing(cached == null ? List.copyOf(instances.values()) : cached, problems);
  }

  @Override
  public void put(RemoteInstance copy) {
    checkWrite(copy);
    if (rejects.test(copy)) {
      throw new RejectedCopyException("Not here");
    }
    // Like the real ones, this registry drops fields.
    Instance instance = copy.instance();
    register(
        copy.service(),
        copy.id(),
        Instance.of(instance.address(), instance.port()).withMetadata(instance.metadata()),
        editedHealth != null
            ? editedHealth
            : copy.health() == Health.WARNING ? Health.PASSING : copy.health());
  }

  @Override
  public void remove(RemoteInstance copy) {
    checkWrite(copy);
    instances.remove(key(copy));
  }

  @Override
  public void renew(RemoteInstance copy) {
    renewals++;
  }

  @Override
  public boolean isGone(RemoteInstance listed) {
    return !listed.equals(instances.get(key(listed)));
  }

  @Override
  public long renewMillis() {
    return renewMillis;
  }

  @Override
  public long staleMillis() {
    return staleMillis;
  }

  private void checkWrite(RemoteInstance copy) {
    if (down || readOnly) {
      throw new RemoteException("Permission denied");
    }
    writes++;
    RemoteInstance current = instances.get(key(copy));
    if (current != null && !bridgeId(current).equals(bridgeId(copy))) {
      throw new AssertionError("A write to " + current);
    }
  }

  private static String bridgeId(RemoteInstance instance) {
    OriginMark mark = OriginMark.of(instance.instance());
    return mark == null ? "" : mark.bridgeId();
  }

  private static String key(RemoteInstance instance) {
    return instance.service() + "/" + instance.id();
  }
}
