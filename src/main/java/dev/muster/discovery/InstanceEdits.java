package dev.muster.discovery;

import dev.muster.core.Change;
import dev.muster.core.Command;
import dev.muster.core.Guard;
import dev.muster.core.Life;
import dev.muster.core.Node;
import dev.muster.core.Reply;
import dev.muster.core.Session;
import dev.muster.core.State;
import dev.muster.ledger.Ledger;
import dev.muster.ledger.RetryLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Changes one aspect of a registered instance, and keeps its health, checks and drain. */
public final class InstanceEdits {
  private InstanceEdits() {}

  /** Changes the weight or labels, but not the address. Returns the revision of the change. */
  public static CompletableFuture<Long> edit(
      Ledger ledger, InstanceKey key, UnaryOperator<Instance> change) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryException.contention(key),
        () -> tryEdit(ledger, key, change));
  }

  /** Moves an instance to a session if it belongs to another session with the same owner. */
  public static CompletableFuture<Long> takeOver(
      Ledger ledger, InstanceKey key, long session, String owner) {
    return RetryLoop.run(
        DiscoveryLimits.ATTEMPTS_MAX,
        () -> DiscoveryException.contention(key),
        () -> tryTakeOver(ledger, key, session, owner));
  }

  private static CompletableFuture<@Nullable Long> tryEdit(
      Ledger ledger, InstanceKey key, UnaryOperator<Instance> change) {
    Node node = ledger.local().tree().find(key.path());
    if (node == null) {
      return RetryLoop.retryIfFound(
          ledger,
          fresh -> fresh.tree().find(key.path()) != null,
          DiscoveryException.unknownInstance(key));
    }
    Instance changed = change.apply(StoredInstance.decode(node.data()));
    InstanceLimits.requireReadable(key, changed, ledger.local());
    return submit(
        ledger,
        key,
        node,
        new Change.SetData(key.path(), StoredInstance.replace(node.data(), changed)));
  }

  private static CompletableFuture<@Nullable Long> tryTakeOver(
      Ledger ledger, InstanceKey key, long session, String owner) {
    State state = ledger.local();
    Node node = state.tree().find(key.path());
    if (node != null
        && node.stat().life() instanceof Life.Ephemeral life
        && life.session() != session) {
      Session previous = state.sessions().get(life.session());
      if (previous != null && previous.owner().equals(owner)) {
        return submit(
            ledger,
            key,
            node,
            new Change.Delete(key.path()),
            new Change.Create(
                key.path(), node.data(), node.attributes(), new Life.Ephemeral(session), false));
      }
    }
    return CompletableFuture.<@Nullable Long>completedFuture(state.revision());
  }

  /** Applies changes if the instance is still as it was read. Returns null to retry. */
  private static CompletableFuture<@Nullable Long> submit(
      Ledger ledger, InstanceKey key, Node read, Change... changes) {
    List<Guard> unchanged =
        List.of(
            new Guard.Modified(key.path(), read.stat().modifiedRevision()),
            new Guard.AttributesVersion(key.path(), read.stat().attributesVersion()));
    return ledger
        .submit(new Command.Transact(unchanged, List.of(changes)))
        .thenApply(
            reply -> {
              if (reply instanceof Reply.Done done) {
                return done.revision();
              }
              DiscoveryException.throwUnlessConflict((Reply.Refused) reply);
              return null;
            });
  }
}
