package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.error.MusterException;
import dev.muster.store.core.LimitExceededException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects a listing. An instance that does not fit Muster's model becomes a problem, and does not
 * affect the others.
 */
public final class ListingBuilder {
  private final List<RemoteInstance> instances = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();

  /**
   * Converts an instance and adds it. If the conversion fails or yields an invalid name, adds a
   * problem with the given service and id instead.
   */
  public void add(String service, String id, Supplier<RemoteInstance> conversion) {
    try {
      RemoteInstance instance = conversion.get();
      DiscoveryLimits.checkName("service", instance.service());
      DiscoveryLimits.checkName("id", instance.id());
      instances.add(instance);
    } catch (MusterException | LimitExceededException invalid) {
      problems.add(new Problem(service, id, String.valueOf(invalid.getMessage())));
    }
  }

  public void addAll(Listing part) {
    instances.addAll(part.instances());
    problems.addAll(part.problems());
  }

  public Listing build() {
    return new Listing(List.copyOf(instances), List.copyOf(problems));
  }
}
