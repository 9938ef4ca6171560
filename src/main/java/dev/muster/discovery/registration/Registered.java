package dev.muster.discovery.registration;

import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Session;
import org.jspecify.annotations.Nullable;

/**
 * The result of a registration.
 *
 * @param session the session that owns the instance, or null if it is persistent
 * @param modifiedRevision the revision that last changed the instance
 * @param revision the store's revision after the registration
 */
public record Registered(
    InstanceKey key,
    boolean created,
    @Nullable Long session,
    @Nullable Long ttlMillis,
    long modifiedRevision,
    long revision) {
  static Registered of(
      InstanceKey key,
      boolean created,
      @Nullable Session session,
      long modifiedRevision,
      long revision) {
    Long id = session == null ? null : session.id();
    Long ttlMillis = session == null ? null : session.ttlMillis();
    return new Registered(key, created, id, ttlMillis, modifiedRevision, revision);
  }
}
