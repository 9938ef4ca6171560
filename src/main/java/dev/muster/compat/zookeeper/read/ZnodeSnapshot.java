package dev.muster.compat.zookeeper.read;

import dev.muster.compat.zookeeper.model.ZnodeCaller;
import dev.muster.compat.zookeeper.model.ZnodePaths;
import dev.muster.store.core.Node;
import dev.muster.store.core.Session;
import dev.muster.store.core.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The tree at one revision. Adapters read its nodes through a {@link ZnodeReader}. */
public final class ZnodeSnapshot {
  final State state;

  public ZnodeSnapshot(State state) {
    this.state = state;
  }

  public record Totals(long nodes, long bytes, int sessions, long ephemerals) {}

  public long revision() {
    return state.revision();
  }

  public boolean hasSession(long id) {
    return state.sessions().containsKey(id);
  }

  public Totals totals() {
    Node root = state.tree().root();
    return new Totals(
        root.subtreeNodes(),
        root.subtreeBytes(),
        state.sessions().size(),
        state.sessions().values().stream().mapToLong(each -> each.ephemerals().size()).sum());
  }

  /** Returns every session that owns ephemeral nodes, with the paths that the caller can see. */
  public Map<Long, List<String>> ephemerals(ZnodeCaller caller) {
    Map<Long, List<String>> bySession = new LinkedHashMap<>();
    for (Session session : state.sessions().values()) {
      if (!session.ephemerals().isEmpty()) {
        bySession.put(
            session.id(),
            session.ephemerals().stream()
                .filter(caller::canSee)
                .map(path -> ZnodePaths.toClient(path).toString())
                .toList());
      }
    }
    return bySession;
  }
}
