package dev.muster.bridge.remote;

import dev.muster.bridge.engine.RemoteInstance;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.error.MusterException;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.memory.FetchMemory;
import dev.muster.store.memory.Heap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Collects a listing. An instance that does not fit Muster's model becomes a problem, and does not
 * affect the others.
 */
public final class ListingBuilder {
  private final FetchMemory.Fetch memory = Heap.FETCHES.current();
  private final List<RemoteInstance> instances = new ArrayList<>();
  private final List<Problem> problems = new ArrayList<>();

  /**
   * Converts an instance and adds it. If the conversion fails or yields an invalid name, adds a
   * problem with the given service and id instead. Charges either to the thread's current fetch.
   */
  public void add(String service, String id, Supplier<RemoteInstance> conversion) {
    RemoteInstance instance;
    try {
      instance = conversion.get();
      DiscoveryLimits.checkName("service", instance.service());
      DiscoveryLimits.checkName("id", instance.id());
    } catch (MusterException | LimitExceededException invalid) {
      var problem = new Problem(service, id, String.valueOf(invalid.getMessage()));
      memory.charge(problem.heapBytes());
      problems.add(problem);
      return;
    }
    memory.charge(instance.heapBytes());
    instances.add(instance);
  }

  public void addAll(Listing part) {
    instances.addAll(part.instances());
    problems.addAll(part.problems());
  }

  public Listing build() {
    return new Listing(List.copyOf(instances), List.copyOf(problems));
  }
}
