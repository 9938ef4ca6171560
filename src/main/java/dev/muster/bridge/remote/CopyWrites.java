package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.RejectedCopyException;
import dev.muster.discovery.instance.OriginMark;
import dev.muster.outbound.RemoteException;
import dev.muster.outbound.RemoteResponse;
import java.util.Objects;

/** The checks around a write to another registry. */
public final class CopyWrites {
  private CopyWrites() {}

  public static OriginMark mark(RemoteInstance copy) {
    return Objects.requireNonNull(OriginMark.of(copy.instance()), "A copy has a mark");
  }

  /** Returns whether a listing has a version of a copy, made by the same bridge. */
  public static boolean contains(Listing listing, RemoteInstance copy) {
    OriginMark own = mark(copy);
    return listing.instances().stream()
        .filter(each -> each.service().equals(copy.service()) && each.id().equals(copy.id()))
        .map(each -> OriginMark.of(each.instance()))
        .anyMatch(mark -> mark != null && mark.bridgeId().equals(own.bridgeId()));
  }

  /**
   * Rejects a copy that would lose its mark in the registry, and so be imported as an original.
   *
   * @param readBack the conversion of the request that would write the copy
   */
  public static void requireRecognizable(Listing readBack, RemoteInstance copy) {
    if (!contains(readBack, copy)) {
      throw new RejectedCopyException("The registry cannot represent its name or address");
    }
  }

  /** Fails unless a request about one copy succeeded. Only overload concerns all copies. */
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
