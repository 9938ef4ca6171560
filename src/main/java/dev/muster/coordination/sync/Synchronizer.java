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
 * A snapshot of a lock, an election or a semaphore: its holders, waiters and lock delays.
 *
 * <p>Permits are granted in order of arrival. A waiter that cannot be served blocks those behind
 * it, so readers cannot starve a writer.
 */
public final class Synchronizer {
  private static final Comparator<Contender> BY_AGE =
      Comparator.comparingLong(Contender::revision).thenComparingLong(Contender::session);

  /** The number of holders that are reported as blocking a waiter. */
  private static final int IN_THE_WAY_MAX = 100;

  private final SyncKey key;
  private final @Nullable Node node;

  private Synchronizer(SyncKey key, @Nullable Node node) {
    this.key = key;
    this.node = node;
  }

  /** Reads a synchronizer, or fails if the namespace does not exist. An unused one is free. */
  public static Synchronizer of(State state, SyncKey key) {
    return new Synchronizer(key, key.place().find(state));
  }

  public SyncKey key() {
    return key;
  }

  /** Returns the synchronizer's node, or null if it is unused. */
  public @Nullable Node node() {
    return node;
  }

  public SyncSettings settings() {
    return SyncSettings.of(node == null ? null : node.child(SyncKey.SETTINGS));
  }

  public boolean isConfigured() {
    return node != null && node.child(SyncKey.SETTINGS) != null;
  }

  /** Fails for a semaphore whose number of permits has not been set. */
  public void requireDefined() {
    if (key.kind() == Kind.SEMAPHORE && settings().permits() == null) {
      throw new MusterException(
          ErrorCode.UNKNOWN_SEMAPHORE,
          "The " + key + " does not exist. Create it by setting its number of permits.");
    }
  }

  /** Returns the total number of permits. */
  public int capacity() {
    Integer permits = settings().permits();
    return key.kind() == Kind.SEMAPHORE ? permits == null ? 0 : permits : key.kind().capacity();
  }

  /**
   * Returns the number of available permits, which is negative if a semaphore has shrunk below its
   * use.
   */
  public long free() {
    long taken = 0;
    for (Node holder : Primitives.children(node, SyncKey.HOLDER).values()) {
      taken += Contender.permits(holder);
    }
    for (Embargo embargo : embargoes()) {
      taken += embargo.permits();
    }
    return capacity() - taken;
  }

  /** Returns the holders in the order of their grants. */
  public List<Contender> holders() {
    return all(SyncKey.HOLDER);
  }

  /** Returns the waiters in order of arrival. */
  public List<Contender> waiters() {
    return all(SyncKey.WAITER);
  }

  public @Nullable Contender holder(long session) {
    return one(key.holder(session).name());
  }

  public @Nullable Contender waiter(long session) {
    return one(key.waiter(session).name());
  }

  /** Returns the holder with this fencing token, or null if the token is stale. */
  public @Nullable Contender holderOf(long token) {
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
  public @Nullable Contender head() {
    String oldest = null;
    Node found = null;
    for (Map.Entry<String, Node> child : Primitives.children(node, SyncKey.WAITER).entrySet()) {
      long revision = child.getValue().stat().createdRevision();
      if (found == null || revision < found.stat().createdRevision()) {
        oldest = child.getKey();
        found = child.getValue();
      }
    }
    return oldest == null || found == null ? null : Contender.of(oldest, found);
  }

  /**
   * Returns the sessions that directly block a waiter: the waiter ahead of it, or else the holders
   * if too few permits are free. If nothing blocks it here, returns the blockers at the other locks
   * of its claim.
   */
  public List<Long> inTheWayOf(State state, Contender waiter) {
    List<Long> here = inTheWayOf(waiter);
    if (!here.isEmpty()) {
      return here;
    }
    Set<Long> elsewhere = new LinkedHashSet<>();
    for (String name : waiter.together().keySet()) {
      Synchronizer other = of(state, key.sibling(name));
      Contender there = other.waiter(waiter.session());
      if (there != null) {
        elsewhere.addAll(other.inTheWayOf(there));
      }
    }
    return List.copyOf(elsewhere);
  }

  private List<Long> inTheWayOf(Contender waiter) {
    Contender ahead = null;
    for (Contender other : waiters()) {
      if (BY_AGE.compare(other, waiter) < 0) {
        ahead = other;
      }
    }
    if (ahead != null) {
      return List.of(ahead.session());
    }
    return waiter.permits() <= free()
        ? List.of()
        : holders().stream().map(Contender::session).limit(IN_THE_WAY_MAX).toList();
  }

  /** Returns the active lock delays, which are the markers whose holders no longer exist. */
  public List<Embargo> embargoes() {
    List<Embargo> inForce = new ArrayList<>();
    for (Map.Entry<String, Node> child : Primitives.children(node, SyncKey.EMBARGO).entrySet()) {
      Embargo embargo = Embargo.of(child.getKey(), child.getValue());
      if (holder(embargo.session()) == null) {
        inForce.add(embargo);
      }
    }
    return inForce;
  }

  private List<Contender> all(String prefix) {
    List<Contender> found = new ArrayList<>();
    Primitives.children(node, prefix)
        .forEach((name, child) -> found.add(Contender.of(name, child)));
    found.sort(BY_AGE);
    return found;
  }

  private @Nullable Contender one(String name) {
    Node child = node == null ? null : node.child(name);
    return child == null ? null : Contender.of(name, child);
  }
}
