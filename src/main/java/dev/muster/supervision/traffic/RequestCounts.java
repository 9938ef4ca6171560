package dev.muster.supervision.traffic;

import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The requests that one or more processes have served. A request that hangs is counted before its
 * status is known, so over a short time the other counts can exceed {@code all}.
 *
 * @param slower how many took longer than each of the {@link #BOUNDS_MILLIS}
 */
public record RequestCounts(long all, long serverErrors, long clientErrors, List<Long> slower) {
  /** The latency buckets. Clients and stored baselines depend on these values. */
  public static final List<Integer> BOUNDS_MILLIS = List.of(15, 60, 250, 1_000, 2_500, 10_000);

  /** The number of counts. */
  static final int SIZE = 3 + BOUNDS_MILLIS.size();

  public static final RequestCounts NONE =
      new RequestCounts(0, 0, 0, Collections.nCopies(BOUNDS_MILLIS.size(), 0L));

  static RequestCounts ofArray(long[] values, int offset) {
    Long[] slower = new Long[BOUNDS_MILLIS.size()];
    for (int i = 0; i < slower.length; i++) {
      slower[i] = values[offset + 3 + i];
    }
    return new RequestCounts(
        values[offset], values[offset + 1], values[offset + 2], List.of(slower));
  }

  /** Returns all counts in the order of their declaration, after {@code offset} zeros. */
  long[] toArray(int offset) {
    long[] values = new long[offset + SIZE];
    values[offset] = all;
    values[offset + 1] = serverErrors;
    values[offset + 2] = clientErrors;
    for (int i = 0; i < slower.size(); i++) {
      values[offset + 3 + i] = slower.get(i);
    }
    return values;
  }

  /** Returns the stored form. */
  public String encode() {
    return LongStream.of(toArray(0)).mapToObj(String::valueOf).collect(Collectors.joining(","));
  }

  public static RequestCounts decode(String text) {
    return ofArray(Stream.of(text.split(",", -1)).mapToLong(Long::parseLong).toArray(), 0);
  }

  public RequestCounts plus(RequestCounts other) {
    Long[] sums = new Long[slower.size()];
    for (int i = 0; i < sums.length; i++) {
      sums[i] = slower.get(i) + other.slower.get(i);
    }
    return new RequestCounts(
        all + other.all,
        serverErrors + other.serverErrors,
        clientErrors + other.clientErrors,
        List.of(sums));
  }
}
