package dev.muster.migration.compare;

import dev.muster.migration.compare.ComparisonPlan.Query;
import dev.muster.migration.compare.ComparisonReport.Difference;
import dev.muster.migration.compare.ComparisonReport.Unreadable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Runs a plan's queries on both servers and collects the differences. */
public final class ServerComparison {
  public static final String MASKED = "(masked)";

  private static final int QUERIES_IN_FLIGHT_MAX = 4;
  private static final int EXCERPT_CHARS_MAX = 160;

  private final boolean showSecrets;
  private final List<Difference> differences = new ArrayList<>();
  private final List<Unreadable> unreadable = new ArrayList<>();
  private int finished;
  private int subjects;
  private int values;

  /** The result of a query on both servers. */
  private sealed interface Outcome {}

  private record Responses(
      Map<String, Map<String, ComparedValue>> old, Map<String, Map<String, ComparedValue>> muster)
      implements Outcome {}

  private record Failure(Unreadable query) implements Outcome {}

  private ServerComparison(boolean showSecrets) {
    this.showSecrets = showSecrets;
  }

  /**
   * Compares the servers.
   *
   * @param progress receives the number of finished queries and their total
   * @throws ReadException if a server is unreachable or rejects the credentials
   */
  public static ComparisonReport run(
      ComparisonPlan plan,
      Predicate<String> isExcluded,
      boolean showSecrets,
      BiConsumer<Integer, Integer> progress) {
    return new ServerComparison(showSecrets).collect(plan, isExcluded, progress);
  }

  private ComparisonReport collect(
      ComparisonPlan plan, Predicate<String> isExcluded, BiConsumer<Integer, Integer> progress) {
    List<Query> queries =
        plan.queries().stream().filter(each -> !isExcluded.test(each.name())).toList();
    queries.stream()
        .gather(Gatherers.mapConcurrent(QUERIES_IN_FLIGHT_MAX, query -> read(plan, query)))
        .forEachOrdered(outcome -> {
          switch (outcome) {
            case Responses responses -> add(responses);
            case Failure(Unreadable query) -> unreadable.add(query);
          }
          progress.accept(++finished, queries.size());
        });
    int excluded = plan.queries().size() - queries.size();
    return new ComparisonReport(
        plan.coverage(), subjects, values, excluded, differences, unreadable);
  }

  private static Outcome read(ComparisonPlan plan, Query query) {
    try {
      return new Responses(query.read().apply(plan.old()), query.read().apply(plan.muster()));
    } catch (ReadException failure) {
      if (failure.isFatal()) {
        throw failure;
      }
      String name = SecretDetector.withoutUserInfo(query.name());
      return new Failure(new Unreadable(name, String.valueOf(failure.getMessage())));
    }
  }

  private void add(Responses responses) {
    BridgeCopies.pair(responses.old, responses.muster);
    for (String subject : union(responses.old, responses.muster)) {
      compare(
          SecretDetector.withoutUserInfo(subject),
          responses.old.get(subject),
          responses.muster.get(subject));
    }
  }

  private void compare(
      String subject,
      @Nullable Map<String, ComparedValue> old,
      @Nullable Map<String, ComparedValue> muster) {
    subjects++;
    if (old == null || muster == null) {
      differences.add(
          new Difference(
              subject, null, old == null ? null : "present", muster == null ? null : "present"));
      return;
    }
    for (String key : union(old, muster)) {
      values++;
      ComparedValue left = old.get(key);
      ComparedValue right = muster.get(key);
      if (left == null || right == null || !left.text().equals(right.text())) {
        boolean masked =
            !showSecrets
                && (SecretDetector.isSensitiveName(key) || isSensitive(left) || isSensitive(right));
        differences.add(
            new Difference(
                subject,
                SecretDetector.withoutUserInfo(key),
                excerpt(left, right, masked),
                excerpt(right, left, masked)));
      }
    }
  }

  private static boolean isSensitive(@Nullable ComparedValue value) {
    return value != null
        && (value.secret().getAsBoolean() || SecretDetector.isSensitiveValue(value.text()));
  }

  /** Returns a value, or the part of a long one where it starts to differ from the other. */
  private static @Nullable String excerpt(
      @Nullable ComparedValue value, @Nullable ComparedValue other, boolean masked) {
    if (value == null || masked) {
      return value == null ? null : MASKED;
    }
    int[] text = value.text().codePoints().toArray();
    int[] otherText = other == null ? new int[0] : other.text().codePoints().toArray();
    int start =
        Math.max(text.length, otherText.length) <= EXCERPT_CHARS_MAX
            ? 0
            : Math.max(0, Arrays.mismatch(text, otherText) - EXCERPT_CHARS_MAX / 4);
    int end = Math.min(text.length, start + EXCERPT_CHARS_MAX);
    return (start > 0 ? "..." : "")
        + new String(text, start, end - start)
        + (end < text.length ? "..." : "");
  }

  private static Set<String> union(Map<String, ?> left, Map<String, ?> right) {
    Set<String> keys = new TreeSet<>(left.keySet());
    keys.addAll(right.keySet());
    return keys;
  }
}
