package dev.muster.bridge.nacos;

import dev.muster.outbound.RemoteResponse;
import java.util.function.Supplier;

/**
 * Finds out which HTTP API a Nacos server offers. Nacos 2 has only v1, and Nacos 3 has switched off
 * most of v1 in favor of v3. The choice is made again whenever a listing fails, so it follows an
 * upgrade of the server.
 */
final class NacosVersion {
  private volatile boolean isV3;

  /** Returns whether the last successful {@link #read} used the v3 API. */
  boolean isV3() {
    return isV3;
  }

  /**
   * Sends a request in the API that worked last, and in the other one if that fails. Returns the
   * successful response, or else the failure that is more likely to name the cause.
   */
  RemoteResponse read(Supplier<RemoteResponse> v1, Supplier<RemoteResponse> v3) {
    boolean wasV3 = isV3;
    RemoteResponse response = (wasV3 ? v3 : v1).get();
    if (response.status() == 200) {
      return response;
    }
    RemoteResponse other = (wasV3 ? v1 : v3).get();
    if (other.status() == 200) {
      isV3 = !wasV3;
      return other;
    }
    return other.isDenied() && !response.isDenied() ? other : response;
  }
}
