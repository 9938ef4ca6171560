package dev.muster.client;

import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.Backoff;
import dev.muster.client.internal.transport.Connections;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets the watches that have failed together retry together, so that one request resumes them all.
 * Thread-safe.
 */
final class WatchRetries {
  private final Connections connections;
  private final Turns turns;
  private final Timer timer;

  /** The latest round, until it runs or is cancelled. */
  private @Nullable Round open;

  private final class Round {
    final long createdMillis = timer.nowMillis();
    final List<Runnable> polls = new ArrayList<>();
    final long minMillis;
    final long delayMillis;
    Timer.Task scheduled = () -> {};

    Round(long minMillis, long delayMillis) {
      this.delayMillis = delayMillis;
      this.minMillis = minMillis;
    }

    /** A watch that keeps failing must not impose its long delay on the others. */
    boolean accepts(long otherMinMillis, long otherMaxMillis) {
      return minMillis == otherMinMillis
          && delayMillis <= otherMaxMillis
          && timer.nowMillis() - createdMillis < SharedLongPoll.GATHER_MILLIS;
    }
  }

  WatchRetries(Connections connections, Turns turns, Timer timer) {
    this.connections = connections;
    this.turns = turns;
    this.timer = timer;
  }

  /** Schedules a watch's next poll. The backoff of a round's first watch decides for all. */
  synchronized Timer.Task schedule(Backoff backoff, long minMillis, Runnable poll) {
    long maxMillis = minMillis + backoff.jitterMaxMillis();
    long delayMillis = backoff.nextMillis(minMillis);
    Round round =
        open != null && open.accepts(minMillis, maxMillis)
            ? open
            : new Round(minMillis, delayMillis);
    round.polls.add(poll);
    if (round != open) {
      open = round;
      round.scheduled = connections.retry(delayMillis, () -> run(round));
    }
    return () -> cancel(round, poll);
  }

  private void run(Round round) {
    List<Runnable> polls;
    synchronized (this) {
      polls = List.copyOf(round.polls);
      close(round);
    }
    turns.holdDuring(() -> polls.forEach(Runnable::run));
  }

  private synchronized void cancel(Round round, Runnable poll) {
    if (round.polls.remove(poll) && round.polls.isEmpty()) {
      round.scheduled.cancel();
      close(round);
    }
  }

  private void close(Round round) {
    round.polls.clear();
    if (open == round) {
      open = null;
    }
  }
}
