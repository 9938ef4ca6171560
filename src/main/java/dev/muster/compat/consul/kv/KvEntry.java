package dev.muster.compat.consul.kv;

import dev.muster.store.core.Bytes;

/**
 * A key as one caller sees it.
 *
 * @param flags an unsigned number that only clients interpret
 * @param session the holder of the key's lock, or an empty string
 * @param lockIndex how often the lock has been acquired
 */
public record KvEntry(
    String key,
    Bytes value,
    long flags,
    String session,
    long lockIndex,
    long createIndex,
    long modifyIndex) {
  KvEntry withValue(Bytes newValue) {
    return new KvEntry(key, newValue, flags, session, lockIndex, createIndex, modifyIndex);
  }

  KvEntry withIndexes(long created, long modified) {
    return new KvEntry(key, value, flags, session, lockIndex, created, modified);
  }
}
