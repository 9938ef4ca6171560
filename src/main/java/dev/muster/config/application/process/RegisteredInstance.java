package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.List;
import java.util.function.BiPredicate;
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
    long createdRevision,
    long createdMillis) {

  /** Decodes instances, whose format belongs to the discovery package. */
  @FunctionalInterface
  public interface Decoder {
    /** Returns the instances of a service that run in this region. */
    List<RegisteredInstance> instances(String service, Node node);

    /**
     * Returns a test of whether an instance can be a process's although its service is not that
     * process's application. Otherwise, whoever may register any service could decide about the
     * health of any process. The test is for one thread.
     */
    default BiPredicate<Identity, RegisteredInstance> trust(State state, String namespace) {
      return (process, instance) -> true;
    }

    /**
     * Returns when a service's instances last came, went or changed, or null if that is unknown.
     */
    default @Nullable Long lastEventMillis(State state, String namespace, String service) {
      return null;
    }

    /** Returns a revision that grows when the results of {@link #trust} may change. */
    default long trustRevision(State state) {
      return 0;
    }
  }
}
