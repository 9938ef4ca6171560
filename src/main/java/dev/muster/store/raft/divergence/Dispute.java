package dev.muster.store.raft.divergence;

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
    /** No majority is known, and either another group is closer to one or none is possible. */
    LOST,
    /** No majority is known, and this node's group may still reach one. */
    OPEN
  }

  private final String self;
  private final int memberCount;
  private final long position;
  private final long sinceNanos;
  private final Map<String, Long> hashes = new TreeMap<>();

  Dispute(String self, int memberCount, DivergenceDetector.Report own, long sinceNanos) {
    this.self = self;
    this.memberCount = memberCount;
    this.position = own.position();
    this.sinceNanos = sinceNanos;
    hashes.put(self, own.chain());
  }

  long position() {
    return position;
  }

  long ageNanos(long nowNanos) {
    return nowNanos - sinceNanos;
  }

  void record(String member, long hash) {
    hashes.put(member, hash);
  }

  void recordAgreement(String member) {
    hashes.put(member, ownHash());
  }

  boolean hasReportsFrom(Collection<String> all) {
    return hashes.keySet().containsAll(all);
  }

  /** Returns the verdict that holds whatever the missing members report. */
  Verdict verdict() {
    for (Map.Entry<Long, Integer> value : counts().entrySet()) {
      if (isMajority(value.getValue())) {
        return value.getKey() == ownHash() ? Verdict.RIGHT : Verdict.WRONG;
      }
    }
    return Verdict.OPEN;
  }

  /**
   * Returns the verdict if no more reports arrive. The largest group continues, and the leader's
   * group wins a tie.
   */
  Verdict finalVerdict(@Nullable String leader) {
    Verdict known = verdict();
    if (known != Verdict.OPEN) {
      return known;
    }
    Map<Long, Integer> counts = counts();
    int largest = Collections.max(counts.values());
    int missing = memberCount - hashes.size();
    if (!isMajority(largest + missing)) {
      return Verdict.LOST;
    }
    if (counts.getOrDefault(ownHash(), 0) < largest) {
      return Verdict.LOST;
    }
    boolean tie = Collections.frequency(counts.values(), largest) > 1;
    Long leaderHash = leader == null ? null : hashes.get(leader);
    return tie
            && leaderHash != null
            && counts.getOrDefault(leaderHash, 0) == largest
            && leaderHash != ownHash()
        ? Verdict.LOST
        : Verdict.OPEN;
  }

  private boolean isMajority(int count) {
    return count > memberCount / 2;
  }

  private long ownHash() {
    return hashes.getOrDefault(self, 0L);
  }

  private Map<Long, Integer> counts() {
    Map<Long, Integer> counts = new HashMap<>();
    hashes.values().forEach(hash -> counts.merge(hash, 1, Integer::sum));
    return counts;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    hashes.forEach((member, hash) ->
        text.append(text.isEmpty() ? "" : ", ")
            .append(member)
            .append(" has ")
            .append(Long.toHexString(hash)));
    return text.toString();
  }
}
