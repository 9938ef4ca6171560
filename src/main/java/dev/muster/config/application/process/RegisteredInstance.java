package dev.muster.config.application.process;

import dev.muster.store.core.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the join needs to know about a service's instance.
 *
 * @param ports the main port, and any other at which Prometheus may scrape it
 * @param registeredFrom the address that its registration came from, if known
 * @param client the name of the client that registered it, if known
 * @param output what its failed check has said, if it is critical
 * @param restarts how often a new process has taken it over without a deregistration
 * @param criticalSinceMillis null unless its health is critical
 * @param isDrained whether it was taken out of traffic on purpose, as before an orderly shutdown
 */
public record RegisteredInstance(
    String service,
    String id,
    String address,
    List<Integer> ports,
    @Nullable String registeredFrom,
    @Nullable String client,
    String health,
    @Nullable String output,
    int restarts,
    @Nullable Long criticalSinceMillis,
    boolean isLeaseExpired,
    boolean isDrained,
    long createdRevision) {

  /** Decodes instances, whose format belongs to the discovery package. */
  @FunctionalInterface
  public interface Decoder {
    /** Returns the instances of a service that run in this region. */
    List<RegisteredInstance> instances(String service, Node node);
  }
}
