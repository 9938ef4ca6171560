package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.OriginMark;
import java.util.List;

/**
 * A bridge's client for another registry. It only translates; the bridge decides what to copy.
 *
 * <p>Methods block, time out, and are called from several threads. They throw a {@code
 * RemoteException} if the registry is unusable for now.
 */
public interface RemoteRegistry {
  /** The registry does not accept one copy. The bridge reports that and goes on with the others. */
  final class RejectedCopyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RejectedCopyException(String message) {
      super(message);
    }
  }

  /** Why an instance is not copied. */
  record Problem(String service, String id, String detail) {}

  /** All instances, and the problems of those that cannot be expressed in Muster's terms. */
  record Listing(List<RemoteInstance> instances, List<Problem> problems) {}

  /**
   * Lists the originals and copies of at least the selected services, and every copy that a bridge
   * has put for any other service. Fails rather than return a part.
   */
  Listing list();

  /**
   * Creates or replaces a copy. {@link #list} must then return the same service, id, address, port
   * and {@link OriginMark}, and critical health exactly if the copy has it. The rest may be lossy.
   * Leaves an instance alone that has registered itself under the id since the last listing.
   */
  void put(RemoteInstance copy);

  /** Removes a listed copy, unless it is gone or no longer has the listed mark. */
  void remove(RemoteInstance copy);

  /** Renews the lease of a listed copy. Does nothing if the copy is gone. */
  default void renew(RemoteInstance copy) {}

  /** Returns how often each copy must be renewed, or 0 if copies have no lease. */
  default long renewMillis() {
    return 0;
  }

  /** Returns for how long {@link #list} may miss a write. The bridge does not repeat it earlier. */
  default long staleMillis() {
    return 0;
  }

  /** Returns whether a listed instance has deregistered, which a stale listing does not show. */
  default boolean isGone(RemoteInstance listed) {
    return false;
  }

  /** Returns the name under which {@link #list} reports copies of one of Muster's services. */
  default String serviceName(String service) {
    return service;
  }

  /**
   * Returns the ids that a copy may have, best first. The bridge uses a later one if an earlier one
   * is taken, for example by a dead original.
   */
  default List<String> copyIds(String id, Instance instance) {
    return defaultCopyIds(id, instance);
  }

  static List<String> defaultCopyIds(String id, Instance instance) {
    return List.of(id, id + "@" + OriginMark.endpoint(instance));
  }
}
