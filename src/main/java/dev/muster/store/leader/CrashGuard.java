package dev.muster.store.leader;

import dev.muster.concurrent.ExponentialBackoff;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Keeps a {@link Job} from ending one leader after the other.
 *
 * <p>A job could end the process, for example by exhausting the heap. So the job's first run in
 * each term, and each run that announces new input, is counted in the tree until it ends. A leader
 * that finds such a count waits before it starts the job, twice as long for each leader that did
 * not survive. That leaves those nodes time to restart, and an operator time to change or delete
 * the job.
 */
final class CrashGuard {
  static final Path UNFINISHED = Path.of("/muster/unfinished-jobs");
  static final long CRASH_PAUSE_MILLIS = 15_000;
  static final long CRASH_PAUSE_MILLIS_MAX = TimeUnit.HOURS.toMillis(1);

  /** Removes the count of a job that was deleted before it could finish. */
  private static final NodeLifetime COUNT_LIFETIME =
      new NodeLifetime.Ttl(TimeUnit.DAYS.toMillis(1));

  private static final Logger LOG = Logger.getLogger(CrashGuard.class);

  private final ReplicatedStore store;
  private final LeaderTerm term;
  private final String description;
  private final Path path;
  private boolean hasSurvived;
  private long pausedSinceMillis = -1;
  private boolean hasWarned;

  /** Whether the current run is counted. Only runs use this and the two sets. */
  private boolean isCounted;

  private Set<String> inputs = new HashSet<>();
  private Set<String> survivedInputs = Set.of();

  /**
   * Creates the guard of one revision of a job's settings, so new settings run at once.
   *
   * @param description identifies the job, in the log and across leaders
   */
  CrashGuard(ReplicatedStore store, LeaderTerm term, String description, long revision) {
    this.store = store;
    this.term = term;
    this.description = description;
    this.path = UNFINISHED.child(revision + "-" + Integer.toHexString(description.hashCode()));
  }

  /** Returns whether the job must not start yet. Call it in each tick in which no run is active. */
  boolean isPaused(long termMillis) {
    if (hasSurvived) {
      return false;
    }
    if (pausedSinceMillis < 0) {
      pausedSinceMillis = termMillis;
    }
    int crashes = unfinishedRuns();
    long crashPauseMillis =
        ExponentialBackoff.pauseMillis(crashes, CRASH_PAUSE_MILLIS, CRASH_PAUSE_MILLIS_MAX);
    if (crashes > 0 && !hasWarned) {
      hasWarned = true;
      LOG.warnf(
          "%d leaders in a row stopped during %s. It starts again in %d s, or when its settings change.",
          crashes, description, crashPauseMillis / 1_000);
    }
    return termMillis - pausedSinceMillis < crashPauseMillis;
  }

  /** Runs the job on the calling thread, and rethrows its failure. Blocks. */
  void run(Runnable job) {
    if (!hasSurvived) {
      count().join();
      isCounted = true;
    }
    try {
      job.run();
    } finally {
      hasSurvived = true;
      if (!inputs.isEmpty()) {
        survivedInputs = inputs;
        inputs = new HashSet<>();
      }
      if (isCounted) {
        isCounted = false;
        // This is not fenced, because a deposed leader has survived the job too.
        var _ = store.submit(new Command.Transact(List.of(), List.of(new Change.Delete(path))));
      }
    }
  }

  /**
   * Counts the current run before it works on an input, such as a commit, unless this leader has
   * just survived that input. Only the job calls this. Blocks.
   */
  void announce(String input) {
    inputs.add(input);
    if (!isCounted && !survivedInputs.contains(input)) {
      isCounted = true;
      count().exceptionally(outage -> null).join(); // The job's own writes report an outage.
    }
  }

  /** Counts this run. A rejection is ignored, so that a full cluster still runs the job. */
  private CompletableFuture<?> count() {
    int runs = hasSurvived ? 1 : unfinishedRuns() + 1;
    List<Change> changes =
        List.of(
            new Change.Ensure(UNFINISHED, NodeLifetime.persistent()),
            new Change.Ensure(path, COUNT_LIFETIME),
            new Change.SetData(path, Bytes.utf8(Integer.toString(runs))));
    return store.submit(new Command.Transact(List.of(term.fence()), changes));
  }

  private int unfinishedRuns() {
    Node count = store.local().tree().find(path);
    return count == null ? 0 : Integer.parseInt(count.data().utf8());
  }
}
