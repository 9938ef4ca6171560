package dev.muster.config.application.process;

import dev.muster.config.application.ObservedRead;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.TreePMap;

/** Collects one transaction's changes that create or renew {@link ObservedRead}s, within limits. */
final class ReadWriter {
  private final ReplicatedStore store;
  private final State state;
  private final String namespace;
  private final List<Change> changes = new ArrayList<>();
  private final Set<List<String>> visited = new HashSet<>();
  private final Map<List<String>, Path> retracted = new HashMap<>();
  private final Map<Path, Integer> createdByApplication = new HashMap<>();
  private long freeBytes;
  private long writtenBytes;

  ReadWriter(ReplicatedStore store, State state, String namespace) {
    this.store = store;
    this.state = state;
    this.namespace = namespace;
    Node all = state.tree().find(ObservedRead.ALL);
    this.freeBytes =
        store.capacityBytes() / ProcessLimits.READ_BUDGET_DIVISOR
            - (all == null ? 0 : all.subtreeBytes());
  }

  /** Adds a read, unless it was recorded recently. The leader adds what does not fit later. */
  void add(String application, Reading reading) {
    if (!visited.add(List.of(application, reading.request()))
        || writtenBytes > Limits.ENTRY_BYTES_MAX / 4) {
      return;
    }
    Path path = reading.path(namespace, application);
    Bytes data = Bytes.utf8(reading.request());
    long bytes = data.length() + 2L * Limits.NODE_OVERHEAD_BYTES;
    Node existing = state.tree().find(path);
    if (existing != null) {
      if (store.clock().ageMillis(existing.stat().modifiedMillis())
          >= ProcessLimits.READ_RENEWAL_MILLIS) {
        changes.add(new Change.SetData(path, data));
        writtenBytes += bytes;
      }
      return;
    }
    Node siblings = state.tree().find(path.parent());
    int count =
        (siblings == null ? 0 : siblings.children().size())
            + createdByApplication.merge(path.parent(), 1, Integer::sum);
    int applications =
        state.tree().children(ObservedRead.path(namespace)).size() + createdByApplication.size();
    if (count <= ProcessLimits.READS_PER_APPLICATION_MAX
        && (siblings != null || applications <= ProcessLimits.READING_APPLICATIONS_MAX)
        && bytes <= freeBytes) {
      freeBytes -= bytes;
      writtenBytes += bytes;
      var lifetime = new NodeLifetime.Ttl(ProcessLimits.READ_RETENTION_MILLIS);
      changes.add(new Change.Require(new Guard.Absent(path)));
      changes.add(new Change.Ensure(path.parent(), NodeLifetime.container()));
      changes.add(new Change.Create(path, data, TreePMap.empty(), lifetime, false));
    }
  }

  /** Deletes a read that was attributed in error, unless another process adds it too. */
  void retract(String application, Reading reading) {
    retracted.put(List.of(application, reading.request()), reading.path(namespace, application));
  }

  /** Returns a mutable list of the changes. */
  List<Change> changes() {
    List<Change> all = new ArrayList<>(changes);
    retracted.forEach((read, path) -> {
      if (!visited.contains(read) && state.tree().find(path) != null) {
        all.add(new Change.Delete(path));
      }
    });
    return all;
  }
}
