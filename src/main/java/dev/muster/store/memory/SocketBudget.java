package dev.muster.store.memory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Divides the process's file descriptors, so that clients cannot take those that the Raft log
 * needs. A node that fails to open a log segment must stop. Thread-safe.
 */
public final class SocketBudget {
  private static final Logger LOG = Logger.getLogger("muster");
  private static final Pattern OPEN_FILES = Pattern.compile("Max open files +(\\d+)");

  /** The descriptors kept for files, other members, health checks and webhooks. */
  private static final int OWN_MAX = 1_024;

  public static final SocketBudget INSTANCE =
      new SocketBudget(limitOf(Path.of("/proc/self/limits")));

  private final int limit;
  private final int acceptedMax;
  private final int lastingMax;
  private final Semaphore lasting;
  private final Semaphore loans = new Semaphore(Heap.EXTRA_PROBES);
  private final AtomicInteger accepted = new AtomicInteger();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  public SocketBudget(int limit) {
    this.limit = limit;
    acceptedMax = limit - Math.min(OWN_MAX, limit / 4);
    // The second reserve is for connections that were accepted, but not yet admitted.
    lastingMax = acceptedMax - 2 * reserveMax();
    lasting = new Semaphore(lastingMax);
  }

  /** Reads the limit of open files. Only Linux has that file; elsewhere there is no budget. */
  static int limitOf(Path limits) {
    try {
      Matcher soft = OPEN_FILES.matcher(Files.readString(limits));
      return soft.find()
          ? (int) Math.min(Long.parseLong(soft.group(1)), Integer.MAX_VALUE)
          : Integer.MAX_VALUE;
    } catch (IOException e) {
      return Integer.MAX_VALUE;
    }
  }

  /** Counts a socket that a listener has accepted. Returns false if one must now be closed. */
  public boolean countAccepted() {
    return accepted.incrementAndGet() <= acceptedMax;
  }

  /** Returns whether so few are left that one listener's backlog must leave them to the others. */
  public boolean isShort() {
    return accepted.get() > acceptedMax - reserveMax() / 4;
  }

  public void countClosed() {
    accepted.decrementAndGet();
  }

  /** Returns how many HTTP connections beyond the lasting ones may serve a single request. */
  public int reserveMax() {
    return acceptedMax / 32;
  }

  /** Admits a connection that may stay open. If it returns true, call {@link #release} once. */
  public boolean tryAcquire() {
    boolean isAcquired = lasting.tryAcquire();
    if (!isAcquired && !hasWarned.getAndSet(true)) {
      LOG.warnf(
          "Rejecting new watches and connections, because this process may open only %d files."
              + " Raise that limit (ulimit -n), or add nodes.",
          limit);
    }
    return isAcquired;
  }

  public void release() {
    lasting.release();
  }

  /**
   * Lends a descriptor to a health check's probe, provided that half of those for clients stay
   * free. If it returns true, call {@link #giveBack} once.
   */
  public boolean tryBorrow() {
    if (lasting.availablePermits() <= lastingMax / 2 || !loans.tryAcquire()) {
      return false;
    }
    if (!lasting.tryAcquire()) {
      loans.release();
      return false;
    }
    accepted.incrementAndGet();
    return true;
  }

  public void giveBack() {
    accepted.decrementAndGet();
    lasting.release();
    loans.release();
  }
}
