package dev.muster.store.tree;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.NodeLifetime;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.write.Precondition;
import org.jspecify.annotations.Nullable;

/**
 * A request to create a node or set its data.
 *
 * @param path the node's path or, if {@code sequential}, its prefix
 * @param lifetime null to create a persistent node, or to accept an existing node of any lifetime
 * @param sequential whether to always create a node, with the parent's next number as a suffix
 * @param parents whether to create missing ancestors, as persistent nodes without data
 */
public record NodePutRequest(
    Path path,
    Bytes data,
    @Nullable NodeLifetime lifetime,
    boolean sequential,
    boolean parents,
    Precondition precondition) {
  NodeLifetime lifetimeOrDefault() {
    return lifetime == null ? NodeLifetime.persistent() : lifetime;
  }
}
