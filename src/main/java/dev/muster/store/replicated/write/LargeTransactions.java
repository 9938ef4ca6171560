package dev.muster.store.replicated.write;

import static java.util.Objects.requireNonNull;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.LimitExceededException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.store.replicated.WhenFull;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Submits transactions that are too large for one log entry, without giving up atomicity. The data
 * is first staged in temporary nodes, in several entries. The transaction itself then only moves
 * it. Staged nodes that a failed server leaves behind expire.
 */
public final class LargeTransactions {
  /** The data and attributes that one transaction may stage. */
  public static final int STAGED_BYTES_MAX = 32 << 20;

  /** Below {@link Limits#SUBTREE_DELETE_NODES_MAX}, so that one command can discard them all. */
  private static final int STAGED_NODES_MAX = 8_192;

  /** A smaller write takes no more space than the change that would move it. */
  private static final int INLINE_BYTES_MAX = 64;

  /** Attributes count in characters, so a batch can take three times as much in the log. */
  private static final int BATCH_BYTES_MAX = 512 << 10;

  /** Stands for the fences that store decorators add to a transaction. */
  private static final Change HEADROOM =
      new Change.SetData(Path.ROOT, Bytes.wrap(new byte[16 << 10]));

  private static final Path ALL = Path.of("/muster/staged");
  private static final NodeLifetime LIFETIME = new NodeLifetime.Ttl(TimeUnit.MINUTES.toMillis(10));

  private LargeTransactions() {}

  /** The nodes to stage in a folder, and the transaction that moves them. */
  private record Staging(Path folder, List<Change> nodes, Command.Transact commit) {}

  /**
   * Checks that {@link #submit} accepts a transaction.
   *
   * @throws LimitExceededException if it is too large even with staging
   */
  public static void check(Command.Transact transaction) {
    var _ = stageIfNeeded(transaction);
  }

  /**
   * Submits a transaction, staging its data if necessary.
   *
   * @return the transaction's reply, or the rejection of a staging command
   */
  public static CompletableFuture<Reply> submit(
      ReplicatedStore store, Command.Transact transaction, WhenFull whenFull) {
    Staging staging = stageIfNeeded(transaction);
    if (staging == null) {
      return store.submit(transaction, whenFull);
    }
    CompletableFuture<Reply> reply =
        store.submit(
            unguarded(
                List.of(
                    new Change.Ensure(ALL, NodeLifetime.persistent()),
                    new Change.Ensure(staging.folder, LIFETIME))));
    for (Command.Transact next : commands(staging)) {
      reply =
          reply.thenCompose(last ->
              last instanceof Reply.Done
                  ? store.submit(next, whenFull)
                  : CompletableFuture.completedFuture(last));
    }
    Command.Transact discard = unguarded(List.of(new Change.DeleteSubtree(staging.folder)));
    return reply.thenCompose(last -> store.submit(discard).handle((done, failure) -> last));
  }

  private static @Nullable Staging stageIfNeeded(Command.Transact transaction) {
    try {
      checkLimits(transaction);
      return null;
    } catch (LimitExceededException exceeded) {
      if (!exceeded.limit().equals("transaction.bytes")) {
        throw exceeded;
      }
      return stage(transaction);
    }
  }

  private static void checkLimits(Command.Transact transaction) {
    List<Change> padded = new ArrayList<>(transaction.changes());
    padded.add(HEADROOM);
    Limits.check(new Command.Transact(transaction.guards(), padded));
  }

  private static Staging stage(Command.Transact transaction) {
    Path folder = ALL.child(HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
    List<Change> nodes = new ArrayList<>();
    List<Change> commit = new ArrayList<>();
    long bytes = 0;
    for (Change change : transaction.changes()) {
      Change.Create node = stagedNode(folder.child(Integer.toString(nodes.size())), change);
      if (node == null || payloadBytes(node) <= INLINE_BYTES_MAX) {
        commit.add(change);
      } else {
        nodes.add(node);
        commit.add(new Change.Move(change.path(), node.path(), change instanceof Change.Create));
        bytes += payloadBytes(node);
      }
    }
    Limits.requireAtMost("transaction.bytes", bytes, STAGED_BYTES_MAX, "bytes");
    Limits.requireAtMost("transaction.changes", nodes.size(), STAGED_NODES_MAX, "large writes");
    Staging staging =
        new Staging(folder, nodes, new Command.Transact(transaction.guards(), commit));
    checkLimits(staging.commit);
    return staging;
  }

  /** Returns the node that stages a change, or null if a move cannot replace the change. */
  private static Change.@Nullable Create stagedNode(Path path, Change change) {
    if (change instanceof Change.Put put) {
      return new Change.Create(path, put.data(), put.attributes(), LIFETIME, false);
    }
    return change instanceof Change.Create create
            && create.sequential()
            && create.lifetime() instanceof NodeLifetime.Persistent
        ? new Change.Create(path, create.data(), create.attributes(), LIFETIME, false)
        : null;
  }

  /** Returns the commands that stage the nodes, and then the commit. */
  private static List<Command.Transact> commands(Staging staging) {
    List<Command.Transact> commands = new ArrayList<>();
    List<Change> batch = new ArrayList<>();
    long bytes = 0;
    for (Change node : staging.nodes) {
      long nodeBytes = payloadBytes(node) + Limits.NODE_OVERHEAD_BYTES;
      if (!batch.isEmpty() && bytes + nodeBytes > BATCH_BYTES_MAX) {
        commands.add(unguarded(batch));
        batch = new ArrayList<>();
        bytes = 0;
      }
      batch.add(node);
      bytes += nodeBytes;
    }
    commands.add(unguarded(batch));
    commands.add(staging.commit);
    return commands;
  }

  private static long payloadBytes(Change node) {
    return Node.ownBytes(requireNonNull(node.data()), requireNonNull(node.attributes()))
        - Limits.NODE_OVERHEAD_BYTES;
  }

  private static Command.Transact unguarded(List<Change> changes) {
    return new Command.Transact(List.of(), changes);
  }
}
