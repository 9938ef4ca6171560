package dev.muster.protocol.zookeeper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Runs the same steps on a reference server and a server under test, and reports the first
 * difference.
 */
final class Comparison {
  private static final Duration SHRINKING_MAX = Duration.ofSeconds(60);

  private final Contestant model;
  private final Contestant judged;
  private final String parent;
  private long runs = System.currentTimeMillis();
  private long shrinkUntilNanos;

  Comparison(Contestant model, Contestant judged) {
    this(model, judged, "");
  }

  /** Runs the steps under {@code parent}, which must exist on both servers. */
  Comparison(Contestant model, Contestant judged, String parent) {
    this.parent = parent;
    this.model = model;
    this.judged = judged;
  }

  /** The first response that differs, and the steps that reproduce it. */
  record Difference(List<Step> steps, int at, String expected, String actual) {
    Difference seenOnce() {
      return new Difference(steps, at, expected, actual + "\n(did not reproduce on a second run)");
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < steps.size(); i++)
        text.append(i == at ? "> #" : "  #")
            .append(i)
            .append(' ')
            .append(steps.get(i))
            .append('\n');
      if (at >= steps.size()) text.append("> the clients close their sessions\n");
      return text + "expected:\n" + expected.indent(4) + "but was:\n" + actual.indent(4);
    }
  }

  /** Returns the first difference that the steps cause, shrunk to as few steps as possible. */
  Optional<Difference> of(List<Step> steps) {
    return difference(steps).map(this::shrunk);
  }

  private Optional<Difference> difference(List<Step> steps) {
    String root = parent + "/run-" + ++runs + "/top";
    CompletableFuture<List<String>> expected =
        CompletableFuture.supplyAsync(() -> Run.of(steps, model, root));
    List<String> actual = Run.of(steps, judged, root);
    return IntStream.range(0, actual.size())
        .filter(i -> !actual.get(i).equals(expected.join().get(i)))
        .mapToObj(i -> new Difference(steps, i, expected.join().get(i), actual.get(i)))
        .findFirst();
  }

  /**
   * Shrinks a failing case by removing ranges of steps, then single steps, then single requests.
   */
  private Difference shrunk(Difference found) {
    shrinkUntilNanos = System.nanoTime() + SHRINKING_MAX.toNanos();
    int end = Math.min(found.at() + 1, found.steps().size());
    Optional<Difference> again = difference(found.steps().subList(0, end));
    if (again.isEmpty()) return found.seenOnce();
    Difference best = again.get();
    for (int size = Math.max(1, end / 2); size > 0; size /= 2)
      for (int from = 0; from < best.steps().size(); ) {
        Difference fewer = orBest(without(best.steps(), from, size), best);
        if (fewer == best) from += size;
        best = fewer;
      }
    for (int i = 0; i < best.steps().size(); i++)
      for (int part = 0; best.steps().get(i) instanceof Step.Requests step; ) {
        if (step.requests().size() == 1 || part == step.requests().size()) break;
        List<Step> steps = new ArrayList<>(best.steps());
        steps.set(i, new Step.Requests(step.client(), without(step.requests(), part, 1)));
        Difference fewer = orBest(steps, best);
        if (fewer == best) part++;
        best = fewer;
      }
    return best;
  }

  private Difference orBest(List<Step> fewer, Difference best) {
    return System.nanoTime() < shrinkUntilNanos ? difference(fewer).orElse(best) : best;
  }

  private static <T> List<T> without(List<T> all, int from, int size) {
    List<T> fewer = new ArrayList<>(all);
    fewer.subList(from, Math.min(from + size, all.size())).clear();
    return fewer;
  }
}
