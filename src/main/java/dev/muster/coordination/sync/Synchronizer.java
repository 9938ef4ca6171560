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
 * A lock, an election or a semaphore as one state has it: who holds permits, who waits for them,
 * and what is kept back of those who died.
 *
 * <p>Permits are granted in the order of arrival: the one who has waited longest gets what it
 * wants, or nobody gets anything. So a writer is not starved by readers that keep coming.
 */
public final class Synchronizer {
  private static final Comparator<Contender> BY_AGE =
      Comparator.comparingLong(Contender::revision).thenComparingLong(Contender::session);

  /** Holders that are told to be in somebody's way. */
  private static final int IN_THE_WAY_MAX = 100;

  private final SyncKey key;
  private final @Nullable Node node;

  private Synchronizer(SyncKey key, @Nullable Node node) {
    this.key = key;
    this.node = node;
  }

  /**
   * As it is in a state; one that nobody uses is free.
   *
   * @throws dev.muster.error.MusterException if the namespace does not exist
   */
  public static Synchronizer of(State state, SyncKey key) {
    return new Synchronizer(key, key.place().find(state));
  }

  public SyncKey key() {
    return key;
  }

  /** Its node; absent if nobody uses it. */
  public @Nullable Node node() {
    return node;
  }

  public SyncSettings settings() {
    return SyncSettings.of(node == null ? null : node.child(SyncKey.SETTINGS));
  }

  /** Whether something was set of it. */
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

  /** How many permits there are, held or free. */
  public int capacity() {
    Integer permits = settings().permits();
    return key.kind() == Kind.SEMAPHORE ? permits == null ? 0 : permits : key.kind().capacity();
  }

  /** How many permits may be granted now; fewer than none if a semaphore was made smaller. */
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

  // ---- who

  /** Who holds permits, in the order in which they were granted. */
  public List<Contender> holders() {
    return all(SyncKey.HOLDER);
  }

  /** Who waits, in the order in which they came. */
  public List<Contender> waiters() {
    return all(SyncKey.WAITER);
  }

  /** The holder that a session is; absent if it is none. */
  public @Nullable Contender holder(long session) {
    return one(key.holder(session).name());
  }

  /** The waiter that a session is; absent if it is none. */
  public @Nullable Contender waiter(long session) {
    return one(key.waiter(session).name());
  }

  /** The holder that a token was given to; absent if there is none any more. */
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

  /** Who is next; absent if nobody waits. */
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
   * The sessions that have to go before a waiter is granted it: the one that is ahead of it, or the
   * holders that leave no room. Where nobody is in its way here, those who are at the other locks
   * that it wants together with this one.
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

  /** What is kept back of holders that have died. */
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
