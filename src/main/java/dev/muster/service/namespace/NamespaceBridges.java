package dev.muster.service.namespace;

import io.smallrye.mutiny.Uni;

/** Deletes the bridges that prevent the deletion of their namespace. */
public interface NamespaceBridges {
  /**
   * Deletes the namespace's bridges and waits briefly until their copies are removed. Fails with
   * {@code namespace_has_bridges} if copies remain. The caller must have authorized the deletion of
   * the namespace.
   */
  Uni<Void> deleteAll(String namespace);
}
