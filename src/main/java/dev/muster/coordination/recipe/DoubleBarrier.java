package dev.muster.coordination.recipe;

import dev.muster.coordination.Place;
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
 * A double barrier as one state has it. Each member is an ephemeral node. That it opened is written
 * at the barrier's own node: up to which of the members it did, in the order in which they came.
 * They are its <em>round</em>, which is open as long as one of them is there; whoever came later
 * waits for the next one. So a death needs nobody who notices it: the node is gone, and with the
 * last of them the round.
 */
public final class DoubleBarrier {
  private static final String MEMBER = "member-";
  private static final String NEEDED = "members";

  /** The revision that the last member of the round entered by; see {@link #ALL}. */
  private static final String OPEN_TO = "open-to";

  /** Open to all who were there when it opened, the one among them that opened it. */
  private static final String ALL = "all";

  private static final Comparator<Member> BY_AGE = Comparator.comparingLong(Member::revision);

  private final @Nullable Node node;
  private final List<Member> inside = new ArrayList<>();
  private final List<Member> waiting = new ArrayList<>();
  private final int needed;

  private DoubleBarrier(@Nullable Node node) {
    this.node = node;
    long openTo = openTo(node);
    int said = 0;
    for (Node child : Primitives.children(node, MEMBER).values()) {
      Member member = Member.of(child);
      (member.revision() <= openTo ? inside : waiting).add(member);
      said = Integer.parseInt(child.attributes().getOrDefault(NEEDED, "0"));
    }
    this.needed = said;
    inside.sort(BY_AGE);
    waiting.sort(BY_AGE);
  }

  private static long openTo(@Nullable Node node) {
    String text = node == null ? null : node.attributes().get(OPEN_TO);
    if (node == null || text == null) {
      return 0;
    }
    return text.equals(ALL) ? node.stat().modifiedRevision() : Long.parseLong(text);
  }

  /**
   * Somebody who has entered.
   *
   * @param revision by which it did
   */
  public record Member(long session, long revision, long enteredMillis) {
    static Member of(Node node) {
      return new Member(
          Primitives.owner(node), node.stat().createdRevision(), node.stat().createdMillis());
    }
  }

  /**
   * A double barrier in a state; one that nobody uses has no members.
   *
   * @throws dev.muster.error.MusterException if the namespace does not exist
   */
  public static DoubleBarrier of(State state, Place place) {
    return of(place.find(state));
  }

  /**
   * As {@link #of(State, Place)}.
   *
   * @param node the place's; absent if nobody uses it
   */
  public static DoubleBarrier of(@Nullable Node node) {
    return new DoubleBarrier(node);
  }

  /** Whether it is open, to those who are inside. */
  public boolean isOpen() {
    return !inside.isEmpty();
  }

  /** The revision that opened it; 0 if it is not open. */
  public long round() {
    return node == null || inside.isEmpty() ? 0 : node.stat().modifiedRevision();
  }

  /** Those of the open round who have not left, in the order in which they came. */
  public List<Member> inside() {
    return inside;
  }

  /** Those who wait that it opens for them, in the order in which they came. */
  public List<Member> waiting() {
    return waiting;
  }

  /** How many a round has, as all say who are there; 0 if nobody is. */
  public int needed() {
    return needed;
  }

  public int members() {
    return inside.size() + waiting.size();
  }

  /** How many of a round have not left. */
  public int remaining(long round) {
    return round() == round ? inside.size() : 0;
  }

  boolean isInside(long session) {
    return inside.stream().anyMatch(member -> member.session() == session);
  }

  boolean isWaiting(long session) {
    return waiting.stream().anyMatch(member -> member.session() == session);
  }

  /** Whether a round can begin with those who wait: the one before has ended by a death. */
  public boolean canOpen() {
    return !isOpen() && needed > 0 && waiting.size() >= needed;
  }

  // ---- changes

  public static Path member(Place place, long session) {
    return place.path().child(MEMBER + SessionId.format(session));
  }

  static PSortedMap<String, String> attributes(int needed) {
    return TreePMap.singleton(NEEDED, Integer.toString(needed));
  }

  /** Opens it to those who have waited longest. */
  Change open(Place place) {
    long last = waiting.get(needed - 1).revision();
    return new Change.SetAttributes(place.path(), TreePMap.singleton(OPEN_TO, Long.toString(last)));
  }

  /** Opens it to all, with one who comes in the same revision. */
  static Change openToAll(Place place) {
    return new Change.SetAttributes(place.path(), TreePMap.singleton(OPEN_TO, ALL));
  }
}
