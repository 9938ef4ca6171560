package dev.muster.config.traffic;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The requests that one or more processes have served. A request that hangs is counted before its
 * status is known, so over a short time the other counts can exceed {@code all}.
 *
 * @param slower how many took longer than each of the {@link #BOUNDS_MILLIS}
 */
public record RequestCounts(long all, long serverErrors, long clientErrors, List<Long> slower) {
  /** The latency buckets. Clients and stored baselines depend on these values. */
  public static final List<Integer> BOUNDS_MILLIS = List.of(15, 60, 250, 1_000, 2_500, 10_000);

  /** The length of {@link #toArray}. */
  static final int SIZE = 3 + BOUNDS_MILLIS.size();

  public static final RequestCounts NONE =
      new RequestCounts(0, 0, 0, Collections.nCopies(BOUNDS_MILLIS.size(), 0L));

  static RequestCounts ofArray(long[] values) {
    Long[] slower = new Long[BOUNDS_MILLIS.size()];
    Arrays.setAll(slower, i -> values[3 + i]);
    return new RequestCounts(values[0], values[1], values[2], List.of(slower));
  }

  /** Returns all counts in the order of their declaration. */
  long[] toArray() {
    long[] values = Arrays.copyOf(new long[] {all, serverErrors, clientErrors}, SIZE);
    for (int i = 0; i < slower.size(); i++) {
      values[3 + i] = slower.get(i);
    }
    return values;
  }

  public RequestCounts plus(RequestCounts other) {
    return new RequestCounts(
        all + other.all,
        serverErrors + other.serverErrors,
        clientErrors + other.clientErrors,
        IntStream.range(0, slower.size())
            .mapToObj(i -> slower.get(i) + other.slower.get(i))
            .toList());
  }
}
