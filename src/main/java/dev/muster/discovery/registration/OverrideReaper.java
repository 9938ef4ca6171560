package dev.muster.discovery.registration;

import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** A leader task that removes the {@link InstanceOverrides} of instances that stay unregistered. */
public final class OverrideReaper implements LeaderTask {
  /** How long an override outlives its instance, as in Nacos. */
  static final long RETENTION_MILLIS = 60_000;

  static final long SCAN_INTERVAL_MILLIS = 5_000;

  /** A longer scan continues on the next tick. */
  private static final int TICK_OVERRIDES_MAX = 256;

  private final ReplicatedStore store;
  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private Iterator<Map.Entry<String, Node>> scan = Collections.emptyIterator();
  private long nextScanMillis;

  /** When each orphan was first seen, according to the previous scan and to the current one. */
  private Map<Orphan, Long> previous = new HashMap<>();

  private Map<Orphan, Long> current = new HashMap<>();

  /** One version of an override whose instance is absent. */
  private record Orphan(String name, long revision) {}

  public OverrideReaper(ReplicatedStore store) {
    this.store = store;
  }

  @Override
  public void begin(LeaderTerm term) {
    leaderTerm = term;
    nextScanMillis = 0;
    end();
  }

  @Override
  public void end() {
    scan = Collections.emptyIterator();
    previous.clear();
    current.clear();
  }

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    Node all = state.tree().find(InstanceOverrides.ALL);
    if (all != null && !scan.hasNext() && termMillis >= nextScanMillis) {
      nextScanMillis = termMillis + SCAN_INTERVAL_MILLIS;
      scan = all.children().entrySet().iterator();
      previous = current;
      current = new HashMap<>();
    }
    for (int i = 0; i < TICK_OVERRIDES_MAX && scan.hasNext(); i++) {
      var override = scan.next();
      Path instance = InstanceOverrides.instancePath(override.getKey());
      if (state.tree().find(instance) == null) {
        var orphan = new Orphan(override.getKey(), override.getValue().stat().modifiedRevision());
        long sinceMillis = previous.getOrDefault(orphan, termMillis);
        current.put(orphan, sinceMillis);
        if (termMillis - sinceMillis >= RETENTION_MILLIS) {
          remove(orphan, instance);
        }
      }
    }
  }

  /** Deletes the override without waiting. The next scan retries a failure. */
  private void remove(Orphan orphan, Path instance) {
    Path path = InstanceOverrides.ALL.child(orphan.name);
    var _ =
        store.submit(
            new Command.Transact(
                List.of(
                    leaderTerm.fence(),
                    new Guard.Absent(instance),
                    new Guard.Modified(path, orphan.revision)),
                List.of(new Change.Delete(path))));
  }
}
