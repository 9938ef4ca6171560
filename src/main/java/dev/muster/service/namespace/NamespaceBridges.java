package dev.muster.service.namespace;

/** Deletes the bridges that prevent the deletion of their namespace. */
public interface NamespaceBridges {
  /**
   * Deletes the namespace's bridges and blocks briefly until their copies are removed. Fails with
   * {@code namespace_has_bridges} if copies remain. The caller must have authorized the deletion of
   * the namespace.
   */
  void deleteAll(String namespace);
}
