package dev.muster.config.secret;

import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;

/** Keeps the {@link Encryptor} caught up. */
public final class EncryptionTask extends Job {
  static final long INTERVAL_MILLIS = 1_000;

  /** After a failure, such as an outage of the key service. */
  static final long RETRY_MILLIS = 60_000;

  private final Encryptor encryptor;
  private boolean hasCaughtUp;

  public EncryptionTask(Leadership leader, Encryptor encryptor) {
    super(leader, "the search for secrets in plain text");
    this.encryptor = encryptor;
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= (hasCaughtUp && !hasFailed() ? INTERVAL_MILLIS : RETRY_MILLIS);
  }

  @Override
  protected void run(State state) {
    hasCaughtUp = encryptor.catchUp();
  }
}
