package dev.muster.store.leader;

/**
 * Skips the ticks of a task that keeps throwing. The task's clock stands still meanwhile, as during
 * a pause of the process, so none of its timers ends early.
 */
final class BackingOffTask implements LeaderTask {
  private final LeaderTask task;
  private final Backoff backoff = new Backoff();
  private long lastTickMillis;
  private long lastAttemptMillis;
  private long skippedMillis;

  BackingOffTask(LeaderTask task) {
    this.task = task;
  }

  @Override
  public void begin(LeaderTerm leaderTerm) {
    backoff.record(true);
    lastTickMillis = 0;
    lastAttemptMillis = 0;
    skippedMillis = 0;
    task.begin(leaderTerm);
  }

  @Override
  public void tick(long termMillis) {
    long elapsedMillis = termMillis - lastTickMillis;
    lastTickMillis = termMillis;
    if (termMillis - lastAttemptMillis < backoff.pauseMillis()) {
      skippedMillis += elapsedMillis;
      return;
    }
    lastAttemptMillis = termMillis;
    boolean hasSucceeded = false;
    try {
      task.tick(termMillis - skippedMillis);
      hasSucceeded = true;
    } finally {
      backoff.record(hasSucceeded);
    }
  }

  @Override
  public void end() {
    task.end();
  }
}
