package dev.muster.supervision.restarter;

import dev.muster.config.application.process.Processes;
import dev.muster.config.application.process.RegisteredInstance;
import dev.muster.config.restart.Restarts;
import dev.muster.config.rollout.Bake;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.State;
import dev.muster.supervision.run.RunChanges;
import dev.muster.supervision.run.Runs;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the latest reading of each application in a namespace, because reading one derives all of
 * its runs. A reading is stale after any write to the namespace's processes, unless {@link
 * #revalidate} finds that the write did not concern it. Not thread-safe.
 */
final class ReadingCache {
  private final RegisteredInstance.Decoder registry;
  private final Map<String, Cached> byApplication = new HashMap<>();

  /** The state of the latest revalidation. */
  private RunChanges.@Nullable Checkpoint checkpoint;

  private record Cached(SortedMap<Cohort, GroupReader.Reading> groups, long revision) {
    /** Then only the writes about the application's own processes can change the reading. */
    boolean runsWhatIsServed() {
      return !groups.isEmpty() && groups.values().stream().allMatch(GroupReader.Reading::isSettled);
    }
  }

  /**
   * The writes between two revalidations.
   *
   * @param concern tests the name of an application
   * @param processes the processes after the writes
   */
  record Writes(Predicate<String> concern, Processes processes) {}

  ReadingCache(RegisteredInstance.Decoder registry) {
    this.registry = registry;
  }

  void retain(Set<String> applications) {
    byApplication.keySet().retainAll(applications);
  }

  /** Returns the groups of each application, and reads the stale ones again. */
  SortedMap<String, SortedMap<Cohort, GroupReader.Reading>> read(
      Restarts restarts, Set<String> applications) {
    State state = restarts.state();
    long lastWrite = lastWrite(restarts);
    GroupReader reader = null;
    SortedMap<String, SortedMap<Cohort, GroupReader.Reading>> readings = new TreeMap<>();
    for (String name : applications) {
      Cached cached = byApplication.get(name);
      if (cached == null || cached.revision < lastWrite) {
        if (reader == null) {
          reader = new GroupReader(restarts, new Runs(state, restarts.namespace(), registry));
        }
        cached = new Cached(reader.read(name), state.revision());
        byApplication.put(name, cached);
      }
      readings.put(name, cached.groups);
    }
    return readings;
  }

  /**
   * Marks the readings that no write has concerned since the previous call as current, except those
   * of restarting applications. Returns the writes, if there were any.
   */
  Optional<Writes> revalidate(Restarts restarts, Set<String> restarting) {
    RunChanges.Checkpoint before = checkpoint;
    if (before != null && lastWrite(restarts) <= before.revision()) {
      return Optional.empty();
    }
    State state = restarts.state();
    Processes processes = Processes.of(state, restarts.namespace(), registry);
    checkpoint = new RunChanges.Checkpoint(state, restarts.namespace(), processes);
    if (before == null) {
      return Optional.of(new Writes(_ -> true, processes));
    }
    var changes = new RunChanges(before, state, restarts.namespace(), processes);
    byApplication.replaceAll((name, cached) -> {
      boolean isCurrent =
          cached.revision == before.revision()
              && !restarting.contains(name)
              && cached.runsWhatIsServed()
              && !changes.concern(name);
      return isCurrent ? new Cached(cached.groups, state.revision()) : cached;
    });
    return Optional.of(new Writes(changes::concern, processes));
  }

  private static long lastWrite(Restarts restarts) {
    return Math.max(
        Runs.lastChange(restarts.state(), restarts.namespace()),
        Processes.lastChange(restarts.state(), Bake.path(restarts.namespace())));
  }
}
