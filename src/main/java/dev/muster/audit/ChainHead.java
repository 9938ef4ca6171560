package dev.muster.audit;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The number and hash of the newest record of a node's log at some moment. It is replicated as a
 * checkpoint: an attacker who rewrites a log can recompute its hashes, but cannot change the copy
 * on the other nodes.
 */
record ChainHead(long number, String hash) {
  static final Path PATH = Path.of("/muster/audit/heads");

  private static final String NUMBER = "number";
  private static final String HASH = "sha256";

  /** Reads a node's checkpoint, or returns null if it has none. */
  static @Nullable ChainHead readCheckpoint(State state, String node) {
    Node stored = state.tree().find(PATH.child(node));
    return stored == null
        ? null
        : new ChainHead(
            Long.parseLong(stored.attributes().getOrDefault(NUMBER, "0")),
            stored.attributes().getOrDefault(HASH, ""));
  }

  /** Returns the command that stores this as a node's checkpoint. */
  Command toCheckpointCommand(String node) {
    var attributes = TreePMap.singleton(NUMBER, Long.toString(number)).plus(HASH, hash);
    Change ensure = new Change.Ensure(PATH, NodeLifetime.persistent());
    Change put = new Change.Put(PATH.child(node), Bytes.EMPTY, attributes);
    return new Command.Transact(List.of(), List.of(ensure, put));
  }
}
