package org.jgroups.protocols.raft;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Appends entries to the log and applies the committed ones. Confined to the Raft thread. */
@NullMarked
final class EntryPipeline {
  private final GuardedRaft raft;

  EntryPipeline(GuardedRaft raft) {
    this.raft = raft;
  }

  /** Appends and fsyncs the entries. */
  void append(List<LogEntry> entries) {
    LogEntries list = new LogEntries();
    entries.forEach(list::add);
    long index = raft.last_appended + 1;
    long expected = raft.last_appended + entries.size();
    raft.append(index, list);
    if (raft.last_appended != expected) {
      throw new IllegalStateException(
          "The log ends at %d after an append up to %d".formatted(raft.last_appended, expected));
    }
    for (LogEntry entry : entries) {
      raft.configurations.onAppended(index++, entry);
    }
  }

  void commitTo(long index) {
    if (index > raft.commit_index) {
      raft.commitLogTo(index, false);
    }
  }

  /** Called back by {@link RAFT#commitLogTo}, which then stores the commit index. */
  void applyTo(long to) {
    while (raft.commit_index < to) {
      LogEntry entry = get(raft.commit_index + 1);
      if (!entry.internal()) {
        raft.machine().setIndex(raft.commit_index + 1);
        raft.machine().apply(entry.command(), entry.offset(), entry.length(), false);
      }
      raft.commit_index++;
      raft.identity.onStateChanged();
      raft.recordProgress();
    }
    raft.configurations.onCommitted(raft.commit_index);
  }

  LogEntry get(long index) {
    LogEntry entry = raft.log_impl.get(index);
    if (entry == null) {
      throw new IllegalStateException(
          "Entry %d is not in the log, which has %d to %d"
              .formatted(index, raft.log_impl.firstAppended(), raft.log_impl.lastAppended()));
    }
    return entry;
  }
}
