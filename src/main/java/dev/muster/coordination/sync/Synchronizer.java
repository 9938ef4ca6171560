package dev.muster.coordination.sync;

import dev.muster.coordination.Primitives;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a lock, an election or a semaphore: its holders, waiters and lock delays. Its node
 * is null while it is unused.
 *
 * <p>Permits are granted in order of arrival. A waiter that cannot be served blocks those behind
 * it, so readers cannot starve a writer.
 */
public record Synchronizer(SyncKey key, @Nullable Node node) {
  private static final Comparator<Contender> BY_AGE =
      Comparator.comparingLong(Contender::revision).thenComparingLong(Contender::session);

  /** The number of holders that are reported as blocking a waiter. */
  private static final int BLOCKERS_MAX = 100;

  /** Reads a synchronizer, or fails if the namespace does not exist. An unused one is free. */
  public static Synchronizer of(State state, SyncKey key) {
    return new Synchronizer(key, key.primitiveKey().find(state));
  }

  public SyncSettings settings() {
    return SyncSettings.of(node == null ? null : node.child(SyncKey.SETTINGS));
  }

  public boolean isConfigured() {
    return node != null && node.child(SyncKey.SETTINGS) != null;
  }

  /** Fails for a semaphore whose number of permits has not been set. */
  public void requireDefined() {
    if (key.kind() == SyncKind.SEMAPHORE && settings().permits() == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_SEMAPHORE,
          "The " + key + " does not exist. Create it by setting its number of permits.");
    }
  }

  /** Returns the total number of permits. */
  public int capacity() {
    Integer permits = settings().permits();
    return key.kind() == SyncKind.SEMAPHORE ? permits == null ? 0 : permits : key.kind().capacity();
  }

  /**
   * Returns the number of available permits, which is negative if a semaphore has shrunk below its
   * use.
   */
  public long freePermits() {
    long taken = 0;
    for (Node holder : Primitives.children(node, SyncKey.HOLDER).values()) {
      taken += Contender.permits(holder);
    }
    for (LockDelayMarker marker : lockDelays()) {
      taken += marker.permits();
    }
    return capacity() - taken;
  }

  /** Returns the holders in the order of their grants. */
  public List<Contender> holders() {
    return contenders(SyncKey.HOLDER);
  }

  /** Returns the waiters in order of arrival. */
  public List<Contender> waiters() {
    return contenders(SyncKey.WAITER);
  }

  public @Nullable Contender holder(long session) {
    return contender(key.holderPath(session).name());
  }

  public @Nullable Contender waiter(long session) {
    return contender(key.waiterPath(session).name());
  }

  /** Returns the holder with this fencing token, or null if the token is stale. */
  public @Nullable Contender holderWithToken(long token) {
    for (Map.Entry<String, Node> child : Primitives.children(node, SyncKey.HOLDER).entrySet()) {
      if (child.getValue().stat().createdRevision() == token) {
        return Contender.of(child.getKey(), child.getValue());
      }
    }
    return null;
  }

  public int holdersCount() {
    return Primitives.children(node, SyncKey.HOLDER).size();
  }

  public int waitersCount() {
    return Primitives.children(node, SyncKey.WAITER).size();
  }

  /** Returns the first waiter, or null. */
  public @Nullable Contender firstWaiter() {
    return Primitives.children(node, SyncKey.WAITER).entrySet().stream()
        .min(Comparator.comparingLong(child -> child.getValue().stat().createdRevision()))
        .map(child -> Contender.of(child.getKey(), child.getValue()))
        .orElse(null);
  }

  /**
   * Returns the sessions that directly block a waiter: the waiter ahead of it, or else the holders
   * if too few permits are free. If nothing blocks it here, returns the blockers at the other locks
   * of its claim.
   */
  public List<Long> blockersOf(State state, Contender waiter) {
    List<Long> here = blockersOf(waiter);
    if (!here.isEmpty()) {
      return here;
    }
    Set<Long> elsewhere = new LinkedHashSet<>();
    for (String name : waiter.together().keySet()) {
      Synchronizer other = of(state, key.sibling(name));
      Contender otherWaiter = other.waiter(waiter.session());
      if (otherWaiter != null) {
        elsewhere.addAll(other.blockersOf(otherWaiter));
      }
    }
    return List.copyOf(elsewhere);
  }

  private List<Long> blockersOf(Contender waiter) {
    Contender ahead = null;
    for (Contender other : waiters()) {
      if (BY_AGE.compare(other, waiter) < 0) {
        ahead = other;
      }
    }
    if (ahead != null) {
      return List.of(ahead.session());
    }
    return waiter.permits() <= freePermits()
        ? List.of()
        : holders().stream().map(Contender::session).limit(BLOCKERS_MAX).toList();
  }

  /** Returns the active lock delays, which are the markers whose holders no longer exist. */
  public List<LockDelayMarker> lockDelays() {
    return Primitives.children(node, SyncKey.LOCK_DELAY).entrySet().stream()
        .map(child -> LockDelayMarker.of(child.getKey(), child.getValue()))
        .filter(marker -> holder(marker.session()) == null)
        .toList();
  }

  private List<Contender> contenders(String prefix) {
    List<Contender> found = new ArrayList<>();
    Primitives.children(node, prefix)
        .forEach((name, child) -> found.add(Contender.of(name, child)));
    found.sort(BY_AGE);
    return found;
  }

  private @Nullable Contender contender(String name) {
    Node child = node == null ? null : node.child(name);
    return child == null ? null : Contender.of(name, child);
  }
}
