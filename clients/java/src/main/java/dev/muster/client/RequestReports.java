package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.concurrent.Timer;
import dev.muster.client.internal.transport.ApiResponse;
import dev.muster.client.internal.transport.Call;
import dev.muster.client.internal.transport.Interceptor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the counts of served requests and of failures by source to the heartbeats and polls that the
 * client sends anyway. They travel in headers. Thread-safe.
 */
final class RequestReports implements Interceptor {
  private static final Logger LOG = new Log(RequestReports.class);
  private static final int CHANGES_MAX = 4;
  private static final int WARNINGS_MAX = 16;

  /** The longest lease whose heartbeats are frequent enough for a canary. */
  private static final long SHORT_LEASE_MILLIS = 15_000;

  private final String namespace;
  private final String clientName;
  private final Timer timer;
  private final RequestCounter counter;
  private final String run = Long.toHexString(ThreadLocalRandom.current().nextLong());

  /** The snapshots at the latest changes, oldest first. */
  private final Queue<Snapshot> changes = new ArrayDeque<>();

  private final Set<String> warnings = new HashSet<>();
  private volatile boolean isStarted;
  private long startMillis;
  private LongSupplier shortLeaseLeftMillis = () -> 0;

  private record Snapshot(String requests, SourceSnapshot sources) {}

  RequestReports(String namespace, String clientName, Timer timer) {
    this.namespace = namespace;
    this.clientName = clientName;
    this.timer = timer;
    this.counter = new RequestCounter(timer::nowMillis);
  }

  RequestCounter counter() {
    return counter;
  }

  /** Starts to send counts. Returns false if that has happened before. */
  synchronized boolean start() {
    if (isStarted) {
      return false;
    }
    startMillis = timer.nowMillis();
    isStarted = true;
    return true;
  }

  /**
   * Applies a change, and splits the counts there unless it is rejected by an exception.
   *
   * <p>A request that overlaps the change may use either configuration, so its status counts for
   * neither. Otherwise, the last failures of a withdrawn canary would count against the old values.
   */
  <T> T splitAt(Supplier<T> change) {
    if (!isStarted) {
      return change.get();
    }
    ErrorLevels levelsBefore = counter.sources().refreshLogging();
    counter.pause();
    try {
      T result = change.get();
      recordChange(levelsBefore);
      return result;
    } finally {
      counter.resume();
    }
  }

  private synchronized void recordChange(@Nullable ErrorLevels levelsBefore) {
    if (changes.size() == CHANGES_MAX) {
      changes.remove();
    }
    changes.add(snapshot(levelsBefore));
  }

  @Override
  public Call beforeSend(Call call) {
    return isStarted && carriesCounts(call)
        ? withCounts(call, counter.sources().refreshLoggingIfDue(), topics())
        : call;
  }

  /** A process that is shutting down has closed its consumers, which says nothing of a change. */
  private List<String> topics() {
    return counter.sources().isStarted() ? KafkaTopics.entries() : List.of();
  }

  /** Keeps the counts off the polls if heartbeats suffice, because a canary's would end early. */
  private synchronized boolean carriesCounts(Call call) {
    return call.category() == Call.Category.POLL
        ? shortLeaseLeftMillis.getAsLong() <= 0
        : isHeartbeat(call);
  }

  private synchronized Call withCounts(
      Call call, @Nullable ErrorLevels levels, List<String> topics) {
    List<Snapshot> snapshots = new ArrayList<>(changes);
    snapshots.add(snapshot(levels));
    StringJoiner requests = new StringJoiner(" ").add(namespace).add(run);
    snapshots.forEach(snapshot -> requests.add(snapshot.requests));
    Call counted =
        call.withHeader("Muster-Client", clientName)
            .withHeader("Muster-Requests", requests.toString());
    String sources = SourceSnapshot.header(snapshots.stream().map(Snapshot::sources).toList());
    if (sources == null) {
      return counted;
    }
    StringJoiner entries = new StringJoiner(" ").add(sources);
    topics.forEach(entries::add);
    return counted.withHeader("Muster-Sources", entries.toString());
  }

  @Override
  public synchronized void onResponse(Call call, ApiResponse response) {
    if (isHeartbeat(call) && response.leaseMillis(Long.MAX_VALUE) <= SHORT_LEASE_MILLIS) {
      shortLeaseLeftMillis = timer.countdown(SHORT_LEASE_MILLIS);
    }
    String reason = response.headers().firstValue("Muster-Requests-Ignored").orElse(null);
    if (reason != null && warnings.size() < WARNINGS_MAX && warnings.add(reason)) {
      LOG.log(Level.WARNING, "Muster ignores this process's request counts: " + reason);
    }
  }

  private static boolean isHeartbeat(Call call) {
    return call.category() == Call.Category.LEASE
        && call.path().contains("/instances/")
        && call.path().endsWith("/lease");
  }

  private Snapshot snapshot(@Nullable ErrorLevels levels) {
    StringBuilder text = new StringBuilder().append(timer.nowMillis() - startMillis);
    for (long count : counter.counts()) {
      text.append(',').append(count);
    }
    return new Snapshot(text.toString(), counter.sources().snapshot(levels));
  }
}
