package dev.muster.client;

import dev.muster.client.internal.transport.ApiResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A fencing token together with the name of its lock. A write that carries a fence is applied only
 * while the lock is still held. Each later holder has a greater token, so a paused or partitioned
 * holder cannot write after its successor. Immutable, but it becomes stale when the lock is lost.
 *
 * <p>For this client's writes, use {@link Precondition#behind}. Other write requests to Muster can
 * send {@link #value()} in the {@value #HEADER} header, and {@link #cluster()} in {@code
 * Muster-Cluster}. An external system can do the same by remembering the greatest {@link
 * Held#token()} of a cluster and rejecting smaller ones.
 */
public final class Fence {
  /** The HTTP header that carries a fence. */
  public static final String HEADER = "Muster-Fence";

  private final Held held;
  private final Map<String, Long> tokens;

  Fence(Held held, Map<String, Long> tokens) {
    this.held = held;
    this.tokens = tokens;
  }

  /** Returns the fully qualified header value, such as {@code shop/locks/orders=4711}. */
  public String value() {
    return tokens.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }

  /**
   * Returns the identity of the cluster that granted the lock. A token means nothing in any other.
   */
  public String cluster() {
    return held.cluster();
  }

  /** Fails locally if the client already knows that the fence is stale. */
  void requireHeld() {
    if (!held.isHeld()) {
      throw new MusterException(
          MusterException.STALE_TOKEN,
          value() + " was lost or released; the fenced request was not sent");
    }
  }

  /** Marks locks as lost if the response rejects a write for one of these fences. */
  static void markLostIfStale(List<Fence> fences, ApiResponse response) {
    if (response.code().equals(MusterException.STALE_TOKEN)) {
      fences.forEach(fence -> fence.held.markLost(fence.staleTokens(response.problem())));
    }
  }

  /**
   * Returns the tokens that an error refers to. Tokens are revisions, so only locks granted
   * together share one, and the error then names the lost lock.
   */
  private Map<String, Long> staleTokens(Map<String, @Nullable Object> problem) {
    Map<String, Long> stale = new HashMap<>(tokens);
    stale.values().removeIf(token -> !token.equals(problem.get("token")));
    if (stale.size() > 1) {
      stale.keySet().removeIf(key -> !Claim.name(key).equals(problem.get("lock")));
    }
    return stale;
  }

  @Override
  public String toString() {
    return value();
  }
}
