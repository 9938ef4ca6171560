package dev.muster.client;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Counts the requests that this process serves, so that a change that fails or slows them halts at
 * its canary. Only the totals leave the process. Thread-safe.
 *
 * <pre>{@code
 * RequestCounter.Request request = counter.start();
 * int status = 500;
 * try {
 *   status = serve();
 * } finally {
 *   request.finish(status);
 * }
 * }</pre>
 *
 * <p>Do not count probes and scrapes, whose successes would hide the failures of other requests.
 *
 * @see Muster#requestCounter
 */
public final class RequestCounter {
  /** The latency buckets, which are part of the protocol. */
  private static final long[] BOUNDS_MILLIS = {15, 60, 250, 1_000, 2_500, 10_000};

  // The positions in an array of counts.
  private static final int ALL = 0;
  private static final int SERVER_ERRORS = 1;
  private static final int CLIENT_ERRORS = 2;
  private static final int SLOWER = 3;
  private static final int COUNTS = SLOWER + BOUNDS_MILLIS.length;

  private static final int STRIPES = 32;
  private static final int NO_STATUS = 0;

  /** Bounds the memory of an application that does not finish its requests. */
  static final int OPEN_PER_STRIPE_MAX = 8_192;

  private final LongSupplier clockMillis;
  private final Stripe[] stripes = new Stripe[STRIPES];
  private final AtomicInteger pauses = new AtomicInteger();
  private final SourceCounter sources;

  RequestCounter(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    this.sources = new SourceCounter(clockMillis);
    Arrays.setAll(stripes, index -> new Stripe());
  }

  /** Records the arrival of a request. If it hangs, it counts as slow before it is finished. */
  @SuppressWarnings("deprecation") // Java 17 has no threadId().
  public Request start() {
    return stripes[(int) Thread.currentThread().getId() & (STRIPES - 1)].open();
  }

  /** Returns the counter of logged errors and outgoing calls, which are sent with these counts. */
  public SourceCounter sources() {
    return sources;
  }

  /** Returns the cumulative counts in the protocol's order. None of them ever decreases. */
  long[] counts() {
    long[] sum = new long[COUNTS];
    for (Stripe stripe : stripes) {
      stripe.addTo(sum);
    }
    return sum;
  }

  /** Abandons the open requests, and ignores new ones until {@link #resume}. */
  void pause() {
    pauses.incrementAndGet();
    sources.pause();
    for (Stripe stripe : stripes) {
      stripe.abandonAll();
    }
  }

  void resume() {
    pauses.decrementAndGet();
    sources.resume();
  }

  /** A request that is being served. Any thread may end it, and only the first end counts. */
  public static final class Request {
    private final Stripe stripe;
    private final long startMillis;

    /** Negative until the response starts. This and the links are guarded by the stripe. */
    private long latencyMillis = -1;

    private volatile boolean hasException;

    // The neighbors in the stripe's ring. A request that is not open links to itself.
    private Request previous = this;
    private Request next = this;

    private Request(Stripe stripe, long startMillis) {
      this.stripe = stripe;
      this.startMillis = startMillis;
    }

    /** Stops the clock before the status is final, so that a long stream is not slow. Optional. */
    public void responseStarted() {
      stripe.stopClock(this);
    }

    /** Makes the request a server error if a handler answers its exception with a 2xx status. */
    public void exceptionThrown() {
      hasException = true;
    }

    /** Ends the request with an HTTP status: from 400 a client error, from 500 a server error. */
    public void finish(int status) {
      stripe.close(this, hasException && status / 100 == 2 ? 500 : status);
    }

    /** Ends a request without a response, as when its caller has left. It counts only if slow. */
    public void abandon() {
      // Frameworks also call this after finish. A request never opens again, so that needs no lock.
      if (next != this) {
        stripe.close(this, NO_STATUS);
      }
    }
  }

  /**
   * The requests of some threads, so that threads rarely wait for each other. Latencies are
   * measured under the lock: otherwise a request could finish as faster than it has been reported.
   */
  private final class Stripe {
    private final long[] closed = new long[COUNTS];

    /** The head of a ring of the open requests, oldest first. */
    private final Request head = new Request(this, 0);

    private int openCount;

    synchronized Request open() {
      Request request = new Request(this, clockMillis.getAsLong());
      if (pauses.get() == 0) {
        request.previous = head.previous;
        request.next = head;
        head.previous.next = request;
        head.previous = request;
        if (++openCount > OPEN_PER_STRIPE_MAX) {
          close(head.next, NO_STATUS);
        }
      }
      return request;
    }

    synchronized void stopClock(Request request) {
      request.latencyMillis = latencyMillis(request);
    }

    synchronized void close(Request request, int status) {
      if (request.next != request) {
        request.previous.next = request.next;
        request.next.previous = request.previous;
        request.previous = request;
        request.next = request;
        openCount--;
        count(request, status, closed);
      }
    }

    synchronized void abandonAll() {
      while (head.next != head) {
        close(head.next, NO_STATUS);
      }
    }

    synchronized void addTo(long[] sum) {
      Arrays.setAll(sum, index -> sum[index] + closed[index]);
      for (Request open = head.next; open != head; open = open.next) {
        count(open, NO_STATUS, sum);
      }
    }

    private void count(Request request, int status, long[] counts) {
      long millis = latencyMillis(request);
      if (status != NO_STATUS || millis > BOUNDS_MILLIS[0]) {
        counts[ALL]++;
      }
      if (status >= 400) {
        counts[status >= 500 ? SERVER_ERRORS : CLIENT_ERRORS]++;
      }
      for (int i = 0; i < BOUNDS_MILLIS.length && millis > BOUNDS_MILLIS[i]; i++) {
        counts[SLOWER + i]++;
      }
    }

    private long latencyMillis(Request request) {
      return request.latencyMillis >= 0
          ? request.latencyMillis
          : clockMillis.getAsLong() - request.startMillis;
    }
  }
}
