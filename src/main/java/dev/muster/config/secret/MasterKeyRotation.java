package dev.muster.config.secret;

import dev.muster.config.secret.KeyHolders.HeldKey;
import dev.muster.config.secret.KeyRing.ListedKey;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.leader.LeaderTask;
import dev.muster.store.leader.LeaderTerm;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * The leader task for master key rotation. It rewraps all data keys with the current master key, so
 * that older master keys can be retired. Secrets are not re-encrypted and stay readable throughout.
 */
public final class MasterKeyRotation implements LeaderTask {
  private static final Logger LOG = Logger.getLogger("muster");

  static final long INTERVAL_MILLIS = 5_000;

  /** The maximum number of data keys per pass. */
  static final int KEYS_PER_PASS_MAX = 100;

  /** No rewrap starts after this time, which bounds a pass even if the key service is slow. */
  private static final long PASS_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final ReplicatedStore store;
  private final KeyRing masterKeys;
  private final DataKeys keys;
  private final KeyHolders holders = new KeyHolders();
  private final Executor workers;

  private LeaderTerm leaderTerm = new LeaderTerm(0);
  private long nextPassMillis;
  private CompletableFuture<?> pass = CompletableFuture.completedFuture(null);

  /** The last status that was logged, to avoid repeating it. */
  private volatile @Nullable String lastStatus;

  public MasterKeyRotation(ReplicatedStore store, KeyRing masterKeys) {
    this(store, masterKeys, Infrastructure.getDefaultWorkerPool());
  }

  /** Creates the task with an executor for blocking calls. */
  MasterKeyRotation(ReplicatedStore store, KeyRing masterKeys, Executor workers) {
    this.store = store;
    this.masterKeys = masterKeys;
    this.keys = new DataKeys(masterKeys);
    this.workers = workers;
  }

  @Override
  public void begin(LeaderTerm term) {
    lastStatus = null;
    leaderTerm = term;
    nextPassMillis = 0;
  }

  @Override
  public void end() {}

  @Override
  public void tick(long termMillis) {
    State state = store.local();
    Node all = state.tree().find(DataKeys.ALL);
    if (all == null || all.children().isEmpty() || termMillis < nextPassMillis || !pass.isDone()) {
      return;
    }
    nextPassMillis = termMillis + INTERVAL_MILLIS;
    Guard fence = leaderTerm.fence();
    pass = CompletableFuture.runAsync(() -> runPass(state, fence), workers);
  }

  private void runPass(State state, Guard fence) {
    try {
      List<ListedKey> listed = masterKeys.keys();
      if (listed.isEmpty()) {
        logStatus(
            "this node has no master key, so it cannot read the existing secrets or store new"
                + " ones");
        return;
      }
      ListedKey master = listed.get(0);
      List<HeldKey> remaining = new ArrayList<>(holders.find(state, listed));
      // A renamed key rewraps too, so that backups name it as the key file does.
      remaining.removeIf(
          key -> key.isHeldBy(master) && DataKeys.masterKeyId(key.node()).equals(master.id()));
      if (remaining.isEmpty()) {
        lastStatus = null;
        return;
      }
      Collections.shuffle(remaining); // Keys that keep failing must not starve the others.
      long startNanos = System.nanoTime();
      List<CompletableFuture<?>> inFlight = new ArrayList<>();
      Set<String> errors = new TreeSet<>();
      for (HeldKey key : remaining.subList(0, Math.min(KEYS_PER_PASS_MAX, remaining.size()))) {
        if (System.nanoTime() - startNanos > PASS_NANOS_MAX) {
          break;
        }
        try {
          inFlight.add(rewrap(key, master.id(), fence));
        } catch (SecretException e) { // Continues with the other keys.
          errors.add(e.getMessage());
        }
      }
      CompletableFuture.allOf(inFlight.toArray(CompletableFuture[]::new)).join();
      if (inFlight.isEmpty()) {
        logStatus("cannot rewrap data keys: " + String.join(" ", errors));
      }
    } catch (RuntimeException e) { // For example, the key service is unreachable.
      LOG.errorf(e, "Secrets: failed to rewrap data keys; retrying");
    }
  }

  private CompletableFuture<?> rewrap(HeldKey key, String master, Guard fence) {
    List<Guard> guards =
        List.of(fence, new Guard.Modified(key.path(), key.node().stat().modifiedRevision()));
    return store
        .submit(
            new Command.Transact(
                guards, List.of(keys.rewrap(key.path(), key.node(), master, key.history()))))
        .handle((reply, e) -> null); // A failed write is retried in the next pass.
  }

  private void logStatus(String status) {
    if (!status.equals(lastStatus)) {
      lastStatus = status;
      LOG.infof("Secrets: %s", status);
    }
  }
}
