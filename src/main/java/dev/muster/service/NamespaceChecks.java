package dev.muster.service;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;

/** Validates the namespace that a call names. */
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

  public static MusterException unknown(String name) {
    return new MusterException(
        ErrorCode.UNKNOWN_NAMESPACE, "Namespace '" + name + "' does not exist. Create it first.");
  }
}
