package dev.muster.config.secret;

import dev.muster.config.secret.KeyHolders.HeldKey;
import dev.muster.config.secret.KeyRing.ListedKey;
import dev.muster.store.core.Guard;
import dev.muster.store.core.State;
import dev.muster.store.leader.Job;
import dev.muster.store.leader.Leadership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Rewraps all data keys with the current master key, so that older master keys can be retired.
 * Secrets are not re-encrypted and stay readable throughout.
 */
public final class MasterKeyRotation extends Job {
  private static final Logger LOG = Logger.getLogger("muster");

  static final long INTERVAL_MILLIS = 5_000;

  /** The maximum number of data keys per pass. */
  static final int KEYS_PER_PASS_MAX = 100;

  /** No rewrap starts after this time, which bounds a pass even if the key service is slow. */
  private static final long PASS_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final KeyRing masterKeys;
  private final DataKeys keys;
  private final KeyHolders holders = new KeyHolders();

  /** The last status that was logged, to avoid repeating it. */
  private @Nullable String lastStatus;

  public MasterKeyRotation(Leadership leader, KeyRing masterKeys) {
    super(leader, "the rewrapping of data keys");
    this.masterKeys = masterKeys;
    this.keys = new DataKeys(masterKeys);
  }

  @Override
  protected boolean isDue(State state) {
    return millisSinceStart() >= INTERVAL_MILLIS && !state.tree().children(DataKeys.ALL).isEmpty();
  }

  @Override
  protected void run(State state) {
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
    boolean hasRewrapped = false;
    Set<String> errors = new TreeSet<>();
    for (HeldKey key : remaining.subList(0, Math.min(KEYS_PER_PASS_MAX, remaining.size()))) {
      if (System.nanoTime() - startNanos > PASS_NANOS_MAX) {
        break;
      }
      try {
        rewrap(key, master.id());
        hasRewrapped = true;
      } catch (SecretException e) { // Continues with the other keys.
        errors.add(e.getMessage());
      }
    }
    if (!hasRewrapped) {
      logStatus("cannot rewrap data keys: " + String.join(" ", errors));
    }
  }

  private void rewrap(HeldKey key, String master) {
    submit(
        List.of(new Guard.Modified(key.path(), key.node().stat().modifiedRevision())),
        List.of(keys.rewrap(key.path(), key.node(), master, key.history())));
  }

  private void logStatus(String status) {
    if (!status.equals(lastStatus)) {
      lastStatus = status;
      LOG.infof("Secrets: %s", status);
    }
  }
}
