package dev.muster.client;

import dev.muster.client.internal.Log;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Counts the failures that a status code can hide: ERROR events by logger, and outgoing calls by
 * client. Only names and totals leave the process. Thread-safe.
 *
 * <p>The first 16 loggers and 12 clients are counted by name, and the others together. Nothing is
 * counted while the process checks and applies a change.
 *
 * <p>From {@link #start} on, the client also reports the names of the Kafka topics of which the
 * process holds partitions.
 *
 * @see RequestCounter#sources
 */
public final class SourceCounter {
  /** The name for a client that has none. */
  public static final String OTHERS = "*";

  private static final Logger LOG = new Log(SourceCounter.class);
  private static final Pattern OWN_LOGGER =
      Pattern.compile("dev\\.muster\\.(client|spring|quarkus)\\.");
  private static final int LOGGERS_MAX = 16;
  private static final int CLIENTS_MAX = 12;

  private final LongSupplier clockMillis;
  private final Table loggers = new Table(LOGGERS_MAX);
  private final Table clients = new Table(CLIENTS_MAX);
  private final AtomicInteger pauses = new AtomicInteger();

  /** Increases after each pause, so that a call can tell whether it has overlapped one. */
  private final AtomicInteger epoch = new AtomicInteger();

  /** Null before the start and after the stop. */
  private volatile @Nullable Logging logging;

  private volatile @Nullable ErrorLevels levels;
  private volatile long nextRefreshMillis = Long.MIN_VALUE;

  /** The application's logging framework. */
  @FunctionalInterface
  public interface Logging {
    /**
     * Restores the hook that calls {@link SourceCounter#errorLogged}, if a reload has removed it.
     * The client calls this around each change and before it sends counts, so it must not block.
     *
     * @return for each logger with a level of its own, whether it logs errors. The root logger has
     *     the empty name
     */
    Map<String, Boolean> refresh();
  }

  SourceCounter(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  /** Starts to count. Call it when the application is ready, since errors are common before. */
  public void start(Logging logging) {
    refresh(logging);
    this.logging = logging;
  }

  /** Stops counting, so that the errors of a shutdown do not count against a change. */
  public void stop() {
    logging = null;
  }

  /** Counts an event of level ERROR or above, unless Muster's own client has logged it. */
  public void errorLogged(@Nullable String logger) {
    String name = Objects.requireNonNullElse(logger, OTHERS);
    if (isCounting() && !OWN_LOGGER.matcher(name).lookingAt()) {
      loggers.count(name, true);
    }
  }

  /**
   * Records the start of an outgoing call, below any fallback.
   *
   * @param client the client's declared name. One with a slash may be a URL, and is not sent
   */
  public Call startCall(String client) {
    return new Call(client.contains("/") ? OTHERS : client);
  }

  /** An outgoing call. Any thread may end it, and only the first end counts. */
  public final class Call {
    private final String client;
    private final int startEpoch = epoch.get();
    private final AtomicBoolean isOpen = new AtomicBoolean(isCounting());

    private Call(String client) {
      this.client = client;
    }

    /** Ends the call with an HTTP status, which is a failure from 400. */
    public void finish(int status) {
      end(status >= 400);
    }

    /** Ends a call that got no usable response. */
    public void fail() {
      end(true);
    }

    private void end(boolean hasFailed) {
      if (isOpen.getAndSet(false) && isCounting() && startEpoch == epoch.get()) {
        clients.count(client, hasFailed);
      }
    }
  }

  boolean isStarted() {
    return logging != null;
  }

  private boolean isCounting() {
    return isStarted() && pauses.get() == 0;
  }

  void pause() {
    pauses.incrementAndGet();
  }

  void resume() {
    refreshLogging();
    epoch.incrementAndGet();
    pauses.decrementAndGet();
  }

  /** Returns the current levels, or null before the start. Call it without holding a lock. */
  @Nullable ErrorLevels refreshLogging() {
    Logging current = logging;
    if (current != null) {
      refresh(current);
    }
    return levels;
  }

  /** Spends at most 1% of the time on refreshes, since generated loggers make them slow. */
  @Nullable ErrorLevels refreshLoggingIfDue() {
    long startMillis = clockMillis.getAsLong();
    if (startMillis >= nextRefreshMillis) {
      refreshLogging();
      nextRefreshMillis = startMillis + 100 * (clockMillis.getAsLong() - startMillis);
    }
    return levels;
  }

  /** A failure keeps the last levels, because it must cost neither a heartbeat nor a change. */
  private void refresh(Logging current) {
    try {
      levels = ErrorLevels.of(current.refresh());
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.DEBUG, "Cannot read the logging configuration", e);
    }
  }

  SourceSnapshot snapshot(@Nullable ErrorLevels levelsUntilNow) {
    return new SourceSnapshot(loggers.totals(), clients.totals(), levelsUntilNow);
  }

  /** The counts of a bounded number of names. A name keeps its place, so no total decreases. */
  private static final class Table {
    private record Row(LongAdder failed, LongAdder succeeded) {
      Row() {
        this(new LongAdder(), new LongAdder());
      }
    }

    private final Row others = new Row();
    private final Map<String, Row> rows = new ConcurrentHashMap<>(Map.of(OTHERS, others));
    private final int namesMax;

    Table(int namesMax) {
      this.namesMax = namesMax;
    }

    void count(String name, boolean hasFailed) {
      Row known = rows.get(name);
      Row row = known != null ? known : findOrAdd(SourceSnapshot.headerName(name));
      (hasFailed ? row.failed : row.succeeded).increment();
    }

    private synchronized Row findOrAdd(String name) {
      return rows.size() > namesMax
          ? rows.getOrDefault(name, others)
          : rows.computeIfAbsent(name, unused -> new Row());
    }

    Map<String, SourceSnapshot.Total> totals() {
      Map<String, SourceSnapshot.Total> totals = new TreeMap<>();
      rows.forEach((name, row) -> {
        long failed = row.failed.sum();
        totals.put(name, new SourceSnapshot.Total(failed, failed + row.succeeded.sum()));
      });
      return totals;
    }
  }
}
