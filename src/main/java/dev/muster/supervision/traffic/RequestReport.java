package dev.muster.supervision.traffic;

import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cumulative request counts that a process sends in the header {@code Muster-Requests}. The
 * constructors and {@link #parse} throw an {@link IgnoredCountsException} if the counts are
 * malformed or impossible.
 *
 * @param namespace the namespace of the process's configuration
 * @param run a random number that changes when the counts start again from zero
 * @param snapshots one for each of the latest changes that the process applied, then one for now
 * @param sources null if the process does not count its failures by source
 */
public record RequestReport(
    String namespace, long run, List<Snapshot> snapshots, @Nullable SourceReport sources) {
  /** A report with this many changes may have left out earlier ones. */
  static final int CHANGES_MAX = 4;

  static final int NUMBERS = 1 + RequestCounts.SIZE;
  static final String CUMULATIVE = "The numbers must not decrease within a run.";
  private static final int DIGITS_MAX = 15;
  private static final int RUN_DIGITS_MAX = 16;
  private static final String FORMAT =
      "The header must have a namespace, a hexadecimal run id and 1 to %d snapshots, separated by spaces."
          .formatted(CHANGES_MAX + 1);
  private static final String SNAPSHOT_FORMAT =
      "A snapshot must have %d comma-separated numbers of 1 to %d digits."
          .formatted(NUMBERS, DIGITS_MAX);

  /** The requests from the start of a run until a moment in it. */
  public static final class Snapshot {
    static final Snapshot START = new Snapshot(0, RequestCounts.NONE);

    /** The uptime, and then the counts. Most snapshots are only checked and passed on. */
    final long[] numbers;

    public Snapshot(long uptimeMillis, RequestCounts counts) {
      this(counts.toArray(1));
      numbers[0] = uptimeMillis;
    }

    Snapshot(long[] numbers) {
      this.numbers = numbers;
      long all = numbers[1];
      require(
          numbers[2] + numbers[3] <= all, "A snapshot must not have more errors than requests.");
      long previous = all;
      for (int i = 4; i < NUMBERS; i++) {
        require(
            numbers[i] <= previous,
            "A slow request must also count in all lower bounds and in the total.");
        previous = numbers[i];
      }
    }

    long uptimeMillis() {
      return numbers[0];
    }

    /** Returns the requests since an earlier snapshot. Fails if any number has decreased. */
    RequestCounts since(Snapshot earlier) {
      requireAfter(earlier);
      long[] added = new long[NUMBERS];
      for (int i = 0; i < NUMBERS; i++) {
        added[i] = numbers[i] - earlier.numbers[i];
      }
      return RequestCounts.ofArray(added, 1);
    }

    private void requireAfter(Snapshot earlier) {
      for (int i = 0; i < NUMBERS; i++) {
        require(numbers[i] >= earlier.numbers[i], CUMULATIVE);
      }
    }
  }

  public RequestReport {
    require(!snapshots.isEmpty() && snapshots.size() <= CHANGES_MAX + 1, FORMAT);
    for (int i = 1; i < snapshots.size(); i++) {
      snapshots.get(i).requireAfter(snapshots.get(i - 1));
    }
  }

  public RequestReport(String namespace, long run, List<Snapshot> snapshots) {
    this(namespace, run, snapshots, null);
  }

  public static RequestReport parse(String header) {
    int runStart = fieldEnd(header, 0) + 1;
    int end = fieldEnd(header, runStart);
    String namespace = header.substring(0, runStart - 1);
    require(end < header.length() && NamespaceNodes.isName(namespace), FORMAT);
    long run = parseRun(header, runStart, end);
    List<Snapshot> snapshots = new ArrayList<>(CHANGES_MAX + 1);
    while (end < header.length()) {
      int start = end + 1;
      end = fieldEnd(header, start);
      snapshots.add(new Snapshot(parseNumbers(header, start, end, ",", NUMBERS, SNAPSHOT_FORMAT)));
    }
    return new RequestReport(namespace, run, snapshots);
  }

  /** Returns the index of the next space, or else the header's length. */
  static int fieldEnd(String header, int start) {
    int space = header.indexOf(' ', start);
    return space < 0 ? header.length() : space;
  }

  private static long parseRun(String header, int start, int end) {
    require(end > start && end - start <= RUN_DIGITS_MAX, FORMAT);
    for (int i = start; i < end; i++) {
      require(HexFormat.isHexDigit(header.charAt(i)), FORMAT);
    }
    return HexFormat.fromHexDigitsToLong(header, start, end);
  }

  /** Returns this report with the header {@code Muster-Sources}. Fails like {@link #parse}. */
  public RequestReport withSources(String header) {
    return new RequestReport(namespace, run, snapshots, new SourceReport(header, snapshots.size()));
  }

  /**
   * Returns the sources' cumulative counts at one of the snapshots, or null if they are unknown.
   */
  @Nullable SourceCounts sourcesAt(Snapshot snapshot) {
    return sources == null ? null : sources.until(snapshots.indexOf(snapshot));
  }

  List<Snapshot> changes() {
    return snapshots.subList(0, snapshots.size() - 1);
  }

  Snapshot now() {
    return snapshots.get(snapshots.size() - 1);
  }

  /** Parses a part of a text as a fixed count of numbers, between which separators take turns. */
  static long[] parseNumbers(
      String text, int start, int end, String separators, int count, String rule) {
    long[] numbers = new long[count];
    int index = 0;
    int digits = 0;
    for (int i = start; i < end; i++) {
      char next = text.charAt(i);
      if (next >= '0' && next <= '9' && digits < DIGITS_MAX) {
        numbers[index] = 10 * numbers[index] + (next - '0');
        digits++;
      } else {
        require(
            next == separators.charAt(index % separators.length())
                && digits > 0
                && index < count - 1,
            rule);
        index++;
        digits = 0;
      }
    }
    require(digits > 0 && index == count - 1, rule);
    return numbers;
  }

  static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IgnoredCountsException(rule);
    }
  }
}
