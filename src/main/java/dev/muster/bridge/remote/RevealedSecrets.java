package dev.muster.bridge.remote;

import dev.muster.outbound.RemoteResponse;

/**
 * Keeps a bridge from copying secrets through another product's protocol. A Muster cluster serves
 * them there as ordinary values, so they would become plain items.
 */
public final class RevealedSecrets {
  private RevealedSecrets() {}

  /** Returns the response, or fails if it comes from a Muster cluster and contains a secret. */
  public static RemoteResponse requireNone(RemoteResponse response) {
    if (!response.header("Muster-Revealed").isEmpty()) {
      throw response.failure(
          "a secret of another Muster cluster: use a bridge of type muster, which keeps it secret");
    }
    return response;
  }
}
