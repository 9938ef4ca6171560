package dev.muster.service.coordination;

import dev.muster.coordination.sync.SyncKey;
import dev.muster.service.Action;

/** The actions that change a lock, an election or a semaphore. */
record SyncActions(Action put, Action delete, Action forceRelease) {
  static SyncActions of(SyncKey key) {
    return switch (key.kind()) {
      case LOCK -> new SyncActions(Action.LOCK_PUT, Action.LOCK_DELETE, Action.LOCK_FORCE_RELEASE);
      case ELECTION ->
          new SyncActions(
              Action.ELECTION_PUT, Action.ELECTION_DELETE, Action.ELECTION_FORCE_RELEASE);
      case SEMAPHORE ->
          new SyncActions(
              Action.SEMAPHORE_PUT, Action.SEMAPHORE_DELETE, Action.SEMAPHORE_FORCE_RELEASE);
    };
  }
}
