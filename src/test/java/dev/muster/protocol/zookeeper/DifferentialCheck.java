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
final class DifferentialCheck {
  private static final Duration SHRINK_TIMEOUT = Duration.ofSeconds(60);

  private final ProtocolServer reference;
  private final ProtocolServer underTest;
  private final String parent;
  private long runId = System.currentTimeMillis();
  private long shrinkUntilNanos;

  DifferentialCheck(ProtocolServer reference, ProtocolServer underTest) {
    this(reference, underTest, "");
  }

  /** Runs the steps under {@code parent}, which must exist on both servers. */
  DifferentialCheck(ProtocolServer reference, ProtocolServer underTest, String parent) {
    this.parent = parent;
    this.reference = reference;
    this.underTest = underTest;
  }

  /** The first response that differs, and the steps that reproduce it. */
  record Difference(List<ClientStep> steps, int stepIndex, String expected, String actual) {
    Difference notReproducible() {
      return new Difference(
          steps, stepIndex, expected, actual + "\n(did not reproduce on a second run)");
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < steps.size(); i++)
        text.append(i == stepIndex ? "> #" : "  #")
            .append(i)
            .append(' ')
            .append(steps.get(i))
            .append('\n');
      if (stepIndex >= steps.size()) text.append("> the clients close their sessions\n");
      return text + "expected:\n" + expected.indent(4) + "but was:\n" + actual.indent(4);
    }
  }

  /** Returns the first difference that the steps cause, shrunk to as few steps as possible. */
  Optional<Difference> findDifference(List<ClientStep> steps) {
    return difference(steps).map(this::shrink);
  }

  private Optional<Difference> difference(List<ClientStep> steps) {
    String root = parent + "/run-" + ++runId + "/top";
    CompletableFuture<List<String>> expected =
        CompletableFuture.supplyAsync(() -> ScriptRun.execute(steps, reference, root));
    List<String> actual = ScriptRun.execute(steps, underTest, root);
    return IntStream.range(0, actual.size())
        .filter(i -> !actual.get(i).equals(expected.join().get(i)))
        .mapToObj(i -> new Difference(steps, i, expected.join().get(i), actual.get(i)))
        .findFirst();
  }

  /**
   * Shrinks a failing case by removing ranges of steps, then single steps, then single requests.
   */
  private Difference shrink(Difference found) {
    shrinkUntilNanos = System.nanoTime() + SHRINK_TIMEOUT.toNanos();
    int end = Math.min(found.stepIndex() + 1, found.steps().size());
    Optional<Difference> reproduced = difference(found.steps().subList(0, end));
    if (reproduced.isEmpty()) return found.notReproducible();
    Difference best = reproduced.get();
    for (int size = Math.max(1, end / 2); size > 0; size /= 2)
      for (int from = 0; from < best.steps().size(); ) {
        Difference smaller = tryShrink(without(best.steps(), from, size), best);
        if (smaller == best) from += size;
        best = smaller;
      }
    for (int i = 0; i < best.steps().size(); i++)
      for (int part = 0; best.steps().get(i) instanceof ClientStep.Requests step; ) {
        if (step.requests().size() == 1 || part == step.requests().size()) break;
        List<ClientStep> steps = new ArrayList<>(best.steps());
        steps.set(i, new ClientStep.Requests(step.client(), without(step.requests(), part, 1)));
        Difference smaller = tryShrink(steps, best);
        if (smaller == best) part++;
        best = smaller;
      }
    return best;
  }

  private Difference tryShrink(List<ClientStep> smaller, Difference best) {
    return System.nanoTime() < shrinkUntilNanos ? difference(smaller).orElse(best) : best;
  }

  private static <T> List<T> without(List<T> all, int from, int size) {
    List<T> smaller = new ArrayList<>(all);
    smaller.subList(from, Math.min(from + size, all.size())).clear();
    return smaller;
  }
}
