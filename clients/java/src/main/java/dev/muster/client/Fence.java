package dev.muster.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a write carries so that it happens only if whoever writes still holds what it believes to
 * hold: a lock's name and token. Whoever got it later has a greater token, so no write of one that
 * was paused, or cut off, comes after a write of its successor. Immutable, but what it tells
 * changes.
 *
 * <p>For this client's own writes, see {@link Precondition#behind}; any other request to Muster
 * that changes something carries {@link #value()} in the header {@value #HEADER}. What is no part
 * of Muster can do the same: remember the greatest {@link Held#token()} seen, and refuse smaller
 * ones.
 */
public final class Fence {
  /** The header of requests that are fenced. */
  public static final String HEADER = "Muster-Fence";

  private final Held held;
  private final Map<String, Long> tokens;

  Fence(Held held, Map<String, Long> tokens) {
    this.held = held;
    this.tokens = tokens;
  }

  /** With namespace and kind, good for every request: {@code shop/locks/orders=4711}. */
  public String value() {
    return tokens.entrySet().stream()
        .map(each -> each.getKey() + "=" + each.getValue())
        .collect(Collectors.joining(","));
  }

  /** Refuses what servers would refuse, as far as the client knows. */
  void demandHeld() {
    if (!held.isHeld()) {
      throw new MusterException(
          MusterException.STALE_TOKEN,
          value() + " was lost or released; the fenced request was not sent");
    }
  }

  /** A server has refused a write for these fences. */
  static void refused(List<Fence> fences, Answer answer) {
    if (answer.code().equals(MusterException.STALE_TOKEN)) {
      fences.forEach(fence -> fence.held.refused(fence.stale(answer.problem())));
    }
  }

  /**
   * What of this a problem is about. Tokens are revisions: only what was granted together has the
   * same, and of that the problem names the one that is lost.
   */
  private Map<String, Long> stale(Map<String, @Nullable Object> problem) {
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
