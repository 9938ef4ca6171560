package dev.muster.config.secret;

import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/** The leader task that keeps the {@link Encryptor} caught up. */
public final class EncryptionTask implements LeaderTask {
  static final long INTERVAL_MILLIS = 1_000;

  /** After a failure, such as an outage of the key service. */
  static final long RETRY_MILLIS = 60_000;

  private static final Logger LOG = Logger.getLogger(EncryptionTask.class);

  private final Encryptor encryptor;
  private final Executor workers;

  private long startMillis;

  /** Completes with the time from the last run's start to the next one. */
  private CompletableFuture<Long> run = CompletableFuture.completedFuture(0L);

  public EncryptionTask(Encryptor encryptor, Executor workers) {
    this.encryptor = encryptor;
    this.workers = workers;
  }

  @Override
  public void begin(LeaderTerm term) {
    startMillis = 0;
    run = CompletableFuture.completedFuture(0L);
  }

  @Override
  public void tick(long termMillis) {
    if (run.isDone() && termMillis - startMillis >= run.join()) {
      startMillis = termMillis;
      run =
          CompletableFuture.supplyAsync(encryptor::catchUp, workers)
              .exceptionally(bug -> {
                LOG.error("Secrets: failed to look for plain text", bug);
                return false;
              })
              .thenApply(isDone -> isDone ? INTERVAL_MILLIS : RETRY_MILLIS);
    }
  }

  @Override
  public void end() {}
}
