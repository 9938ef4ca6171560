package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/**
 * A bridge's client for the instances of another registry. The client only translates requests and
 * responses, and the bridge decides what to copy.
 *
 * <p>Methods that contact the registry block until it responds or a timeout expires. They throw a
 * {@code RemoteException} if the registry cannot be used at the moment. Implementations must be
 * thread-safe.
 */
public interface RemoteRegistry {
  /**
   * Thrown if the registry does not accept one particular copy. After a rejected put, the bridge
   * reports a problem and continues with the other copies.
   */
  final class RejectedCopyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RejectedCopyException(String message) {
      super(message);
    }
  }

  /** An instance that cannot be copied, and the reason. */
  @Schema(name = "RegionProblem")
  record Problem(String service, String id, String detail) {
    /** The id that means that the listing may lack any of the service's instances. */
    public static final String UNKNOWN_IDS = "*";

    public long heapBytes() {
      return RemoteInstance.heapBytes(service, id, detail);
    }
  }

  /** The registry's instances, and a problem for each one that does not fit Muster's model. */
  record Listing(List<RemoteInstance> instances, List<Problem> problems) {
    /** Returns the services in which an instance that is not listed may still exist. */
    Set<String> incompleteServices() {
      return problems.stream()
          .filter(problem -> problem.id.equals(Problem.UNKNOWN_IDS))
          .map(Problem::service)
          .collect(Collectors.toSet());
    }

    long heapBytes() {
      return instances.stream().mapToLong(RemoteInstance::heapBytes).sum()
          + problems.stream().mapToLong(Problem::heapBytes).sum();
    }
  }

  /**
   * Lists the originals and copies of at least the selected services. The listing also has the
   * copies in all other services, so that the bridge can remove those it no longer needs.
   *
   * <p>The bridge takes a missing instance for a deregistration. So this method fails, or reports a
   * problem with {@link Problem#UNKNOWN_IDS}, if it cannot read everything. The caller runs it in
   * {@code FetchMemory.call}.
   */
  Listing list();

  /**
   * Lets the client keep its listing current in the background until {@link #close}, if the
   * registry can stream its changes. Does not block. A client that is not told to watch must not
   * start any thread.
   *
   * @param onChange makes the bridge call {@link #list} soon, instead of after its usual pause
   */
  default void watch(Runnable onChange) {}

  /** Stops watching, also if {@link #watch} is called later. Does not block. */
  default void close() {}

  /**
   * Creates or replaces a copy. Does nothing if an instance has registered itself under the copy's
   * id since the last listing.
   *
   * <p>{@link #list} must afterwards return the copy with the same service, id, address, port and
   * {@link OriginMark}, and as critical exactly if it was put as critical. The registry may drop
   * other fields.
   *
   * @throws RejectedCopyException if the registry cannot store this copy
   */
  void put(RemoteInstance copy);

  /**
   * Removes a listed copy. Does nothing if the copy is gone, or an original has taken its place.
   */
  void remove(RemoteInstance copy);

  /** Renews the lease of a listed copy. Does nothing if the copy is gone. */
  default void renew(RemoteInstance copy) {}

  /** Returns how often each copy must be renewed, or 0 if copies have no lease. */
  default long renewMillis() {
    return 0;
  }

  /**
   * Returns how long {@link #list} may take to show a write, or 0 if it shows writes at once. The
   * bridge waits this long before it repeats a write that the listing does not show.
   */
  default long staleMillis() {
    return 0;
  }

  /**
   * Returns whether a listed original has deregistered, by a request that bypasses the cache of the
   * listing. A client that cannot tell returns false.
   */
  default boolean isGone(RemoteInstance listed) {
    return false;
  }

  /** Returns the name under which {@link #list} reports the copies of a service in Muster. */
  default String serviceName(String service) {
    return service;
  }

  /**
   * Returns the ids that an instance's copy may have, in order of preference. The bridge uses the
   * first one that is not taken, for example by a dead original.
   */
  default List<String> copyIds(String id, Instance instance) {
    return defaultCopyIds(id, instance);
  }

  /** Returns the original's own id, and {@code id@address:port} as the alternative. */
  static List<String> defaultCopyIds(String id, Instance instance) {
    return List.of(id, id + "@" + OriginMark.endpoint(instance));
  }
}
