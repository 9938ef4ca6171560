package dev.muster.service.config.denial;

import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the record of a running process with the team that started it. Any reader can send any
 * client name, but the recorded rights decide who may send the process's request counts, and
 * whether a trial judges it.
 */
public final class ProcessOwnership {
  private ProcessOwnership() {}

  /**
   * Returns the identity to record for a request. If the client's name belongs to somebody else,
   * that identity leaves the recorded credential and rights as they are.
   *
   * @param isStart whether the request loads content. A person's single read looks the same, and
   *     must not take the name from a reader, which could not take it back
   */
  public static Identity restrict(
      State state, String namespace, Identity claim, boolean isStart, long nowMillis) {
    Identity own = running(state, namespace, claim);
    boolean registersApplication = claim.isRegistrar() && !claim.application().isEmpty();
    if (registersApplication && !(isStart && own != null && own.isReader())) {
      return claim;
    }
    // A process that reads only single items has a record without an application.
    Identity owner = own != null ? own : running(state, namespace, claim.withoutApplication());
    return owner == null || mayReplace(state, owner.credential(), claim.credential(), nowMillis)
        ? claim
        : claim.withoutCredential(own != null && own.isRegistrar());
  }

  /** Returns the recorded identity, or null if the process has ended or has no known credential. */
  private static @Nullable Identity running(State state, String namespace, Identity process) {
    Node node = state.tree().find(ProcessRecord.path(namespace, process));
    if (node == null || ProcessRecord.isEnded(node)) {
      return null;
    }
    Identity known = ProcessRecord.of(node).identity();
    return known.credential() == null ? null : known;
  }

  /**
   * A team rotates a credential by one with the same roles, or after the old one became invalid.
   */
  private static boolean mayReplace(
      State state, @Nullable Credential old, @Nullable Credential next, long nowMillis) {
    if (old == null
        || next == null
        || old.name().isEmpty() // It was recorded while authentication was off.
        || (old.kind().equals(next.kind()) && old.name().equals(next.name()))) {
      return true;
    }
    var owner = ProcessCredentials.identity(state, old, nowMillis);
    var caller = ProcessCredentials.identity(state, next, nowMillis);
    return owner == null
        || (caller != null && Set.copyOf(caller.roles()).equals(Set.copyOf(owner.roles())));
  }
}
