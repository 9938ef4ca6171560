package dev.muster.subscription;

/**
 * How long a client that confirms nothing goes on using the instances that it was sent.
 *
 * @param millis how long any response may stay in use, even after a newer one
 * @param polls whether the client also keeps its last response until it reads again
 */
public record InstanceCaching(long millis, boolean polls) {
  /**
   * Covers the defaults of Spring Cloud LoadBalancer's cache (35 s), Eureka's fetch interval and
   * the JVM's address cache (30 s each).
   */
  private static final long CACHE_MILLIS = 35_000;

  public static final InstanceCaching POLLING = new InstanceCaching(CACHE_MILLIS, true);

  /** A client that reads when it needs an instance, or when it is notified of a change. */
  public static final InstanceCaching ON_DEMAND = new InstanceCaching(CACHE_MILLIS, false);

  /** A client behind a DNS resolver, which has its own cache. */
  public static InstanceCaching afterTtl(int seconds) {
    return new InstanceCaching(seconds * 1_000L + CACHE_MILLIS, false);
  }
}
