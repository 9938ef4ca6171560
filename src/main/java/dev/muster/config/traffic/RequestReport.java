package dev.muster.config.traffic;

import dev.muster.store.namespace.NamespaceNodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The cumulative request counts that a process sends in the header {@code Muster-Requests}. The
 * constructors and {@link #parse} throw an {@link IgnoredCountsException} if the counts are
 * malformed or impossible.
 *
 * @param namespace the namespace of the process's configuration
 * @param run a random number that changes when the counts start again from zero
 * @param snapshots one for each of the latest changes that the process applied, then one for now
 */
public record RequestReport(String namespace, long run, List<Snapshot> snapshots) {
  /** A report with this many changes may have left out earlier ones. */
  static final int CHANGES_MAX = 4;

  private static final int NUMBERS = 1 + RequestCounts.SIZE;
  private static final int DIGITS_MAX = 15;
  private static final Pattern RUN = Pattern.compile("\\p{XDigit}{1,16}");
  private static final String FORMAT =
      "The header must have a namespace, a hexadecimal run id and 1 to %d snapshots, separated by spaces."
          .formatted(CHANGES_MAX + 1);
  private static final String SNAPSHOT_FORMAT =
      "A snapshot must have %d comma-separated numbers of 1 to %d digits."
          .formatted(NUMBERS, DIGITS_MAX);

  /** The requests from the start of a run until a moment in it. */
  public record Snapshot(long uptimeMillis, RequestCounts counts) {
    static final Snapshot START = new Snapshot(0, RequestCounts.NONE);

    public Snapshot {
      require(
          counts.serverErrors() + counts.clientErrors() <= counts.all(),
          "A snapshot must not have more errors than requests.");
      long previous = counts.all();
      for (long slower : counts.slower()) {
        require(
            slower <= previous,
            "A slow request must also count in all lower bounds and in the total.");
        previous = slower;
      }
    }

    /** Returns the requests since an earlier snapshot. Fails if any number has decreased. */
    RequestCounts since(Snapshot earlier) {
      long[] added = counts.toArray();
      long[] before = earlier.counts.toArray();
      for (int i = 0; i < added.length; i++) {
        added[i] -= before[i];
        require(
            added[i] >= 0 && uptimeMillis >= earlier.uptimeMillis,
            "The numbers must not decrease within a run.");
      }
      return RequestCounts.ofArray(added);
    }

    private static Snapshot parse(String text) {
      String[] fields = text.split(",", NUMBERS);
      require(fields.length == NUMBERS, SNAPSHOT_FORMAT);
      long[] counts = new long[NUMBERS - 1];
      Arrays.setAll(counts, i -> parseNumber(fields[i + 1]));
      return new Snapshot(parseNumber(fields[0]), RequestCounts.ofArray(counts));
    }
  }

  public RequestReport {
    require(!snapshots.isEmpty() && snapshots.size() <= CHANGES_MAX + 1, FORMAT);
    for (int i = 1; i < snapshots.size(); i++) {
      var unused = snapshots.get(i).since(snapshots.get(i - 1));
    }
  }

  public static RequestReport parse(String header) {
    String[] fields = header.split(" ", -1);
    require(
        fields.length > 2 && NamespaceNodes.isName(fields[0]) && RUN.matcher(fields[1]).matches(),
        FORMAT);
    List<Snapshot> snapshots = new ArrayList<>();
    for (int i = 2; i < fields.length; i++) {
      snapshots.add(Snapshot.parse(fields[i]));
    }
    return new RequestReport(fields[0], Long.parseUnsignedLong(fields[1], 16), snapshots);
  }

  List<Snapshot> changes() {
    return snapshots.subList(0, snapshots.size() - 1);
  }

  Snapshot now() {
    return snapshots.get(snapshots.size() - 1);
  }

  private static long parseNumber(String text) {
    require(!text.isEmpty() && text.length() <= DIGITS_MAX, SNAPSHOT_FORMAT);
    for (int i = 0; i < text.length(); i++) {
      require(text.charAt(i) >= '0' && text.charAt(i) <= '9', SNAPSHOT_FORMAT);
    }
    return Long.parseLong(text);
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IgnoredCountsException(rule);
    }
  }
}
