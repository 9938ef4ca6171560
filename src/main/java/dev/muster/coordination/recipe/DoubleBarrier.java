package dev.muster.coordination.recipe;

import dev.muster.coordination.PrimitiveKey;
import dev.muster.coordination.Primitives;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * A snapshot of a double barrier. Each member is an ephemeral node.
 *
 * <p>The barrier's own node records the creation revision of the last member that was admitted. The
 * members up to that one form the open <em>round</em>, and later members wait for the next. A round
 * ends when its last member's node is deleted, so session expiry needs no extra handling.
 */
public final class DoubleBarrier {
  private static final String MEMBER = "member-";
  private static final String ROUND_SIZE = "members";

  /** The attribute that holds the creation revision of the round's last member, or {@link #ALL}. */
  private static final String ADMITTED_UP_TO = "open-to";

  /**
   * The {@link #ADMITTED_UP_TO} value that admits every member created up to the revision that set
   * it.
   */
  private static final String ALL = "all";

  private static final Comparator<Member> BY_AGE = Comparator.comparingLong(Member::revision);

  private final @Nullable Node node;
  private final List<Member> inside = new ArrayList<>();
  private final List<Member> waiting = new ArrayList<>();
  private final int needed;

  /** Reads a double barrier from its node, which is null if the barrier is unused. */
  public DoubleBarrier(@Nullable Node node) {
    this.node = node;
    long admittedUpTo = admittedUpTo(node);
    int roundSize = 0;
    for (Node child : Primitives.children(node, MEMBER).values()) {
      Member member = Member.of(child);
      (member.revision() <= admittedUpTo ? inside : waiting).add(member);
      roundSize = Integer.parseInt(child.attributes().getOrDefault(ROUND_SIZE, "0"));
    }
    this.needed = roundSize;
    inside.sort(BY_AGE);
    waiting.sort(BY_AGE);
  }

  private static long admittedUpTo(@Nullable Node node) {
    String text = node == null ? null : node.attributes().get(ADMITTED_UP_TO);
    if (node == null || text == null) {
      return 0;
    }
    return text.equals(ALL) ? node.stat().modifiedRevision() : Long.parseLong(text);
  }

  /** A member, with the revision at which it entered. */
  public record Member(long session, long revision, long enteredMillis) {
    static Member of(Node node) {
      return new Member(
          Primitives.owner(node), node.stat().createdRevision(), node.stat().createdMillis());
    }
  }

  /** Reads a double barrier, or fails if the namespace does not exist. */
  public static DoubleBarrier of(State state, PrimitiveKey key) {
    return new DoubleBarrier(key.find(state));
  }

  public boolean isOpen() {
    return !inside.isEmpty();
  }

  /** Returns the revision that opened the current round, or 0 if none is open. */
  public long round() {
    return node == null || inside.isEmpty() ? 0 : node.stat().modifiedRevision();
  }

  /** Returns the remaining members of the open round, in order of arrival. */
  public List<Member> inside() {
    return inside;
  }

  /** Returns the members that wait for the next round, in order of arrival. */
  public List<Member> waiting() {
    return waiting;
  }

  /** Returns the size of a round, on which all members agree, or 0 if there are no members. */
  public int needed() {
    return needed;
  }

  public int members() {
    return inside.size() + waiting.size();
  }

  /** Returns the number of members that have not left the round. */
  public int remaining(long round) {
    return round() == round ? inside.size() : 0;
  }

  boolean isInside(long session) {
    return inside.stream().anyMatch(member -> member.session() == session);
  }

  boolean isWaiting(long session) {
    return waiting.stream().anyMatch(member -> member.session() == session);
  }

  /**
   * Returns whether enough members wait and no round is open, which happens after a session
   * expires.
   */
  public boolean canOpen() {
    return !isOpen() && needed > 0 && waiting.size() >= needed;
  }

  public static Path memberPath(PrimitiveKey key, long session) {
    return key.path().child(MEMBER + SessionId.format(session));
  }

  static PSortedMap<String, String> attributes(int needed) {
    return TreePMap.singleton(ROUND_SIZE, Integer.toString(needed));
  }

  /** Returns the change that opens a round for the members that have waited longest. */
  Change open(PrimitiveKey key) {
    long last = waiting.get(needed - 1).revision();
    return new Change.SetAttributes(
        key.path(), TreePMap.singleton(ADMITTED_UP_TO, Long.toString(last)));
  }

  /**
   * Returns the change that opens a round for all members, including one created in the same
   * transaction.
   */
  static Change openToAll(PrimitiveKey key) {
    return new Change.SetAttributes(key.path(), TreePMap.singleton(ADMITTED_UP_TO, ALL));
  }
}
