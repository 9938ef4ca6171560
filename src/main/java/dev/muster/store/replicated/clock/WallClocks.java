package dev.muster.store.replicated.clock;

import dev.muster.store.core.Timeline;
import dev.muster.store.replicated.ClusterMembership.Role;
import dev.muster.store.replicated.ClusterStatus.Member;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The members' wall clocks, each projected from its last report. Thread-safe. */
final class WallClocks {
  private final String self;
  private final LongSupplier wallMillis;
  private final LongSupplier monotonicMillis;

  /** Each other member's wall clock minus this node's monotonic clock. */
  private final Map<String, Long> offsetsMillis = new ConcurrentHashMap<>();

  WallClocks(String self, LongSupplier wallMillis, LongSupplier monotonicMillis) {
    this.self = self;
    this.wallMillis = wallMillis;
    this.monotonicMillis = monotonicMillis;
  }

  void record(String member, long millis) {
    offsetsMillis.put(member, millis - monotonicMillis.getAsLong());
  }

  /** Forgets the members that are unreachable, because they may return with another time. */
  void retainReachable(List<Member> members) {
    offsetsMillis
        .keySet()
        .retainAll(members.stream().filter(Member::reachable).map(Member::name).toList());
  }

  long ownMillis() {
    return wallMillis.getAsLong();
  }

  @Nullable Long millis(String member) {
    if (member.equals(self)) {
      return ownMillis();
    }
    Long offset = offsetsMillis.get(member);
    return offset == null ? null : monotonicMillis.getAsLong() + offset;
  }

  /** Returns the median of the known clocks. Of two, that is the earlier, which ends no timer. */
  long medianMillis() {
    long now = monotonicMillis.getAsLong();
    long[] sorted =
        LongStream.concat(
                LongStream.of(ownMillis()),
                offsetsMillis.values().stream().mapToLong(offset -> now + offset))
            .sorted()
            .toArray();
    return sorted[(sorted.length - 1) / 2];
  }

  /**
   * What a majority of the voters says about a time.
   *
   * @param correctionMillis the largest step that a majority asks for, or 0 if it asks for none
   * @param confirms whether a majority has this time
   */
  record Verdict(long correctionMillis, boolean confirms) {}

  Verdict judge(long timeMillis, List<Member> members) {
    List<Member> voters = members.stream().filter(member -> member.role() == Role.VOTER).toList();
    int quorum = voters.size() / 2 + 1;
    long[] skews =
        voters.stream()
            .map(voter -> millis(voter.name()))
            .filter(Objects::nonNull)
            .mapToLong(millis -> millis - timeMillis)
            .map(skew -> Math.abs(skew) <= Timeline.TOLERANCE_MILLIS ? 0 : skew)
            .sorted()
            .toArray();
    if (skews.length < quorum) {
      return new Verdict(0, false);
    }
    long forward = Math.max(0, skews[skews.length - quorum]);
    long backward = Math.min(0, skews[quorum - 1]);
    return new Verdict(
        forward + backward, Arrays.stream(skews).filter(skew -> skew == 0).count() >= quorum);
  }
}
