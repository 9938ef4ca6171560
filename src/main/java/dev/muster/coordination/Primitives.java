package dev.muster.coordination;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Reply;
import dev.muster.store.core.Stat;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.WriteDecision;
import dev.muster.store.session.SessionErrors;
import dev.muster.store.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Reads, checks and writes that all coordination primitives share. */
public final class Primitives {
  private Primitives() {}

  /**
   * Submits changes that require the primitive to be unchanged, and creates its node if necessary.
   */
  public static <T> WriteDecision<T> submit(
      State state, PrimitiveKey key, List<Change> changes, Function<Reply.Done, T> toResult) {
    List<Change> all = new ArrayList<>(key.ensureNode(state));
    all.addAll(changes);
    return new WriteDecision.Submit<>(
        new Command.Transact(key.unchangedGuards(state), all), toResult);
  }

  /** Returns the stat of the node that a transaction's last change created or updated. */
  public static Stat lastStat(Reply.Done done) {
    Stat stat = done.results().get(done.results().size() - 1).stat();
    if (stat == null) {
      throw new IllegalStateException("The last change returned no node: " + done);
    }
    return stat;
  }

  /** Returns the session that owns an ephemeral node, or 0 for any other node. */
  public static long owner(Node node) {
    return node.stat().lifetime() instanceof NodeLifetime.Ephemeral ephemeral
        ? ephemeral.session()
        : 0;
  }

  public static void requireSession(State state, long session) {
    if (state.sessions().get(session) == null) {
      throw SessionErrors.noSession(SessionId.format(session));
    }
  }

  public static void checkCapacity(ErrorCode code, String subject, int actual, int max) {
    if (actual >= max) {
      throw new MusterException(code, subject + " is full: it has " + actual + " entries.")
          .with(Map.of("actual", actual, "max", max));
    }
  }

  /**
   * Returns the children with a prefix, which must end in '-'. The next character, '.', bounds the
   * range.
   */
  public static SortedMap<String, Node> children(@Nullable Node node, String prefix) {
    return node == null
        ? TreePMap.empty()
        : node.children().subMap(prefix, prefix.substring(0, prefix.length() - 1) + '.');
  }
}
