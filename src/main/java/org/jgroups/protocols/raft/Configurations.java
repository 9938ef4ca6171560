package org.jgroups.protocols.raft;

import dev.muster.store.raft.membership.Configuration;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the committed configuration and the one pending in the log, and keeps the library's voter
 * list and majority in step. Confined to the Raft thread.
 *
 * <p>A configuration takes effect when it is appended (Raft dissertation, section 4.1; fault 13 in
 * docs/internals/raft.md). A committed one may also be adopted ahead of the log. That is safe
 * because a majority of its voters holds its entry, so a member without the entry cannot be elected
 * by them.
 */
@NullMarked
final class Configurations {
  private final GuardedRaft raft;
  private Consumer<Configuration> store = configuration -> {};
  private Configuration stored = Configuration.NONE;
  private Configuration committed = Configuration.NONE;
  private Configuration latest = Configuration.NONE;

  /** The index of the last appended configuration while it is uncommitted, otherwise 0. */
  private long pendingIndex;

  Configurations(GuardedRaft raft) {
    this.raft = raft;
  }

  void init(Configuration initial, Consumer<Configuration> store) {
    this.store = store;
    stored = initial;
    committed = initial;
    activate(initial, 0);
  }

  Configuration committed() {
    return committed;
  }

  /** Returns the configuration that elections and commits use. */
  Configuration latest() {
    return latest;
  }

  /** Returns whether to accept a node's messages. One whose removal is pending may still lead. */
  boolean isMember(String name) {
    return latest.contains(name) || committed.contains(name);
  }

  /** Returns whether this node founds a cluster alone and has never had another member. */
  boolean isSoleFounder() {
    return latest.version() == 0 && latest.members().size() == 1 && latest.contains(raft.raftId());
  }

  /** Returns a hash of the voters' names, never 0. */
  long votersHash() {
    return UUID.nameUUIDFromBytes(
            String.join(",", latest.voters()).getBytes(StandardCharsets.UTF_8))
        .getMostSignificantBits();
  }

  void onAppended(long index, LogEntry entry) {
    Configuration next = ConfigurationCommand.read(entry);
    if (next != null && next.version() > committed.version()) {
      adopt(latest); // A leader appends a change only after the previous one has committed.
      activate(next, index);
    }
  }

  void onCommitted(long index) {
    if (index >= pendingIndex) {
      adopt(latest);
    }
  }

  /** Reverts a pending configuration whose entry was truncated or replaced by a snapshot. */
  void onLogReplaced() {
    if (pendingIndex > raft.lastAppended() || pendingIndex <= raft.commitIndex()) {
      activate(committed, 0);
    }
  }

  /** Adopts a configuration that is known to be committed, unless it is outdated. */
  void adopt(Configuration next) {
    if (next.version() <= committed.version()) {
      return;
    }
    if (!next.contains(raft.raftId()) && raft.lastAppended() == 0) {
      reset(); // An empty node has not been removed: it is waiting to be added.
      return;
    }
    committed = next;
    if (next.version() >= latest.version()) {
      activate(next, 0);
    }
    persist();
  }

  /** Forgets the members until one of them announces a configuration that includes this node. */
  void reset() {
    committed = Configuration.NONE;
    activate(committed, 0);
    persist();
  }

  /** Stores the committed configuration, except for the intermediate ones of a log replay. */
  void persist() {
    if (raft.recovery.isRecovered() && !committed.equals(stored)) {
      store.accept(committed);
      stored = committed;
      raft.recordProgress();
    }
  }

  private void activate(Configuration next, long index) {
    latest = next;
    pendingIndex = index;
    raft.members(next.voters());
  }
}
