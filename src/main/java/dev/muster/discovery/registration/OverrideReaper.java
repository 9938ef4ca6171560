package dev.muster.discovery.registration;

import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Removes the {@link InstanceOverrides} of instances that stay unregistered. */
public final class OverrideReaper extends Job {
  /** How long an override outlives its instance, as in Nacos. */
  static final long RETENTION_MILLIS = 60_000;

  static final long SCAN_INTERVAL_MILLIS = 5_000;

  /** When each orphan of the latest scan was first seen. */
  private Map<Orphan, Long> orphans = Map.of();

  /** One version of an override whose instance is absent. */
  private record Orphan(String name, long revision) {}

  public OverrideReaper(Leadership leader) {
    super(leader, "the removal of unused overrides");
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= SCAN_INTERVAL_MILLIS
        && !state.tree().children(InstanceOverrides.ALL).isEmpty();
  }

  @Override
  protected void run(State state) {
    long nowMillis = leader.termMillis();
    Map<Orphan, Long> found = new HashMap<>();
    for (var override : state.tree().children(InstanceOverrides.ALL).entrySet()) {
      Path instance = InstanceOverrides.instancePath(override.getKey());
      if (state.tree().find(instance) == null) {
        var orphan = new Orphan(override.getKey(), override.getValue().stat().modifiedRevision());
        long sinceMillis = orphans.getOrDefault(orphan, nowMillis);
        found.put(orphan, sinceMillis);
        if (nowMillis - sinceMillis >= RETENTION_MILLIS) {
          Path path = InstanceOverrides.ALL.child(orphan.name);
          submit(
              List.of(new Guard.Absent(instance), new Guard.Modified(path, orphan.revision)),
              List.of(new Change.Delete(path)));
        }
      }
    }
    orphans = found;
  }
}
