package dev.muster.config.application.process;

import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.store.core.State;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which application each of a process's reads belongs to.
 *
 * <p>That is normally the process's own. But Nacos and Consul clients that name no application have
 * one name for a whole host. If cart and pay start there together, the host's process has read both
 * {@code cart.yml} and {@code pay.yml}, and seems to be cart until pay has registered too. An item
 * that is named after a service on the host therefore belongs to that service.
 */
record ReadAttribution(State state, String namespace, Processes processes, ClientProcess process) {
  /** Returns whether a process may stand for several applications on one host. */
  static boolean isHost(ClientProcess process) {
    Identity identity = process.identity();
    return identity.kind() == Kind.FOREIGN && identity.application().isEmpty();
  }

  /**
   * Adds the reads, and retracts those that turn out to be another application's.
   *
   * @param lastApplication the process's application, or else the one that it last seemed to run
   */
  void addTo(ReadWriter reads, @Nullable String lastApplication) {
    boolean isHost = isHost(process);
    for (Reading reading : process.readings().toList()) {
      String namesake = isHost && !reading.isEffective() ? namesake(reading) : null;
      String application = namesake != null ? namesake : process.application();
      if (application != null) {
        reads.add(application, reading);
      }
      if (namesake != null && lastApplication != null && !lastApplication.equals(namesake)) {
        reads.retract(lastApplication, reading);
      }
    }
  }

  /**
   * Returns the service with the longest name that an item is named after, or null. The service
   * must run on the host, or else be known to read the item, because it may be restarting.
   */
  private @Nullable String namesake(Reading reading) {
    List<String> names =
        InstanceJoin.namesakesOf(reading.revisions().firstKey())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    for (String name : names) {
      for (RegisteredInstance instance : processes.instances(name)) {
        if (isOnHost(instance)) {
          return instance.service();
        }
      }
      if (state.tree().find(reading.path(namespace, name)) != null) {
        return name;
      }
    }
    return null;
  }

  private boolean isOnHost(RegisteredInstance instance) {
    String address = process.identity().address();
    return address.equals(instance.address())
        || address.equals(instance.registeredFrom())
        || process.client().equals(instance.address());
  }
}
