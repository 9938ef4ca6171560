package dev.muster.cli.run;

import dev.muster.client.internal.agent.Verdict;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Follows the configuration that a running program is served, and reports what it uses. */
final class RunWatch {
  private final RunClient client;

  final RunValues running;

  /** Null after a start from the cache, until Muster responds. */
  private volatile @Nullable RunValues served;

  /** The latest version that has the running variables. */
  private volatile RunValues inUse;

  /** Why the program has failed with the served variables, if it has. */
  private @Nullable RunFailure failure;

  private boolean isUp;
  private volatile boolean losesKeys;
  private volatile long updatedNanos = System.nanoTime();

  /** Only the polling thread uses it. */
  private boolean needsRead;

  RunWatch(
      RunClient client,
      RunValues running,
      @Nullable RunValues served,
      @Nullable RunFailure failure) {
    this.client = client;
    this.running = running;
    this.inUse = running;
    this.served = served;
    this.failure = failure;
    this.needsRead = served == null;
    this.losesKeys = served != null && served.losesKeysOf(running);
  }

  void start() {
    client.configuration.confirm();
    client.repeat("read the configuration", this::poll);
    report();
  }

  RunValues latest() {
    return Objects.requireNonNullElse(served, running);
  }

  RunValues inUse() {
    return inUse;
  }

  /** Returns the time since the latest version arrived, or 0 unless the program runs its values. */
  long settledMillis() {
    return running.hasVariablesOf(served)
        ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - updatedNanos)
        : 0;
  }

  boolean losesKeys() {
    return losesKeys;
  }

  /** Notes that the program has started, however late. */
  synchronized void markUp() {
    isUp = true;
    if (running.hasVariablesOf(served)) {
      failure = null;
    }
    report();
  }

  /**
   * Notes that the program does not start. If it runs older values in place of the served ones,
   * this clears those of the blame.
   */
  synchronized void markOverdue(RunFailure overdue) {
    failure = running.hasVariablesOf(served) ? overdue : null;
    report();
  }

  private void poll() throws InterruptedException {
    if (needsRead) {
      update(client.read(false));
      needsRead = false;
    } else {
      needsRead = true; // After an error, the server may have replaced a report.
      needsRead = client.agent.awaitChange(client.configuration.poll());
    }
  }

  private synchronized void update(RunValues next) {
    if (next.problem() != null) {
      client.note("Ignoring a change: " + next.problem());
    } else if (!next.hasVariablesOf(served)) {
      failure = null;
      if (!next.hasVariablesOf(running)) {
        client.note("The configuration has changed, and the program needs a restart.");
      }
    }
    losesKeys = next.losesKeysOf(running);
    if (next.hasVariablesOf(running)) {
      inUse = next;
    }
    served = next;
    updatedNanos = System.nanoTime();
    report();
  }

  private synchronized void report() {
    RunValues values = served;
    if (values == null) {
      return;
    }
    Map<String, Verdict> verdicts = RunReport.of(running, values);
    verdicts.values().removeIf(verdict -> !isUp && !verdict.needsRestart());
    // A problem may name the keys of a secret item, so it is not part of the report.
    RunFailure reported = values.problem() == null ? failure : RunFailure.UNUSABLE;
    if (reported != null) {
      verdicts.putAll(RunReport.ofFailure(values, inUse, reported));
    }
    client.report(values, verdicts);
  }
}
