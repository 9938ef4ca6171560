package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.outbound.RemoteResponse;
import dev.muster.store.hash.Sha256;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Remembers a registry's latest listing, so that an unchanged response is not converted again. */
public final class ListingCache {
  private byte[] digest = {};
  private @Nullable Listing listing;

  /**
   * Returns the previous listing if the body is unchanged, or else converts the response. Fails if
   * the response is an error.
   */
  public synchronized Listing convert(
      RemoteResponse response, Function<RemoteResponse, Listing> conversion) {
    byte[] received = Sha256.of(response.bytes());
    if (listing == null || !Arrays.equals(digest, received)) {
      listing = conversion.apply(response);
      digest = received;
    }
    return listing;
  }
}
