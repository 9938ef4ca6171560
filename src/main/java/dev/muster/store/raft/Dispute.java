package dev.muster.store.raft;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the members' state hashes at a log index where they differ. Not thread-safe.
 *
 * <p>Only a majority of all members can outvote a node, even the leader. With a weaker rule, three
 * nodes that all differ could all discard their data.
 */
final class Dispute {

  enum Verdict {
    /** A majority has this node's hash. */
    RIGHT,
    /** A majority has another hash. */
    WRONG,
    /** No majority is known, and another group is closer to one or none is possible. */
    LOST,
    /** No majority is known, and this node's group may still reach one. */
    OPEN
  }

  private final String self;
  private final int members;
  private final long position;
  private final long sinceNanos;
  private final Map<String, Long> votes = new TreeMap<>();

  Dispute(String self, int members, DivergenceGuard.Report own, long sinceNanos) {
    this.self = self;
    this.members = members;
    this.position = own.position();
    this.sinceNanos = sinceNanos;
    votes.put(self, own.chain());
  }

  long position() {
    return position;
  }

  long ageNanos(long nowNanos) {
    return nowNanos - sinceNanos;
  }

  void vote(String member, long chain) {
    votes.put(member, chain);
  }

  void agree(String member) {
    votes.put(member, own());
  }

  boolean hasVoteOf(Collection<String> all) {
    return votes.keySet().containsAll(all);
  }

  /** Returns the verdict that holds whatever the missing members report. */
  Verdict verdict() {
    for (Map.Entry<Long, Integer> value : counts().entrySet()) {
      if (isMajority(value.getValue())) {
        return value.getKey() == own() ? Verdict.RIGHT : Verdict.WRONG;
      }
    }
    return Verdict.OPEN;
  }

  /**
   * Returns the verdict if no more reports arrive. The largest group continues, and the leader's
   * group wins a tie.
   */
  Verdict lastVerdict(@Nullable String leader) {
    Verdict known = verdict();
    if (known != Verdict.OPEN) {
      return known;
    }
    Map<Long, Integer> counts = counts();
    int most = Collections.max(counts.values());
    int unheard = members - votes.size();
    if (!isMajority(most + unheard)) {
      return Verdict.LOST;
    }
    if (counts.getOrDefault(own(), 0) < most) {
      return Verdict.LOST;
    }
    boolean draw = Collections.frequency(counts.values(), most) > 1;
    Long leading = leader == null ? null : votes.get(leader);
    return draw && leading != null && counts.getOrDefault(leading, 0) == most && leading != own()
        ? Verdict.LOST
        : Verdict.OPEN;
  }

  private boolean isMajority(int count) {
    return count > members / 2;
  }

  private long own() {
    return votes.getOrDefault(self, 0L);
  }

  private Map<Long, Integer> counts() {
    Map<Long, Integer> counts = new HashMap<>();
    votes.values().forEach(chain -> counts.merge(chain, 1, Integer::sum));
    return counts;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    votes.forEach(
        (member, chain) ->
            text.append(text.isEmpty() ? "" : ", ")
                .append(member)
                .append(" has ")
                .append(Long.toHexString(chain)));
    return text.toString();
  }
}
