package dev.muster.compat.consul.kv;

import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollouts;
import dev.muster.service.Call;
import dev.muster.service.config.DeliveryTracker;
import dev.muster.service.config.ItemKey;
import dev.muster.service.config.SecretAccess;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.core.Node;
import java.util.Objects;

/** Reads the values of one response, with canaries applied and secrets decrypted. */
final class ValueReader {
  /** An export of a large tree must not evict the delivery records of applications. */
  private static final int TRACKED_KEYS_MAX = 256;

  private final Call call;
  private final SecretAccess secrets;
  private final DeliveryTracker tracker;
  private long bytes;
  private int keys;

  ValueReader(Call call, SecretAccess secrets, DeliveryTracker tracker) {
    this.call = call;
    this.secrets = secrets;
    this.tracker = tracker;
  }

  /** Returns an existing key with its value, and records the delivery. Decryption may block. */
  KvEntry read(StoredKey stored) {
    return read(stored, Objects.requireNonNull(stored.entry()));
  }

  /** Like {@link #read(StoredKey)}, for a caller that already has the key's entry. */
  KvEntry read(StoredKey stored, KvEntry entry) {
    ItemKey id = stored.id();
    Node selected =
        Objects.requireNonNullElse(
            Rollouts.select(
                stored.state(),
                id.namespace(),
                id.name(),
                stored.item(),
                call.caller().recipient()),
            Objects.requireNonNull(stored.item())); // A transaction works on the published keys.
    Bytes value = secrets.decryptIfSecret(call, stored.state(), id, Content.of(selected)).data();
    if (keys++ < TRACKED_KEYS_MAX) {
      tracker.delivered(call, id.namespace(), id.name(), 0, selected.stat().modifiedRevision());
    }
    return countBytes(entry.withValue(value));
  }

  KvEntry countBytes(KvEntry entry) {
    bytes += entry.value().length();
    Limits.requireAtMost("kv.response", bytes, KvLimits.RESPONSE_BYTES_MAX, "bytes");
    return entry;
  }
}
