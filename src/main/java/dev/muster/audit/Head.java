package dev.muster.audit;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Life;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Where a node's journal ended some time ago. All nodes remember it: whoever rewrites a journal can
 * compute its hashes anew, but not what the others have.
 *
 * @param number of the newest record
 * @param hash of its line
 */
record Head(long number, String hash) {
  static final Path PATH = Path.of("/muster/audit/heads");

  private static final String NUMBER = "number";
  private static final String HASH = "sha256";

  /** What the cluster remembers of a node; null if nothing. */
  static @Nullable Head of(State state, String node) {
    Node found = state.tree().find(PATH.child(node));
    return found == null
        ? null
        : new Head(
            Long.parseLong(found.attributes().getOrDefault(NUMBER, "0")),
            found.attributes().getOrDefault(HASH, ""));
  }

  /** What has the cluster remember it. */
  Command remembered(String node) {
    return new Command.Transact(
        List.of(),
        List.of(
            new Change.Ensure(PATH, Life.persistent()),
            new Change.Put(
                PATH.child(node),
                Bytes.EMPTY,
                TreePMap.singleton(NUMBER, Long.toString(number)).plus(HASH, hash))));
  }
}
