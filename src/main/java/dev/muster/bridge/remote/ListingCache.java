package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.outbound.RemoteResponse;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Avoids converting a registry's full list again while the response stays the same. */
public final class ListingCache {
  private byte[] body = {};
  private @Nullable Listing listing;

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
