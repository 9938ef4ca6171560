package dev.muster.service.watch;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Call;
import dev.muster.service.RequestLimits;
import dev.muster.store.memory.Heap;
import dev.muster.store.memory.MemoryAccount;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls that wait, by their memory, per address and in total, and releases them when the
 * node stops.
 */
@Singleton
public class WaitingCalls {
  /** The memory of a waiting HTTP request, excluding its connection. Measured at 7 to 9 KiB. */
  public static final long CALL_BYTES = 10 << 10;

  /** The memory of each unit of weight after the first: an entry, or four paths of the tree. */
  private static final long WEIGHT_BYTES = 2 << 10;

  private static final int CROWD_MIN = 500;
  private static final int REPORT_DELAY_MILLIS_MAX = 5_000;

  private final AtomicInteger total = new AtomicInteger();
  private final Set<Ticket> tickets = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<String, Integer> byAddress = new ConcurrentHashMap<>();
  private volatile boolean draining;
  private volatile boolean endsNewWaits;
  private volatile boolean cutOff;

  /** The registration of one waiting call. Its callbacks run on any thread. */
  public final class Ticket {
    private final Call call;
    private final int weight;
    private volatile @Nullable Object retained;
    private volatile Runnable whenDraining = () -> {};
    private volatile Runnable whenAccessChanges = () -> {};

    private Ticket(Call call, int weight) {
      this.call = call;
      this.weight = weight;
    }

    public void reauthorize() {
      call.reauthorize();
    }

    /**
     * Runs the callback, possibly twice, when the node is stopping, or when it is cut off and the
     * caller would rather use another node.
     */
    public void whenDraining(Runnable callback) {
      whenDraining = callback;
      if (endsNewWaits || (cutOff && call.leavesCutOffNode())) {
        callback.run();
      }
    }

    /** Runs the callback after any change to tokens, users or roles. */
    public void whenAccessChanges(Runnable callback) {
      whenAccessChanges = callback;
    }

    /**
     * Accounts for data that the call holds while it waits, possibly together with other calls. If
     * it does not fit, ends the registration and fails like {@link #enter}. Call it at most once.
     */
    public void retain(Object data, long bytes) {
      if (!Heap.CLIENTS.tryShare(data, bytes)) {
        release();
        throw outOfMemory();
      }
      retained = data;
    }

    /** Ends the registration. Idempotent. */
    public void release() {
      if (tickets.remove(this)) {
        releaseMemory(call, weight);
        Object data = retained;
        if (data != null) {
          Heap.CLIENTS.unshare(data);
        }
        total.addAndGet(-weight);
        byAddress.computeIfPresent(
            call.caller().address(),
            (address, count) -> count == weight ? null : Integer.valueOf(count - weight));
      }
    }
  }

  /** Registers a call, or fails with {@link ErrorCode#TOO_MANY_WATCHERS}. */
  public Ticket enter(Call call) {
    return enter(call, 1);
  }

  /** Registers a call that counts as several: one for every two paths that it watches. */
  public Ticket enter(Call call, int weight) {
    reserveMemory(call, weight);
    Ticket ticket = new Ticket(call, weight);
    tickets.add(ticket);
    boolean nodeFull = total.addAndGet(weight) > RequestLimits.WATCHERS_MAX;
    int fromAddress = byAddress.merge(call.caller().address(), weight, Integer::sum);
    if (nodeFull || fromAddress > RequestLimits.WATCHERS_PER_ADDRESS_MAX) {
      ticket.release();
      throw tooMany(nodeFull);
    }
    return ticket;
  }

  /** Fails if {@link #enter} would. A stream checks this before it sends its response headers. */
  public void checkCapacity(Call call) {
    boolean nodeFull = total.get() >= RequestLimits.WATCHERS_MAX;
    if (nodeFull
        || byAddress.getOrDefault(call.caller().address(), 0)
            >= RequestLimits.WATCHERS_PER_ADDRESS_MAX) {
      throw tooMany(nodeFull);
    }
    reserveMemory(call, 1);
    releaseMemory(call, 1);
  }

  private void reserveMemory(Call call, int weight) {
    MemoryAccount account = call.memory();
    if (account != null && !account.tryAdd(bytes(weight))) {
      throw outOfMemory();
    }
  }

  private static void releaseMemory(Call call, int weight) {
    MemoryAccount account = call.memory();
    if (account != null) {
      account.release(bytes(weight));
    }
  }

  private static long bytes(int weight) {
    return CALL_BYTES + (weight - 1) * WEIGHT_BYTES;
  }

  /**
   * Starts to drain without ending a wait yet.
   *
   * @return for each connection, an action that ends the waits that it has now
   */
  public List<Runnable> beginDrain() {
    draining = true;
    return tickets.stream()
        .collect(
            Collectors.groupingBy(
                ticket -> Objects.<Object>requireNonNullElse(ticket.call.memory(), ticket)))
        .values()
        .stream()
        .<Runnable>map(group ->
            () ->
                group.stream()
                    .filter(tickets::contains)
                    .forEach(ticket -> ticket.whenDraining.run()))
        .toList();
  }

  /** Ends all waits, including those that start later, until draining is switched off. */
  public void drain(boolean enabled) {
    draining = enabled;
    endsNewWaits = enabled;
    if (enabled) {
      tickets.forEach(ticket -> ticket.whenDraining.run());
    }
  }

  /** While this node is cut off, ends the waits of callers that would rather use another node. */
  public void setCutOff(boolean isCutOff) {
    boolean begins = isCutOff && !cutOff;
    cutOff = isCutOff;
    if (begins) {
      tickets.stream()
          .filter(ticket -> ticket.call.leavesCutOffNode())
          .forEach(ticket -> ticket.whenDraining.run());
    }
  }

  public void notifyAccessChanged() {
    tickets.forEach(ticket -> ticket.whenAccessChanges.run());
  }

  public boolean isDraining() {
    return draining;
  }

  public int count() {
    return total.get();
  }

  /** Spreads out the reports of a crowd, which would otherwise compete with its deliveries. */
  static long reportDelayMillis(int waitingCalls, RandomGenerator random) {
    long maxMillis = Math.min(waitingCalls / 2, REPORT_DELAY_MILLIS_MAX);
    return waitingCalls < CROWD_MIN ? 0 : random.nextLong(maxMillis / 2, maxMillis + 1);
  }

  private MusterException outOfMemory() {
    return new MusterException(
            ErrorCode.TOO_MANY_WATCHERS,
            "This node has no memory for another waiting request. Try another node, or give this"
                + " one more heap.")
        .with("max", count())
        .header("Retry-After", "1");
  }

  private static MusterException tooMany(boolean nodeFull) {
    int max = nodeFull ? RequestLimits.WATCHERS_MAX : RequestLimits.WATCHERS_PER_ADDRESS_MAX;
    return new MusterException(
            ErrorCode.TOO_MANY_WATCHERS,
            "%s has reached the limit of %d waiting requests. Use fewer concurrent polls and streams."
                .formatted(nodeFull ? "This node" : "Your address", max))
        .with("max", max)
        .header("Retry-After", "1");
  }
}
