package dev.muster.door.rest;

import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests that wait (long polls, streams, reads for a later revision), so that neither
 * one client nor all together exhaust this node; and tells them when the node is about to stop.
 */
@Singleton
public class Watchers {
  private final AtomicInteger total = new AtomicInteger();
  private final Set<Place> places = ConcurrentHashMap.newKeySet();
  private volatile boolean draining;
  private final ConcurrentHashMap<String, Integer> byAddress = new ConcurrentHashMap<>();

  /** A place among the waiting; given back once. */
  public final class Place {
    private final String address;
    private final int weight;
    private final RoutingContext context;
    private final AtomicBoolean left = new AtomicBoolean();
    private volatile @Nullable Runnable whenDraining;
    private volatile @Nullable Runnable whenAccessChanges;

    private Place(RoutingContext context, String address, int weight) {
      this.context = context;
      this.address = address;
      this.weight = weight;
    }

    /**
     * To be called before who has waited is told anything.
     *
     * @throws Problem if the request would not be let in any more
     */
    void admitAgain() {
      Admission.admitAgain(context);
    }

    /**
     * Has it run, from any thread and perhaps twice, when the node is about to stop; at once if it
     * is. Who waits then answers with what there is.
     */
    public void whenDraining(Runnable answer) {
      whenDraining = answer;
      if (draining) {
        answer.run();
      }
    }

    /**
     * Has it run, from any thread, after something has changed about who may do what: a stream may
     * not be its client's any more. Who is told something only once is looked at then.
     */
    void whenAccessChanges(Runnable look) {
      whenAccessChanges = look;
    }

    private void accessHasChanged() {
      Runnable look = whenAccessChanges;
      if (look != null) {
        look.run();
      }
    }

    private void drain() {
      Runnable answer = whenDraining;
      if (answer != null) {
        answer.run();
      }
    }

    /** Gives the place back; again does nothing. */
    public void leave() {
      if (left.compareAndSet(false, true)) {
        places.remove(this);
        total.addAndGet(-weight);
        byAddress.computeIfPresent(
            address, (a, count) -> count == weight ? null : Integer.valueOf(count - weight));
      }
    }
  }

  /**
   * Takes a place.
   *
   * @throws Problem {@link Code#TOO_MANY_WATCHERS}
   */
  public Place enter(RoutingContext context) {
    return enter(context, 1);
  }

  /**
   * Refuses what would be refused if it entered now: while there is still an answer to refuse it
   * with.
   *
   * @throws Problem {@link Code#TOO_MANY_WATCHERS}
   */
  void demandRoom(RoutingContext context) {
    if (total.get() >= RestLimits.WATCHERS_MAX) {
      throw tooMany("This node", RestLimits.WATCHERS_MAX);
    }
    if (byAddress.getOrDefault(address(context), 0) >= RestLimits.WATCHERS_PER_ADDRESS_MAX) {
      throw tooMany("Your address", RestLimits.WATCHERS_PER_ADDRESS_MAX);
    }
  }

  /**
   * As {@link #enter(RoutingContext)}, for one who waits at many paths.
   *
   * @param weight as how many it counts: one for every two paths, which is what a long poll has
   */
  Place enter(RoutingContext context, int weight) {
    String address = address(context);
    if (total.addAndGet(weight) > RestLimits.WATCHERS_MAX) {
      total.addAndGet(-weight);
      throw tooMany("This node", RestLimits.WATCHERS_MAX);
    }
    int mine = byAddress.merge(address, weight, Integer::sum);
    Place place = new Place(context, address, weight);
    places.add(place);
    if (mine > RestLimits.WATCHERS_PER_ADDRESS_MAX) {
      place.leave();
      throw tooMany("Your address", RestLimits.WATCHERS_PER_ADDRESS_MAX);
    }
    return place;
  }

  /** Where the request comes from. */
  static String address(RoutingContext context) {
    var remote = context.request().remoteAddress();
    return remote == null ? "" : String.valueOf(remote.hostAddress());
  }

  /**
   * The node is about to stop: all who wait are answered while the HTTP server still takes
   * requests; it closes when the last is, or after {@code quarkus.shutdown.timeout}.
   */
  void stopping(@Observes ShutdownDelayInitiatedEvent event) {
    drain(true);
  }

  /** Answers all who wait, and all who would wait from now on; {@code false} ends that. */
  void drain(boolean on) {
    draining = on;
    if (on) {
      places.forEach(Place::drain);
    }
  }

  /** Has all streams looked at again. */
  void accessHasChanged() {
    places.forEach(Place::accessHasChanged);
  }

  /** Whether the node is about to stop: then it is this node that ends connections. */
  boolean isDraining() {
    return draining;
  }

  /** How many wait now. */
  public int count() {
    return total.get();
  }

  private static Problem tooMany(String whose, int max) {
    return new Problem(
            Code.TOO_MANY_WATCHERS,
            whose
                + " has reached the limit of "
                + max
                + " waiting requests. Use fewer concurrent polls and streams.")
        .with("max", max)
        .header("Retry-After", "1");
  }
}
