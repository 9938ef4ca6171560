package dev.muster.service;

import dev.muster.core.State;
import dev.muster.namespace.NamespaceNodes;

/** Validates the namespace that a call names. */
public final class NamespaceChecks {
  private NamespaceChecks() {}

  public static String requireName(String name) {
    if (!NamespaceNodes.isName(name)) {
      throw new ServiceException(
          ErrorCode.INVALID_NAME, "A namespace name must be " + NamespaceNodes.NAME_RULE + ".");
    }
    return name;
  }

  public static void requireExists(State state, String name) {
    if (!NamespaceNodes.exists(state, name)) {
      throw unknown(name).at(state);
    }
  }

  public static ServiceException unknown(String name) {
    return new ServiceException(
        ErrorCode.UNKNOWN_NAMESPACE, "Namespace '" + name + "' does not exist. Create it first.");
  }
}
