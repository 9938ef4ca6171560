package dev.muster.coordination.sync;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;

/**
 * A condition on a write: the session that got this fencing token must still hold the synchronizer
 * at commit. The log orders tokens without clocks, so a holder that was paused cannot overwrite its
 * successor's work.
 *
 * <p>See M. Kleppmann, "How to do distributed locking" (2016), and Chubby's sequencers (Burrows,
 * OSDI 2006, 2.4).
 */
public record Fence(SyncKey key, long token) {
  /** Returns a guard that holds while the token is current. Fails if the token is already stale. */
  Guard guard(State state) {
    Synchronizer sync = Synchronizer.of(state, key);
    Contender holder = sync.holderWithToken(token);
    if (holder == null) {
      throw staleError()
          .with("actual", sync.holders().stream().map(Contender::revision).limit(16).toList());
    }
    return new Guard.Created(key.holderPath(holder.session()), token);
  }

  MusterException staleError() {
    return new MusterException(
            ErrorCode.STALE_TOKEN,
            "Token "
                + token
                + " of "
                + key
                + " is stale because its owner is no longer a holder. Acquire a new token and check"
                + " for changes made in the meantime.")
        .with(key.kind().text(), key.name())
        .with("token", token);
  }
}
