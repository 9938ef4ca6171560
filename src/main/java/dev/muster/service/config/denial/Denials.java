package dev.muster.service.config.denial;

import dev.muster.access.identity.Identity;
import dev.muster.access.permission.Verb;
import dev.muster.access.role.Roles;
import dev.muster.access.token.Token;
import dev.muster.access.token.Tokens;
import dev.muster.config.application.process.ClientProcess;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.Processes;
import dev.muster.config.effective.EffectiveConfigs;
import dev.muster.config.label.LabelView;
import dev.muster.config.rights.ProcessAccess;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.service.Addresses;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the processes of a namespace that get 401 or 403. It judges only the credentials that
 * authenticated requests have recorded, so an unknown caller cannot cause a result. For one worker.
 */
public final class Denials {
  private final State state;
  private final String namespace;
  private final long nowMillis;
  private final ProcessAccess access;

  public Denials(State committed, String namespace, EffectiveConfigs configs, long nowMillis) {
    this.state = LabelView.of(committed, namespace);
    this.namespace = namespace;
    this.nowMillis = nowMillis;
    this.access = ProcessAccess.ofPublished(state, namespace, configs);
  }

  /** Returns why each denied process of one application is denied. */
  public IdentityHashMap<ClientProcess, String> of(List<ClientProcess> processes) {
    IdentityHashMap<ClientProcess, String> denied = new IdentityHashMap<>();
    long newestAllowed = 0;
    for (ClientProcess process : processes) {
      String reason = reason(process);
      if (reason != null) {
        denied.put(process, reason);
      } else if (!process.isEnded()) {
        newestAllowed = Math.max(newestAllowed, process.createdRevision());
      }
    }
    long successor = newestAllowed;
    denied.keySet().removeIf(process -> isReplaced(process, successor));
    return denied;
  }

  /** The end of another product's client can go unnoticed for a day, unless it has an instance. */
  private static boolean isReplaced(ClientProcess process, long successorRevision) {
    boolean isObserved =
        process.identity().kind() == ProcessRecord.Kind.OWN || !process.instances().isEmpty();
    return process.isEnded()
        ? successorRevision > 0
        : !isObserved && successorRevision > process.createdRevision();
  }

  private @Nullable String reason(ClientProcess process) {
    Credential credential = process.identity().credential();
    if (credential == null || (process.isEnded() && !wasDeniedAtItsEnd(process, credential))) {
      return null;
    }
    Identity caller = ProcessCredentials.identity(state, credential, nowMillis);
    if (caller == null) {
      // A client that got single items only once may have been given another token since.
      if (process.identity().kind() == ProcessRecord.Kind.OWN
          && process.identity().application().isEmpty()
          && process.instances().stream().anyMatch(each -> !each.isLeaseExpired())) {
        return null;
      }
      boolean exists =
          credential.certificate() != null || ProcessCredentials.token(state, credential) != null;
      return ProcessCredentials.describe(credential, exists ? "has expired" : "has been revoked");
    }
    Set<String> missing = access.missing(process, credential, caller);
    String service = credential.refusedService();
    if (!service.isEmpty()
        && !access.allows(caller, Verb.REGISTER, in -> Addresses.service(in, service))) {
      missing.add("register:" + Addresses.service(namespace, service));
    }
    return missing.isEmpty()
        ? null
        : ProcessCredentials.describe(credential, "lacks " + String.join(", ", missing));
  }

  /**
   * A denied process loses its instance or fails to start, and so looks ended. It still counts,
   * unless its rights may have changed only after its end, as when an application is retired.
   */
  private boolean wasDeniedAtItsEnd(ClientProcess process, Credential credential) {
    Node record = state.tree().find(ProcessRecord.path(namespace, process.identity()));
    Node tokens = state.tree().find(Tokens.PATH);
    if (record == null
        || tokens == null
        || !(process.identity().isRegistrar() || process.identity().triesToRegister())) {
      return false;
    }
    if (credential.isCertificateExpired(nowMillis)) {
      return credential.isCertificateExpired(record.stat().modifiedMillis());
    }
    Token token = ProcessCredentials.token(state, credential);
    if (token != null && token.isExpired(nowMillis)) {
      return token.isExpired(record.stat().modifiedMillis());
    }
    long changed =
        token == null
            ? tokens.stat().childrenRevision()
            : Processes.lastChange(state, NamespaceNodes.configs(namespace));
    return record.stat().modifiedRevision()
        > Math.max(changed, Processes.lastChange(state, Roles.PATH));
  }
}
