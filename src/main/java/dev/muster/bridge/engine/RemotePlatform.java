package dev.muster.bridge.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The client for a registry that also runs the applications, and so knows more than their
 * addresses.
 */
public interface RemotePlatform extends RemoteRegistry {
  /**
   * What a platform has done in a pass. It takes the place of the exports in the status.
   *
   * @param imports the listed instances that need a copy
   * @param exported the number of objects on the platform that are up to date
   * @param error why a part of the work failed, or null if none did
   * @param hasBacklog whether the next pass should start at once
   */
  record Reconciled(
      Listing imports,
      int exported,
      List<Problem> problems,
      @Nullable String error,
      boolean hasBacklog) {}

  /** Acts on what the latest {@link #list} has read. Each pass calls it before the imports. */
  Reconciled reconcile(SyncContext context, Bridge bridge, Listing listing);

  @Override
  default void put(RemoteInstance copy) {
    throw new RejectedCopyException("The platform lists only the instances that it runs.");
  }

  @Override
  default void remove(RemoteInstance copy) {}
}
