package dev.muster.store.raft.log;

import dev.muster.store.raft.spi.Halt;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jboss.logging.Logger;
import org.jgroups.Address;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * The base of {@link DurableLog}: access to its files, the term and the vote. Thread-safe.
 *
 * <p>The first I/O failure calls {@link Halt}, and every later operation fails. Nothing is retried,
 * because the disk's content is unknown after a failed fsync.
 */
public abstract class AbstractDurableLog implements Log {
  private static final Logger LOG = Logger.getLogger(DurableLog.class);

  final LogOptions options;
  private volatile @Nullable Throwable failure;
  private volatile @Nullable LogFiles opened;

  AbstractDurableLog(LogOptions options) {
    this.options = options;
  }

  /** Ignores the setting, so that durability cannot be turned off at run time. */
  @Override
  public final Log useFsync(boolean on) {
    if (on != options.fsync()) {
      LOG.warnf("use_fsync=%s is ignored: the log was opened with %s", on, options.fsync());
    }
    return this;
  }

  @Override
  public final boolean useFsync() {
    return options.fsync();
  }

  @Override
  public final long currentTerm() {
    return files().vote().term();
  }

  /** Durably stores the term, which must not decrease. A new term starts without a vote. */
  @Override
  public final Log currentTerm(long term) {
    write("storing term " + term, files -> files.vote().term(term));
    return this;
  }

  @Override
  public final @Nullable Address votedFor() {
    return files().vote().vote();
  }

  /**
   * Durably stores a vote in the current term. Null is ignored: a vote cannot be withdrawn.
   *
   * @throws IllegalStateException if this node has voted for another member in this term
   */
  @Override
  public final Log votedFor(@Nullable Address member) {
    write("storing a vote", files -> files.vote().vote(member));
    return this;
  }

  /** Atomically stores a term and a vote in it. */
  public final void vote(long term, Address candidate) {
    write(
        "storing a vote in term " + term, files -> files.vote().storeTermAndVote(term, candidate));
  }

  /** Sets an action that the writing thread runs after each fsync. It must not use this log. */
  public final void afterFsync(Runnable action) {
    files().directory().afterFsync(action);
  }

  final void setFiles(LogFiles files) {
    opened = files;
  }

  final boolean isOpen() {
    return opened != null;
  }

  final boolean isUsable() {
    return opened != null && failure == null;
  }

  final void closeFiles() {
    LogFiles files = opened;
    if (files == null) {
      return;
    }
    opened = null;
    try {
      if (failure == null) {
        files.commit().fsync();
      }
    } catch (IOException e) {
      throw diskFailed("fsyncing the commit index", e);
    } finally {
      files.close();
    }
  }

  final UncheckedIOException diskFailed(String action, IOException cause) {
    String message =
        "The disk failed while %s: %s. This node is halting to avoid acknowledging lost writes."
                .formatted(action, cause)
            + " Check the disk and its free space, then restart the node.";
    halt(Halt.Reason.DISK, message, cause);
    return new UncheckedIOException(message, cause);
  }

  private void halt(Halt.Reason reason, String message, Throwable cause) {
    if (failure == null) {
      failure = cause;
      options.halt().halt(reason, message, cause);
    }
  }

  final LogFiles files() {
    LogFiles files = opened;
    if (files == null) {
      throw new IllegalStateException("The log is not open");
    }
    if (failure != null) {
      throw new IllegalStateException("The log stopped after a disk failure", failure);
    }
    return files;
  }

  final void write(String action, Write operation) {
    try {
      operation.run(files());
    } catch (IOException e) {
      throw diskFailed(action, e);
    }
  }

  final <T> T read(String action, Read<T> operation) {
    try {
      return operation.run(files());
    } catch (IOException e) {
      throw diskFailed(action, e);
    }
  }

  final @Nullable LogEntry readEntry(long index) {
    LogFiles files = files();
    try {
      return files.segments().read(index);
    } catch (IOException e) {
      throw diskFailed("reading entry " + index, e);
    } catch (DamagedLogException e) {
      // The entry was intact at startup.
      halt(Halt.Reason.UNREADABLE, String.valueOf(e.getMessage()), e);
      throw e;
    }
  }

  interface Write {
    void run(LogFiles files) throws IOException;
  }

  interface Read<T> {
    T run(LogFiles files) throws IOException;
  }
}
