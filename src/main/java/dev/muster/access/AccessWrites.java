package dev.muster.access;

import dev.muster.audit.AuditEvents;
import dev.muster.audit.AuditedOperation;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.store.replicated.write.Precondition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the transactions that change tokens, users, roles and cluster settings. */
public final class AccessWrites {
  private AccessWrites() {}

  /**
   * Checks a precondition, and returns a guard that fails if the node changes before the commit.
   * The subject names the node in the error message.
   */
  public static Guard guard(
      Precondition precondition, String subject, Path path, @Nullable Node existing) {
    precondition.require(subject, existing);
    return Guard.asRead(path, existing);
  }

  /** Returns a transaction that makes the changes and records the audit event with them. */
  public static Command.Transact audited(
      State state, AuditedOperation event, List<Guard> guards, List<Change> changes) {
    List<Change> all = new ArrayList<>(changes);
    all.addAll(AuditEvents.record(state, event));
    return new Command.Transact(guards, all);
  }
}
