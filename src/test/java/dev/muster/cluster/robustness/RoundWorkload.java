package dev.muster.cluster.robustness;

import dev.muster.cluster.Await;
import dev.muster.cluster.Nemesis.Fault;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** A workload that repeats one task on its own thread, whatever fault is under way. */
abstract class RoundWorkload implements CheckedWorkload {
  final ClusterClient client;

  private final FutureTask<Void> rounds = new FutureTask<>(this::playUntilFinished, null);
  private final AtomicInteger completed = new AtomicInteger();
  private volatile boolean isFinishing;

  RoundWorkload(ClusterClient client) {
    this.client = client;
  }

  /** Creates what all rounds use. */
  void prepare() throws Exception {}

  /**
   * Plays one round. Any exception fails the test, except {@link ClusterClient.UnknownOutcome},
   * which only abandons the round.
   */
  abstract void play(int round) throws Exception;

  /** Checks what must hold once the cluster has recovered and a round is complete. */
  void checkRecovery(Fault fault) throws Exception {}

  /** Returns whether the rounds so far have tried everything that the checker needs. */
  boolean hasPlayedEnough() {
    return true;
  }

  /** Waits for the effects of the last round. */
  void settle() throws Exception {}

  @Override
  public final void start() throws Exception {
    client.setAwaited(true);
    prepare();
    client.setAwaited(false);
    Thread.ofPlatform().daemon().name(getClass().getSimpleName()).start(rounds);
  }

  private void playUntilFinished() {
    for (int round = 1; !rounds.isDone() && !(isFinishing && hasPlayedEnough()); round++) {
      try {
        play(round);
        completed.incrementAndGet();
      } catch (ClusterClient.UnknownOutcome abandoned) {
        // The next round uses other names.
      } catch (Exception failure) {
        throw new AssertionError("round " + round + " failed", failure);
      }
    }
  }

  @Override
  public final void afterFault(Fault fault) throws Exception {
    client.setAwaited(true);
    int before = completed.get();
    Await.until(this + " completes a round", () -> completed.get() > before || rounds.isDone());
    if (rounds.isDone()) {
      rounds.get();
    }
    checkRecovery(fault);
    client.setAwaited(false);
  }

  @Override
  public final void finish() throws Exception {
    isFinishing = true;
    client.setAwaited(true);
    rounds.get(ClusterClient.RECOVERS_WITHIN.toSeconds(), TimeUnit.SECONDS);
    settle();
  }

  @Override
  public void close() {
    rounds.cancel(true);
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + " after " + completed + " rounds";
  }
}
