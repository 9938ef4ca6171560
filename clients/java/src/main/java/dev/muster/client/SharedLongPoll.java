package dev.muster.client;

import dev.muster.client.CombinedPoll.Part;
import dev.muster.client.CombinedPoll.Share;
import dev.muster.client.internal.concurrent.Timer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one long poll open for all watches that wait. A watch leaves when a response has news for
 * it, and joins again with its next request. No change is missed in between, because each request
 * names the version that the watch has. Holds no thread; thread-safe.
 */
final class SharedLongPoll {
  /**
   * How long a change to the watches may wait for others, because replacing the open poll costs a
   * connection. For the same reason, the next poll waits this long for the watches that got news.
   */
  static final long GATHER_MILLIS = 200;

  /** How long a poll over TLS waits for the watches that are still reading. */
  static final long READS_MILLIS_MAX = 5_000;

  /** Spaces out large polls, which name all watches again after each change. */
  private static final int PARTS_PER_MILLISECOND = 5;

  private final Timer timer;
  private final boolean usesTls;
  private final Function<List<Part>, CompletableFuture<List<Share>>> exchange;
  private final Set<Part> parts = new LinkedHashSet<>();

  /** Completes to end the open poll. Null if there is none. */
  private @Nullable CompletableFuture<@Nullable Void> open;

  /** The number of watches that got news and have not joined again. */
  private int expected;

  /**
   * Whether no poll has just returned, as at a start or after an outage, when watches trickle in.
   */
  private boolean isStarting = true;

  /** The watches that will join once a read has returned. */
  private final AtomicInteger reading = new AtomicInteger();

  /** How long the next poll has waited for the reading watches. */
  private long heldMillis;

  private Timer.@Nullable Task next;
  private long nextMillis;

  SharedLongPoll(
      Timer timer, boolean usesTls, Function<List<Part>, CompletableFuture<List<Share>>> exchange) {
    this.timer = timer;
    this.usesTls = usesTls;
    this.exchange = exchange;
  }

  void add(Part part) {
    synchronized (this) {
      parts.add(part);
      expected = Math.max(0, expected - 1);
    }
    var unused = part.response.whenComplete((response, failure) -> withdraw(part));
    schedule();
  }

  /** Notes that a watch is reading, and will then join. */
  void awaitRead(Part read) {
    reading.incrementAndGet();
    var unused = read.response.whenComplete((response, failure) -> reading.decrementAndGet());
  }

  private void withdraw(Part part) {
    synchronized (this) {
      if (!parts.remove(part)) {
        return;
      }
    }
    schedule();
  }

  /** Sends a new poll for the current watches, now or after gathering further changes. */
  void schedule() {
    synchronized (this) {
      boolean gathers = open != null || (isStarting && usesTls) || expected > 0;
      long delayMillis = gathers ? GATHER_MILLIS : parts.size() / PARTS_PER_MILLISECOND;
      if (delayMillis > 0 && !parts.isEmpty()) {
        long dueMillis = timer.nowMillis() + delayMillis;
        if (next == null || dueMillis - nextMillis < 0) {
          pollAfter(delayMillis);
        }
        return;
      }
    }
    poll();
  }

  private void pollAfter(long delayMillis) {
    cancelNext();
    nextMillis = timer.nowMillis() + delayMillis;
    next = timer.after(delayMillis, this::pollUnlessReading);
  }

  /**
   * At a busy server, the watches of a start join seconds apart, and each would cost a handshake. A
   * poll that merely follows the previous one is not delayed.
   */
  private void pollUnlessReading() {
    synchronized (this) {
      if (usesTls
          && (isStarting || open != null)
          && reading.get() > 0
          && heldMillis < READS_MILLIS_MAX) {
        heldMillis += GATHER_MILLIS;
        pollAfter(GATHER_MILLIS);
        return;
      }
    }
    poll();
  }

  private void cancelNext() {
    if (next != null) {
      next.cancel();
      next = null;
    }
  }

  /** Replaces the open poll. Sends outside the lock, because the request may fail synchronously. */
  private void poll() {
    List<Part> sent;
    CompletableFuture<@Nullable Void> obsolete;
    CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
    synchronized (this) {
      cancelNext();
      heldMillis = 0;
      expected = 0;
      sent = List.copyOf(parts);
      isStarting = sent.isEmpty();
      obsolete = open;
      open = sent.isEmpty() ? null : end;
    }
    if (obsolete != null) {
      obsolete.complete(null);
    }
    if (!sent.isEmpty()) {
      CompletableFuture<List<Share>> response = exchange.apply(sent);
      var unused =
          response.whenComplete((shares, failure) -> onResponse(end, sent, shares, failure));
      var unusedEnd = end.thenRun(() -> response.cancel(true));
    }
  }

  private void onResponse(
      CompletableFuture<@Nullable Void> poll,
      List<Part> sent,
      @Nullable List<Share> shares,
      @Nullable Throwable failure) {
    List<Share> due = shares == null ? List.of() : due(shares);
    boolean hasOthers;
    synchronized (this) {
      if (open != poll) {
        return;
      }
      open = null;
      isStarting = shares == null;
      (shares == null ? sent : due.stream().map(Share::part).toList()).forEach(parts::remove);
      expected = due.size();
      hasOthers = !parts.isEmpty();
    }
    if (hasOthers) {
      schedule();
    }
    due.forEach(Share::deliver);
    if (failure != null) {
      sent.forEach(part -> part.response.completeExceptionally(failure));
    }
  }

  /** Returns the shares with news, or all if the poll has timed out. */
  private static List<Share> due(List<Share> shares) {
    List<Share> news = shares.stream().filter(Share::isNews).toList();
    return news.isEmpty() ? shares : news;
  }
}
