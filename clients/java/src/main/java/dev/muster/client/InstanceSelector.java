package dev.muster.client;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Narrows a service's instances to those that a caller should use, judging by the caller's own
 * calls. It needs no server. Use one selector for each service. Thread-safe.
 *
 * <p>An instance is avoided after a failed connection or three timeouts in a row. After 20 seconds
 * it gets one call. That pause doubles, up to 160 seconds, until the instance responds.
 *
 * @param <T> the type by which the caller's framework describes an instance
 */
public final class InstanceSelector<T> {
  private static final int TIMEOUTS_MAX = 3;

  /** Outlasts the default lease, so that a crashed instance is unlisted before its next call. */
  private static final long PAUSE_MILLIS = 20_000;

  private static final int DOUBLINGS_MAX = 3;

  /** A smaller share of the instances would be overloaded by all of the traffic. */
  private static final double LIVE_SHARE_MIN = 0.25;

  private final Function<T, String> address;
  private final Predicate<T> isKept;
  private final LongSupplier clockMillis;
  private final Map<String, Failures> byAddress = new HashMap<>();
  private long failureCount;
  private boolean reachesNone;

  /** An instance's failures since its last response. */
  private static final class Failures {
    int timeouts;
    int pauses;
    long untilMillis;
    long lastFailureNumber;
    boolean isUnreachable;

    boolean isPaused(long nowMillis) {
      return pauses > 0 && nowMillis < untilMillis;
    }

    void pause(long nowMillis) {
      if (!isPaused(nowMillis)) {
        untilMillis = nowMillis + (PAUSE_MILLIS << Math.min(pauses++, DOUBLINGS_MAX));
      }
    }
  }

  /**
   * Creates a selector for a framework's instances.
   *
   * @param address returns an instance's host and port
   * @param isKept tests whether only mass-failure protection keeps an instance listed
   */
  public InstanceSelector(Function<T, String> address, Predicate<T> isKept) {
    this(address, isKept, () -> System.nanoTime() / 1_000_000);
  }

  InstanceSelector(Function<T, String> address, Predicate<T> isKept, LongSupplier clockMillis) {
    this.address = address;
    this.isKept = isKept;
    this.clockMillis = clockMillis;
  }

  /** Creates a selector for {@link ServiceInstances}. */
  public static InstanceSelector<Instance> create() {
    return new InstanceSelector<>(
        instance -> instance.address() + ":" + instance.port(),
        instance -> instance.standing().isKept());
  }

  /**
   * Returns whether a call failed because a connection could not be made. That does not prove that
   * nothing was sent: an HTTP client that retries or follows redirects may connect several times.
   */
  public static boolean isConnectFailure(Throwable failure) {
    return CallOutcome.of(failure) == CallOutcome.NOT_CONNECTED;
  }

  /**
   * Returns the instances to balance over, which are never none unless none are listed. Forgets the
   * failures of instances that are no longer listed.
   */
  public synchronized List<T> usable(Collection<T> listed) {
    reachesNone = false;
    List<T> usable = byAddress.isEmpty() ? List.copyOf(listed) : withoutPaused(listed);
    List<T> live = usable.stream().filter(isKept.negate()).toList();
    return live.size() >= LIVE_SHARE_MIN * usable.size() ? live : usable;
  }

  private List<T> withoutPaused(Collection<T> listed) {
    byAddress.keySet().retainAll(listed.stream().map(address).collect(Collectors.toSet()));
    long now = clockMillis.getAsLong();
    List<T> well = new ArrayList<>();
    List<T> reachable = new ArrayList<>();
    TreeMap<Long, T> unreachable = new TreeMap<>();
    for (T instance : listed) {
      Failures failures = byAddress.get(address.apply(instance));
      if (failures == null || !failures.isPaused(now)) {
        well.add(instance);
        reachable.add(instance);
      } else if (failures.isUnreachable) {
        unreachable.put(failures.lastFailureNumber, instance);
      } else {
        reachable.add(instance);
      }
    }
    reachesNone = reachable.isEmpty() && !unreachable.isEmpty();
    if (reachesNone) {
      // Each failure moves an instance to the end, so all get their turn.
      return List.of(unreachable.firstEntry().getValue());
    }
    // If most instances are slow, the cause is a shared one, and the rest must not get their load.
    return 2 * well.size() >= reachable.size() ? well : reachable;
  }

  /** Records the start of a call, so that an instance gets only one at the end of its pause. */
  public synchronized void started(T instance) {
    Failures failures = byAddress.get(address.apply(instance));
    if (failures != null && failures.pauses > 0) {
      failures.pause(clockMillis.getAsLong());
    }
  }

  /**
   * Records the end of a call.
   *
   * @param failure null if the instance responded, with whatever status
   */
  public synchronized void ended(T instance, @Nullable Throwable failure) {
    CallOutcome outcome = CallOutcome.of(failure);
    if (outcome == CallOutcome.RESPONDED && reachesNone) {
      byAddress.clear(); // The caller's own network may have been down.
    } else if (outcome == CallOutcome.RESPONDED) {
      byAddress.remove(address.apply(instance));
    } else if (outcome != CallOutcome.UNRELATED) {
      Failures failures = byAddress.computeIfAbsent(address.apply(instance), key -> new Failures());
      failures.lastFailureNumber = ++failureCount;
      failures.isUnreachable = outcome == CallOutcome.NOT_CONNECTED;
      if (outcome != CallOutcome.TIMED_OUT || ++failures.timeouts >= TIMEOUTS_MAX) {
        failures.pause(clockMillis.getAsLong());
      }
    }
  }
}
