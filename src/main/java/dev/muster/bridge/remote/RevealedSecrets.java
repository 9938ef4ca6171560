package dev.muster.bridge.remote;

import dev.muster.outbound.RemoteResponse;
import java.util.function.BooleanSupplier;

/**
 * Keeps a bridge from copying secrets through another product's protocol. A Muster cluster serves
 * them there as ordinary values, so they would become plain items.
 */
public final class RevealedSecrets {
  private RevealedSecrets() {}

  /**
   * Returns the response, or fails if it comes from a Muster cluster and contains a secret.
   *
   * <p>Muster 0.2.0 does not mark such a response, and only forbids caching it. A proxy may do the
   * same, so a second sign is needed.
   *
   * @param hasSecondSign is asked only if the response forbids caching
   */
  public static RemoteResponse requireNone(RemoteResponse response, BooleanSupplier hasSecondSign) {
    if (!response.header("Muster-Revealed").isEmpty()
        || (forbidsCaching(response) && hasSecondSign.getAsBoolean())) {
      throw response.failure(
          "a secret of another Muster cluster: use a bridge of type muster, which keeps it secret");
    }
    return response;
  }

  public static boolean forbidsCaching(RemoteResponse response) {
    return response.header("Cache-Control").equals("no-store");
  }
}
