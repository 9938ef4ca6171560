package dev.muster.bridge.engine;

import java.util.Set;

/**
 * The client for another Muster cluster. That cluster takes many copies in one request, and keeps
 * them all under one lease, so the bridge calls {@link #export} instead of writing each copy.
 */
public interface RemoteRegion extends RemoteRegistry {
  /** Renews the bridge's lease and writes copies. The next listing shows the writes. */
  RegionExport.Exported export(RegionExport export);

  /** Returns the ids of the bridges that ran in the listed namespace at the last listing. */
  Set<String> bridgeIds();

  @Override
  default void put(RemoteInstance copy) {
    throw new UnsupportedOperationException("A region takes copies through export");
  }

  @Override
  default void remove(RemoteInstance copy) {
    throw new UnsupportedOperationException("A region takes removals through export");
  }
}
