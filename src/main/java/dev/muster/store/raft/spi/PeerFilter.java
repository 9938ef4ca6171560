package dev.muster.store.raft.spi;

import org.jgroups.Address;

/** Decides which processes take part in Raft, by the release that they run. Thread-safe. */
public interface PeerFilter {
  PeerFilter NONE = new PeerFilter() {};

  /** Returns whether the process may vote, lead and replicate. */
  default boolean isAdmitted(Address process) {
    return true;
  }

  /** Returns whether even pings must stop. They are needed to find out a process's release. */
  default boolean isRefused(Address process) {
    return false;
  }

  /** Reports a ping in a format that no supported release sends. */
  default void onOutdatedPing(Address process) {}
}
