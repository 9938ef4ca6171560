package dev.muster.client;

import dev.muster.client.internal.transport.ApiResponse;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Locks, semaphore permits or leadership that a session has acquired. Thread-safe.
 *
 * <p>They are held until released or until the session ends. After several acquisitions by the same
 * session, the last release frees them. An operator can also force a release, which the client
 * detects on its next fenced write. {@link #isHeld()} is therefore only the client's belief and can
 * be outdated immediately. Protect writes with {@link #fence()}.
 */
public final class Held implements AutoCloseable {
  private final DefaultSession session;
  private final Claim claim;
  private final SortedMap<String, Long> tokens;
  private final @Nullable ApiResponse response;
  private final AtomicBoolean released = new AtomicBoolean();

  /** Creates a grant. The response is null if the session already held the claim. */
  Held(
      DefaultSession session,
      Claim claim,
      SortedMap<String, Long> tokens,
      @Nullable ApiResponse response) {
    this.session = session;
    this.claim = claim;
    this.response = response;
    this.tokens = Collections.unmodifiableSortedMap(tokens);
  }

  /**
   * Returns the fencing token, which is greater than that of every earlier holder. For an election
   * it is the term. For locks that were granted at different times it is the newest token.
   */
  public long token() {
    return Collections.max(tokens.values());
  }

  /** Returns the fencing token of each lock, by name. */
  public Map<String, Long> tokens() {
    SortedMap<String, Long> byName = new TreeMap<>();
    tokens.forEach((key, token) -> byName.put(Claim.name(key), token));
    return Collections.unmodifiableSortedMap(byName);
  }

  /** Returns whether, as far as the client knows, the session is alive and still holds this. */
  public boolean isHeld() {
    return !released.get() && session.isAlive() && session.holdings().has(tokens);
  }

  /** Returns a fence for writes that must be applied only while this is held. */
  public Fence fence() {
    return new Fence(this, tokens);
  }

  /**
   * Releases this acquisition and waits for the acknowledgement. Sends no request if the session
   * still holds the claim through another acquisition. Later calls do nothing.
   *
   * @throws MusterException {@link MusterException#UNAVAILABLE} if no server responds within the
   *     operation timeout. It then counts as released, and the client keeps retrying while the
   *     session is alive
   */
  public void release() {
    session.releases().await(claim, releaseAsync());
  }

  /** Starts the release. The result completes when a server acknowledges it. */
  CompletableFuture<@Nullable Void> releaseAsync() {
    return markReleased()
        ? session.releases().releaseAsync(claim, tokens)
        : CompletableFuture.completedFuture(null);
  }

  /** Calls {@link #release()}. */
  @Override
  public void close() {
    release();
  }

  /** Marks this as released, or returns false if it already was. The caller sends the request. */
  boolean markReleased() {
    return !released.getAndSet(true);
  }

  String cluster() {
    return session.cluster();
  }

  DefaultSession session() {
    return session;
  }

  Claim claim() {
    return claim;
  }

  SortedMap<String, Long> tokensByKey() {
    return tokens;
  }

  /** Returns the body of the response that granted the claim. */
  JsonBody grantBody() {
    return response == null ? new JsonBody(Map.of()) : JsonBody.of(response);
  }

  /** Records that the servers rejected these tokens as stale. The others remain held. */
  void markLost(Map<String, Long> stale) {
    session.holdings().markLost(stale);
  }

  @Override
  public String toString() {
    return fence().value();
  }
}
