package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.outbound.RemoteResponse;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Remembers a registry's latest listing, so that an unchanged response is not converted again. */
public final class ListingCache {
  private byte[] body = {};
  private @Nullable Listing listing;

  /**
   * Returns the previous listing if the body is unchanged, or else converts the response. Fails if
   * the response is an error.
   */
  public synchronized Listing convert(
      RemoteResponse response, Function<RemoteResponse, Listing> conversion) {
    byte[] received = response.bytes();
    if (listing == null || !Arrays.equals(body, received)) {
      listing = conversion.apply(response);
      body = received;
    }
    return listing;
  }
}
