package dev.muster.cli.run;

import dev.muster.cli.api.CliException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Follows the configuration that a running program is served, and reports what it uses. */
final class RunWatch {
  /** The cause may name the keys of a secret item, so it is not part of the report. */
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

  /** Whether the reports may have changed since they were last sent. */
  private final AtomicBoolean needsReport = new AtomicBoolean(true);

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
    this.losesKeys = served != null && served.losesKeysOf(running);
  }

  void start() {
    client.repeat("read the configuration", this::poll);
    client.repeat("report", this::report);
  }

  RunValues latest() {
    return Objects.requireNonNullElse(served, running);
  }

  RunValues inUse() {
    return inUse;
  }

  /** Returns the time since the latest version arrived, or 0 unless the program runs its values. */
  long settledNanos() {
    return running.hasVariablesOf(served) ? System.nanoTime() - updatedNanos : 0;
  }

  boolean losesKeys() {
    return losesKeys;
  }

  /** Notes that the program has started, however late. */
  synchronized void markUp() {
    isUp = true;
    needsReport.set(true);
    if (running.hasVariablesOf(served)) {
      failure = null;
    }
  }

  /**
   * Notes that the program does not start. If it runs older values in place of the served ones,
   * this clears those of the blame.
   */
  synchronized void markOverdue(RunFailure overdue) {
    failure = running.hasVariablesOf(served) ? overdue : null;
    needsReport.set(true);
  }

  private void poll() throws IOException {
    RunValues known = served;
    if (needsRead || known == null || !known.response().cluster().equals(client.api.cluster())) {
      // An unconditional read would count as a start, and could take a canary's seat.
      update(client.read(client.effective().linearizable().header("If-None-Match", "\"0\"")));
      needsRead = false;
    } else {
      needsRead = true; // After an error, the server may have replaced a report.
      try {
        needsRead = client.api.isModified(client.effective().waiting(30), known.response().etag());
      } catch (CliException failure) {
        // Only the ETag keeps a namespace that is created again from sending an empty version.
        needsRead = !failure.lacksNamespace();
        throw failure;
      }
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
    needsReport.set(true);
  }

  private void report() {
    RunValues values = needsReport.getAndSet(false) ? served : null;
    try {
      if (values != null) {
        client.report(values, reportsOn(values));
      }
    } catch (CliException e) {
      needsReport.set(true);
      throw e;
    }
  }

  private synchronized List<RunReport> reportsOn(RunValues values) {
    Map<String, RunReport> byItem = new LinkedHashMap<>();
    RunReport.of(running, values).stream()
        .filter(each -> isUp || each.restart())
        .forEach(each -> byItem.put(each.name(), each));
    RunFailure reported = values.problem() == null ? failure : RunFailure.UNUSABLE;
    if (reported != null) {
      RunReport.ofFailure(values, inUse, reported).forEach(each -> byItem.put(each.name(), each));
    }
    return List.copyOf(byItem.values());
  }
}
