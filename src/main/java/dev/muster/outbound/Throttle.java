package dev.muster.outbound;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds requests back for as long as a server has asked in a 429 response. Reads and writes are
 * held separately, because servers limit them separately. Instances are thread-safe.
 */
public final class Throttle {

  private final LongSupplier nanos;

  /** When the pause ends, by whether it is that of the reads. */
  private final Map<Boolean, Long> endNanos = new ConcurrentHashMap<>();

  public Throttle() {
    this(System::nanoTime);
  }

  Throttle(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Throws a {@link RemoteException} if a request with this method must not be sent yet. */
  void check(String method) {
    Long end = endNanos.get(isRead(method));
    if (end != null && nanos.getAsLong() - end < 0) {
      throw new RemoteException("The server has returned HTTP 429 and asked for a pause", 429);
    }
  }

  /** Starts the pause that a response asks for, if any. */
  void observe(String method, int status, @Nullable String retryAfter) {
    long millis = status == 429 ? RetryAfter.millis(retryAfter, System.currentTimeMillis()) : 0;
    if (millis > 0) {
      endNanos.put(isRead(method), nanos.getAsLong() + TimeUnit.MILLISECONDS.toNanos(millis));
    }
  }

  private static boolean isRead(String method) {
    return method.equals("GET");
  }
}
