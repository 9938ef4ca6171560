package dev.muster.config.write;

import dev.muster.config.RejectedWriteException;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.config.item.Configs;
import dev.muster.config.rollout.Rollout;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import dev.muster.store.replicated.write.Precondition;
import org.jspecify.annotations.Nullable;

/**
 * Checks the preconditions of configuration writes. Each method throws a {@link
 * RejectedWriteException}.
 */
public final class Preconditions {
  private Preconditions() {}

  /** Checks a precondition. The description names its target, as in "the item 'a.yaml'". */
  public static void check(Precondition precondition, String description, @Nullable Node target) {
    Precondition.Violation violation = precondition.violation(description, target);
    if (violation != null) {
      throw new Rejected(
              violation.alreadyExists() ? ErrorCode.ALREADY_EXISTS : ErrorCode.REVISION_CONFLICT,
              violation.detail(),
              violation.actual())
          .toException();
    }
  }

  public static void checkRollout(
      Precondition precondition, String item, @Nullable Rollout rollout) {
    check(precondition, "the rollout of '" + item + "'", rollout == null ? null : rollout.node());
  }

  public static void requireNamespace(State state, String namespace) {
    if (!NamespaceNodes.exists(state, namespace)) {
      throw Rejected.unknownNamespace(namespace).toException();
    }
  }

  /** Returns the node of an item, which must exist. */
  public static Node requireItem(State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    if (node == null) {
      throw Configs.notFound(state, namespace, item).toException();
    }
    return node;
  }
}
