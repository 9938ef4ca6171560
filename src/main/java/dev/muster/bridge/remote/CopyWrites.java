package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import java.util.Objects;

/** The checks that a registry client makes before and after it writes a copy. */
public final class CopyWrites {
  private CopyWrites() {}

  /** Returns the mark of an instance that is known to be a copy. */
  public static OriginMark mark(RemoteInstance copy) {
    return Objects.requireNonNull(OriginMark.of(copy.instance()), "A copy has a mark");
  }

  /**
   * Returns whether a listing has a copy with the same service and id, made by the same bridge. The
   * listed copy may be an older version.
   */
  public static boolean contains(Listing listing, RemoteInstance copy) {
    OriginMark own = mark(copy);
    return listing.instances().stream()
        .filter(each -> each.service().equals(copy.service()) && each.id().equals(copy.id()))
        .map(each -> OriginMark.of(each.instance()))
        .anyMatch(mark -> mark != null && mark.bridgeId().equals(own.bridgeId()));
  }

  /**
   * Rejects a copy that the bridge would not recognize in the registry's listing. If the registry
   * changed the copy's address, for example, the mark would no longer apply, and the bridge would
   * import its own copy as an original.
   *
   * @param readBack the listing that results from converting the write request back to Muster's
   *     model
   * @throws RejectedCopyException if that listing does not contain the copy
   */
  public static void requireRecognizable(Listing readBack, RemoteInstance copy) {
    if (!contains(readBack, copy)) {
      throw new RejectedCopyException("The registry cannot represent its name or address");
    }
  }

  /**
   * Returns the response to a request about one copy, if the request succeeded.
   *
   * @throws RemoteException for status 429 or a status above 500, which mean that the registry is
   *     overloaded or unavailable for all copies
   * @throws RejectedCopyException for any other failure, which is taken to concern only this copy
   */
  public static RemoteResponse requireAccepted(RemoteResponse response) {
    try {
      response.requireSuccess();
      return response;
    } catch (RemoteException failure) {
      throw response.status() == 429 || response.status() > 500
          ? failure
          : new RejectedCopyException(String.valueOf(failure.getMessage()));
    }
  }
}
