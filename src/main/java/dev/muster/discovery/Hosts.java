package dev.muster.discovery;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Life;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.Reply;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Puts hosts into maintenance, which takes all current and future instances at an address out of
 * traffic, in all namespaces.
 *
 * <p>The host's record is written first, and then each instance is updated. A registration in
 * between reads the record itself. Futures fail like those of {@link ReplicatedStore}.
 */
public final class Hosts {
  /** Has a child for each host in maintenance, whose data is the reason. */
  public static final Path ALL = Path.of("/muster/hosts");

  private static final int TOLD_AT_ONCE_MAX = 500;

  private final ReplicatedStore store;
  private final Verdicts verdicts;
  private final Executor workers;

  /**
   * Creates the service. The workers scan all instances, which takes about a second per million.
   */
  public Hosts(ReplicatedStore store, Verdicts verdicts, Executor workers) {
    this.store = store;
    this.verdicts = verdicts;
    this.workers = workers;
  }

  /**
   * The result of beginning or ending a maintenance.
   *
   * @param address the host's canonical address
   * @param instances the number of affected instances
   * @param revision a revision at which all of them are updated
   */
  public record MaintenanceChanged(String address, int instances, long revision) {}

  /**
   * Begins a maintenance or changes its reason. Repeating it updates any instances that were
   * missed.
   *
   * @throws InvalidInstanceException if the address or the reason is invalid
   */
  public CompletableFuture<MaintenanceChanged> begin(String address, String reason) {
    Path path = path(address);
    String why = Texts.checkPlain("reason", reason);
    Limits.between(
        "host.reason", Texts.utf8Length(why), 1, DiscoveryLimits.MAINTENANCE_BYTES_MAX, "bytes");
    List<Change> changes =
        List.of(
            new Change.Ensure(ALL, Life.persistent()),
            new Change.Put(path, Bytes.utf8(why), TreePMap.empty()));
    return store
        .submit(new Command.Transact(List.of(), changes))
        .thenCompose(
            reply -> {
              if (reply instanceof Reply.Refused refused) {
                DiscoveryErrors.throwUnlessConflict(refused);
                throw new IllegalStateException(refused.detail());
              }
              Guard mine = new Guard.Modified(path, ((Reply.Done) reply).revision());
              return tell(path.name(), why, mine);
            });
  }

  /** Ends a maintenance. Repeating it updates any instances that an interrupted call missed. */
  public CompletableFuture<MaintenanceChanged> end(String address) {
    Path path = path(address);
    return GuardedWrites.commit(store, List.of(), List.of(new Change.Delete(path)))
        .thenCompose(
            revision -> {
              return tell(path.name(), null, new Guard.Absent(path))
                  .thenApply(
                      told -> {
                        if (revision == null && told.instances() == 0) {
                          throw DiscoveryErrors.unknownHost(address);
                        }
                        return told;
                      });
            });
  }

  /**
   * Updates the host's instances in batches.
   *
   * @param why the reason, or null to end the maintenance of the instances that are in one
   * @param standing fails once another call has begun or ended the maintenance
   */
  private CompletableFuture<MaintenanceChanged> tell(
      String host, @Nullable String why, Guard standing) {
    return CompletableFuture.supplyAsync(() -> at(host, why == null, store.local()), workers)
        .thenCompose(
            found ->
                tell(found, 0, why, standing)
                    .thenApply(
                        all ->
                            new MaintenanceChanged(host, found.size(), store.local().revision())));
  }

  private CompletableFuture<Void> tell(
      List<At> found, int from, @Nullable String why, Guard standing) {
    if (from >= found.size()) {
      return CompletableFuture.completedFuture(null);
    }
    int to = Math.min(found.size(), from + TOLD_AT_ONCE_MAX);
    return CompletableFuture.allOf(
            found.subList(from, to).stream()
                .map(
                    at ->
                        verdicts.update(
                            at.key,
                            at.created,
                            List.of(standing),
                            status -> status.withMaintenance(why == null ? at.otherReason : why)))
                .toArray(CompletableFuture[]::new))
        .thenComposeAsync(done -> tell(found, to, why, standing), workers);
  }

  /** An affected instance. If it has a second host, that may be in maintenance too. */
  private record At(InstanceKey key, long created, @Nullable String otherReason) {}

  private static List<At> at(String host, boolean onlyOut, State state) {
    List<At> found = new ArrayList<>();
    Node all = state.tree().find(InstanceKey.SERVICES);
    if (all == null) {
      return found;
    }
    for (Map.Entry<String, Node> namespace : all.children().entrySet()) {
      for (Map.Entry<String, Node> service : namespace.getValue().children().entrySet()) {
        for (Map.Entry<String, Node> instance :
            InstanceKey.instances(service.getValue()).entrySet()) {
          if (onlyOut && !InstanceStatus.isMaintained(instance.getValue())) {
            continue;
          }
          String address = StoredInstance.address(instance.getValue().data());
          String agent = AgentOptions.hostOf(instance.getValue());
          boolean advertised = Addresses.canonical(address).equals(host);
          if (advertised || host.equals(agent)) {
            String other = advertised ? agent : address;
            found.add(
                new At(
                    new InstanceKey(namespace.getKey(), service.getKey(), instance.getKey()),
                    instance.getValue().stat().createdRevision(),
                    other == null ? null : maintenance(state, other)));
          }
        }
      }
    }
    return found;
  }

  /** Returns the reason why the host is in maintenance, or null if it is not. */
  public static @Nullable String maintenance(State state, String address) {
    Node node = state.tree().find(path(address));
    return node == null ? null : node.data().utf8();
  }

  /** Returns a guard that holds while the host's maintenance is unchanged since the state. */
  static Guard asSeen(State state, String address) {
    Path path = path(address);
    return GuardedWrites.unchanged(path, state.tree().find(path));
  }

  private static Path path(String address) {
    return ALL.child(Addresses.canonical(Addresses.check(address)));
  }
}
