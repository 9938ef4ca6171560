package dev.muster.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Acquires semaphore permits for a session. */
record DefaultSemaphore(DefaultSession session, String name) implements Semaphore {
  private Claim claim(int permits) {
    return Claim.of(
        session.namespace(),
        Claim.Primitive.SEMAPHORE,
        List.of(name),
        "{\"permits\":" + permits + "}");
  }

  @Override
  public Optional<Held> tryAcquire(int permits) {
    return session.acquire(claim(permits), null);
  }

  @Override
  public Optional<Held> acquire(int permits, Duration max) {
    return session.acquire(claim(permits), max);
  }
}
