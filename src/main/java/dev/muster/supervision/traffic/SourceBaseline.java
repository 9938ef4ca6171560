package dev.muster.supervision.traffic;

import dev.muster.supervision.traffic.SourceCounts.Count;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How often each source usually fails in one or more processes. Immutable.
 *
 * @param silent the sample of any source that has had no event
 */
public record SourceBaseline(
    SourceSample silent, Map<Source, SourceSample> bySource, LogLevels levels) {
  public static final SourceBaseline NONE =
      new SourceBaseline(SourceSample.NONE, Map.of(), LogLevels.ALL_ON);

  private static final long PAST_MILLIS = 600_000;

  /** Processes may each name other sources. Their sum keeps those with the most failures. */
  private static final int SOURCES_MAX = 40;

  /** Returns how a process was doing in the last ten minutes of some intervals. */
  public static SourceBaseline measure(List<Interval> intervals) {
    List<Interval> past = latest(intervals, PAST_MILLIS);
    if (past.isEmpty()) {
      return NONE;
    }
    long millis = past.stream().mapToLong(each -> each.toMillis() - each.fromMillis()).sum();
    long requests = past.stream().mapToLong(each -> each.counts().all()).sum();
    return new SourceBaseline(
        new SourceSample(millis, requests, Count.NONE),
        SourceSample.sources(past).stream()
            .collect(
                Collectors.toMap(
                    source -> source, source -> usual(source, SourceSample.series(source, past)))),
        Objects.requireNonNull(past.get(past.size() - 1).levels()));
  }

  /** Returns the intervals with known sources that end within some time of the last such one. */
  static List<Interval> latest(List<Interval> intervals, long millis) {
    List<Interval> known = intervals.stream().filter(each -> each.sources() != null).toList();
    return known.stream()
        .filter(each -> each.toMillis() > known.get(known.size() - 1).toMillis() - millis)
        .toList();
  }

  /**
   * Adds up the latest steady stretch of a series, and the earlier ones that resemble it. An outage
   * thus becomes the baseline while it lasts, and is left out once it is over.
   */
  private static SourceSample usual(Source source, List<SourceSample> series) {
    if (series.stream().allMatch(each -> each.failures() == 0)) {
      return SourceSample.sum(series);
    }
    SourceSample usual = SourceSample.NONE;
    for (int end = series.size(); end > 0; ) {
      int start =
          Stretch.latestStart(
              series.subList(0, end),
              SourceSample.NONE,
              SourceSample::plus,
              (head, tail) -> difference(source, head, tail));
      SourceSample stretch = SourceSample.sum(series.subList(start, end));
      boolean hasJustEnded =
          end == series.size()
              && !stretch.isOngoing(SourceSample.silenceMillis(series))
              && isWorse(source, stretch, SourceSample.sum(series.subList(0, start)));
      usual = hasJustEnded || differ(source, usual, stretch) ? usual : usual.plus(stretch);
      end = start;
    }
    return usual;
  }

  private static double difference(Source source, SourceSample first, SourceSample second) {
    return Math.max(
        first.evidenceAgainst(source.kind(), second), second.evidenceAgainst(source.kind(), first));
  }

  private static boolean differ(Source source, SourceSample first, SourceSample second) {
    return difference(source, first, second) >= Stretch.DIFFERENT_LOG_RATIO;
  }

  private static boolean isWorse(Source source, SourceSample first, SourceSample second) {
    return first.evidenceAgainst(source.kind(), second) >= Stretch.DIFFERENT_LOG_RATIO;
  }

  public boolean isEmpty() {
    return silent.millis() == 0;
  }

  SourceSample of(Source source) {
    return bySource.getOrDefault(source, silent);
  }

  /**
   * Each run names the loggers that fail first, so a new one may name what others call the rest.
   */
  SourceSample ofNewProcess(Source source) {
    return bySource.containsKey(source) || source.kind() != Source.Kind.LOG
        ? of(source)
        : of(new Source(Source.Kind.LOG, Source.REST));
  }

  /**
   * Returns the loggers whose errors cannot be compared with later intervals, because they were
   * turned on or off. A logger without errors is left out: its level may only have become known on
   * its first use.
   */
  public List<String> skipped(List<Interval> later) {
    LogLevels now = later.isEmpty() ? null : later.get(later.size() - 1).levels();
    if (now == null || now.equals(levels)) {
      return List.of();
    }
    return Stream.concat(bySource.keySet().stream(), SourceSample.sources(later).stream())
        .filter(source -> !levels.isComparable(source, now))
        .map(Source::name)
        .distinct()
        .sorted()
        .toList();
  }

  public SourceBaseline plus(SourceBaseline other) {
    return isEmpty()
        ? other
        : new SourceBaseline(
            silent.plus(other.silent),
            combine(other, source -> of(source).plus(other.of(source))),
            levels);
  }

  /** Lets peers stand in where this past is empty, or shows an incident that is over for them. */
  public SourceBaseline correctedBy(SourceBaseline peers) {
    return isEmpty()
        ? peers
        : new SourceBaseline(
            silent,
            combine(
                peers,
                source ->
                    (isWorse(source, of(source), peers.of(source)) ? peers : this).of(source)),
            levels);
  }

  /**
   * Returns the baseline of one process: its own past for the sources in which it differed from the
   * total, as with a job that only it runs, and otherwise this larger sample.
   */
  public SourceBaseline forProcess(SourceBaseline own, SourceBaseline total) {
    if (isEmpty() || own.isEmpty()) {
      return isEmpty() ? own : this;
    }
    return new SourceBaseline(
        silent,
        combine(
            own,
            source -> (differ(source, own.of(source), total.of(source)) ? own : this).of(source)),
        own.levels);
  }

  private Map<Source, SourceSample> combine(
      SourceBaseline other, Function<Source, SourceSample> sample) {
    return Stream.concat(bySource.keySet().stream(), other.bySource.keySet().stream())
        .distinct()
        .sorted()
        .map(source -> Map.entry(source, sample.apply(source)))
        .sorted(Comparator.comparingLong(each -> -each.getValue().failures()))
        .limit(SOURCES_MAX)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Returns the stored form, which has no spaces. */
  public String encode() {
    var text = new StringJoiner(";").add("SILENT,," + encode(silent));
    new TreeMap<>(bySource)
        .forEach((source, sample) ->
            text.add(source.kind() + "," + source.name() + "," + encode(sample)));
    new TreeMap<>(levels.off()).forEach((logger, isOff) -> text.add("OFF," + logger + "," + isOff));
    return text.toString();
  }

  private static String encode(SourceSample sample) {
    Count count = sample.count();
    return Stream.of(
            sample.millis(),
            sample.requests(),
            count.failures(),
            count.calls(),
            (long) count.squares())
        .map(String::valueOf)
        .collect(Collectors.joining(","));
  }

  public static SourceBaseline decode(String text) {
    SourceSample silent = SourceSample.NONE;
    Map<Source, SourceSample> bySource = new HashMap<>();
    Map<String, Boolean> off = new HashMap<>();
    for (String entry : text.split(";", -1)) {
      String[] fields = entry.split(",", 3);
      switch (fields[0]) {
        case "SILENT" -> silent = decodeSample(fields[2]);
        case "OFF" -> off.put(fields[1], Boolean.valueOf(fields[2]));
        default ->
            bySource.put(
                new Source(Source.Kind.valueOf(fields[0]), fields[1]), decodeSample(fields[2]));
      }
    }
    return new SourceBaseline(silent, bySource, new LogLevels(off));
  }

  private static SourceSample decodeSample(String text) {
    long[] numbers = Stream.of(text.split(",", -1)).mapToLong(Long::parseLong).toArray();
    return new SourceSample(
        numbers[0], numbers[1], new Count(numbers[2], numbers[3], (double) numbers[4]));
  }
}
