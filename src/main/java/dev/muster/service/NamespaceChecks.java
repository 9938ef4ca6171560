package dev.muster.service;

import dev.muster.config.WriteResult;
import dev.muster.config.namespace.Namespaces;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.ReplicatedStore;
import io.smallrye.mutiny.Uni;

/** Validates the namespace that a call names, or creates it. */
public final class NamespaceChecks {
  private NamespaceChecks() {}

  public static String requireName(String name) {
    if (!NamespaceNodes.isName(name)) {
      throw new MusterException(
          ErrorCode.INVALID_NAME, "A namespace name must be " + NamespaceNodes.NAME_RULE + ".");
    }
    return name;
  }

  public static void requireExists(State state, String name) {
    if (!NamespaceNodes.exists(state, name)) {
      throw unknown(name).at(state.revision());
    }
  }

  /** Creates a namespace on first use. The caller has checked the permissions. */
  public static Uni<Void> create(ReplicatedStore store, String name) {
    return Workers.resumeOnEventLoop(
            Uni.createFrom().completionStage(() -> new Namespaces(store).ensure(name)))
        .invoke(WriteResult::orThrow)
        .replaceWithVoid();
  }

  public static MusterException unknown(String name) {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE, "Namespace '" + name + "' does not exist. Create it first.");
  }
}
