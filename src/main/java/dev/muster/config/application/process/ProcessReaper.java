package dev.muster.config.application.process;

import dev.muster.config.delivery.Deliveries;
import dev.muster.config.delivery.DeliveryQuota;
import dev.muster.store.core.Change;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks the processes that have ended, and later forgets them. A process runs as long as a node is
 * in {@linkplain Presence contact} with it or its instance is registered. Only the time that this
 * leader has observed counts as silence, so a new leader ends nothing early. An overload counts as
 * it does for leases.
 *
 * <p>The job also renews the reads of running processes. When a quota runs short, it frees the
 * records of ended processes, so that they never take the place of running ones.
 */
public final class ProcessReaper extends Job {
  public static final long ROUND_MILLIS = 3_000;

  /** The pause after a search of all delivery records has found none to free. */
  private static final long FRUITLESS_PAUSE_MILLIS = 30_000;

  private final ReplicatedStore store;
  private final RegisteredInstance.Decoder decoder;
  private final Supplier<CompletableFuture<Presence>> presence;
  private final LongSupplier silenceClockMillis;
  private final Map<String, ProcessCensus> byNamespace = new HashMap<>();

  /** When a node last failed to respond, and since when one has in every round; or null. */
  private @Nullable Long incompleteMillis;

  private @Nullable Long incompleteSinceMillis;

  private long nextSearchMillis;

  public ProcessReaper(
      Leadership leader,
      RegisteredInstance.Decoder decoder,
      Supplier<CompletableFuture<Presence>> presence,
      LongSupplier silenceClockMillis) {
    super(leader, "the search for ended processes");
    this.store = leader.store();
    this.decoder = decoder;
    this.presence = presence;
    this.silenceClockMillis = silenceClockMillis;
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= ROUND_MILLIS
        && (state.tree().find(NamespaceNodes.PROCESSES) != null
            || state.tree().find(Deliveries.ALL) != null);
  }

  @Override
  protected void run(State before) {
    long nowMillis = silenceClockMillis.getAsLong();
    Presence found = presence.get().join();
    for (List<Change> changes : plan(store.local(), found, nowMillis)) {
      if (!changes.isEmpty()) {
        submit(List.of(), changes);
      }
    }
  }

  private List<List<Change>> plan(State state, Presence found, long nowMillis) {
    if (found.isComplete()) {
      incompleteSinceMillis = null;
    } else {
      incompleteMillis = nowMillis;
      incompleteSinceMillis = Objects.requireNonNullElse(incompleteSinceMillis, nowMillis);
    }
    long completeMillis = incompleteMillis == null ? Long.MAX_VALUE : nowMillis - incompleteMillis;
    Set<String> namespaces = state.tree().children(NamespaceNodes.PROCESSES).keySet();
    byNamespace.keySet().retainAll(namespaces);
    var round = new ProcessCensus.Round(state, found, nowMillis, completeMillis);
    List<List<Change>> transactions = new ArrayList<>();
    for (String namespace : namespaces) {
      ProcessCensus census =
          byNamespace.computeIfAbsent(namespace, name -> new ProcessCensus(store, name));
      transactions.addAll(census.advance(round, Processes.of(state, namespace, decoder)));
    }
    // A client may be watching on a node that does not respond, unless that has lasted long.
    if (incompleteSinceMillis == null
        || nowMillis - incompleteSinceMillis >= ProcessLimits.SILENCE_MILLIS) {
      transactions.addAll(forgetDeliveries(state, found, nowMillis));
    }
    return transactions;
  }

  /** Frees the delivery records of clients that have no process, if their quota runs short. */
  private List<List<Change>> forgetDeliveries(State state, Presence found, long nowMillis) {
    // Without room for all processes, a client that has no record may still be running.
    if (nowMillis < nextSearchMillis
        || !DeliveryQuota.isShort(state, store.capacityBytes())
        || Processes.freeBytes(state, store.capacityBytes()) <= 0) {
      return List.of();
    }
    List<List<Change>> transactions =
        DeliveryQuota.forget(
            state,
            store.clock(),
            (namespace, record) ->
                store.clock().ageMillis(record.millis()) >= ProcessLimits.OWN_SILENCE_MILLIS
                    && !found.isWatching(namespace, record.client())
                    && ProcessRecord.nodesOf(state, namespace, record.client())
                        .findAny()
                        .isEmpty());
    if (transactions.isEmpty()) {
      nextSearchMillis = nowMillis + FRUITLESS_PAUSE_MILLIS;
    }
    return transactions;
  }
}
