package dev.muster.service.config.denial;

import dev.muster.access.permission.Verb;
import dev.muster.config.ProcessNodes;
import dev.muster.config.application.process.Credential;
import dev.muster.config.application.process.ProcessRecord;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.config.rights.ProcessCredentials;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.service.WatcherNames;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.replicated.ReplicatedStore;
import dev.muster.subscription.ClientIdentity;
import jakarta.inject.Singleton;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who speaks for a process. Any caller can send any client name, but reports, deliveries
 * and reads under that name halt and pass changes, and get the process restarted. Everything that
 * is recorded under a client's name must therefore pass {@link #speaksFor}.
 */
@Singleton
public class ProcessOwnership implements WatcherNames {
  private final ReplicatedStore store;

  ProcessOwnership(ReplicatedStore store) {
    this.store = store;
  }

  /**
   * Returns whether a request counts for a client's name in a namespace. A name without a process
   * record is free. Otherwise, also after the process has ended, the caller needs the process's
   * credential, a replacement of it, or {@code register} on its application.
   */
  public boolean speaksFor(Call call, String namespace, String client) {
    State state = store.local();
    List<Node> nodes = ProcessNodes.of(state, namespace, client);
    // Every poll passes here, so the usual case needs no further lookup.
    boolean isOwn = true;
    for (Node node : nodes) {
      isOwn &= isSameCredential(call, identity(node).credential());
    }
    if (isOwn) {
      return true;
    }
    Identity owner = owner(state, nodes);
    List<ProcessRecord> records = nodes.stream().map(ProcessRecord::of).toList();
    if (mayRegister(call, namespace, owner, records) || isOnSameHost(call, owner)) {
      return true;
    }
    Credential next = ProcessCredentials.of(state, call.caller().identity(), false, "");
    return isValid(state, owner.credential())
        ? isSameTeam(state, owner.credential(), next)
        : canRun(call, namespace, owner, records);
  }

  @Override
  public ClientIdentity watcher(Call call, List<String> namespaces) {
    ClientIdentity named = call.client();
    String client = named.client();
    return client == null || namespaces.stream().allMatch(each -> speaksFor(call, each, client))
        ? named
        : new ClientIdentity(null, named.address(), named.agent(), named.protocol());
  }

  /** Fails with 403 unless the caller {@linkplain #speaksFor speaks for} the client. */
  public void require(Call call, String namespace, String client) {
    if (!speaksFor(call, namespace, client)) {
      throw new MusterException(
              ErrorCode.NOT_ALLOWED,
              ("The client name '%s' belongs to a process with another credential. Use that"
                      + " credential, one that may register the process's application, or another"
                      + " name.")
                  .formatted(client))
          .with("verb", Verb.REGISTER.text())
          .with("on", Addresses.services(namespace).toString());
    }
  }

  /**
   * Returns the record that decides about a name. That is the oldest one whose credential is still
   * valid. A name such as {@code cart@host} is predictable, so a process that may register cart
   * takes it from whoever came first.
   */
  private Identity owner(State state, List<Node> nodes) {
    return identity(
        nodes.stream()
            .min(
                Comparator.comparing((Node node) -> !isNamesake(identity(node)))
                    .thenComparing(node -> !isValid(state, identity(node).credential()))
                    .thenComparingLong(node -> node.stat().createdRevision()))
            .orElseThrow());
  }

  private static boolean isNamesake(Identity process) {
    return process.isRegistrar()
        && !process.application().isEmpty()
        && process.application().equals(process.applicationInName());
  }

  private static Identity identity(Node node) {
    return ProcessRecord.of(node).identity();
  }

  /** The reads of single items name no application, so the client's other records must. */
  private static boolean mayRegister(
      Call call, String namespace, Identity owner, List<ProcessRecord> records) {
    Stream<String> applications =
        owner.application().isEmpty()
            ? records.stream().map(record -> record.identity().application())
            : Stream.of(owner.application());
    return call.isAllowed(Verb.REGISTER, Addresses.services(namespace))
        || Stream.concat(applications, Stream.of(owner.applicationInName()))
            .filter(name -> !name.isEmpty())
            .anyMatch(
                name -> call.isAllowedWithin(Verb.REGISTER, Addresses.service(namespace, name)));
  }

  /** Other products' clients that name no application have one name for all teams on a host. */
  private static boolean isOnSameHost(Call call, Identity owner) {
    return owner.kind() != Kind.OWN
        && owner.application().isEmpty()
        && owner.protocol().equals(call.protocol())
        && owner.address().equals(call.caller().address())
        && owner.client().endsWith(owner.address());
  }

  /**
   * Returns whether a caller can replace a credential that is revoked, has expired or is unknown.
   * It must be able to do what the process has done.
   */
  private static boolean canRun(
      Call call, String namespace, Identity owner, List<ProcessRecord> records) {
    // While authentication was off, every process counted as one that may register.
    boolean mustRegister = owner.isRegistrar() && isAuthenticated(owner.credential());
    if (mustRegister
        && (!owner.application().isEmpty()
            || !call.isAllowedWithin(Verb.REGISTER, Addresses.services(namespace)))) {
      return false;
    }
    return records.stream()
        .flatMap(record -> record.readings().values().stream())
        .flatMap(reading -> reading.revisions().keySet().stream())
        .allMatch(item -> call.isAllowed(Verb.READ, Addresses.item(namespace, item)));
  }

  /**
   * Returns the identity to record for a caller that speaks for its name. Speaking for a process
   * does not always make the caller's credential that of the process. In those cases, the identity
   * leaves the recorded credential and rights as they are.
   *
   * @param isStart whether the request loads content. A person's single read looks the same, and
   *     must not take the name from a reader, which could not take it back
   */
  public Identity restrict(String namespace, Identity claim, boolean isStart) {
    State state = store.local();
    Identity own = running(state, namespace, claim);
    boolean registersApplication = claim.isRegistrar() && !claim.application().isEmpty();
    if (registersApplication && !(isStart && own != null && own.isReader())) {
      return claim;
    }
    // A process that reads only single items has a record without an application.
    Identity owner = own != null ? own : running(state, namespace, claim.withoutApplication());
    return owner == null
            || !isValid(state, owner.credential())
            || isSameTeam(state, owner.credential(), claim.credential())
        ? claim
        : claim.withoutCredential(own != null && own.isRegistrar());
  }

  /** Returns the recorded identity, or null if the process has ended or has no known credential. */
  private static @Nullable Identity running(State state, String namespace, Identity process) {
    Node node = state.tree().find(ProcessRecord.path(namespace, process));
    if (node == null || ProcessRecord.isEnded(node)) {
      return null;
    }
    return identity(node).credential() == null ? null : identity(node);
  }

  private static boolean isSameCredential(Call call, @Nullable Credential recorded) {
    var caller = call.caller().identity();
    return recorded != null
        && recorded.kind().equals(caller.kind().name())
        && recorded.name().equals(caller.name());
  }

  /** A team rotates a valid credential by one with the same roles. */
  private boolean isSameTeam(State state, @Nullable Credential old, @Nullable Credential next) {
    if (old == null || next == null) {
      return false;
    } else if (old.kind().equals(next.kind()) && old.name().equals(next.name())) {
      return true;
    }
    long nowMillis = store.clock().millis();
    var owner = ProcessCredentials.identity(state, old, nowMillis);
    var caller = ProcessCredentials.identity(state, next, nowMillis);
    return owner != null
        && caller != null
        && Set.copyOf(caller.roles()).equals(Set.copyOf(owner.roles()));
  }

  private boolean isValid(State state, @Nullable Credential credential) {
    return credential != null
        && isAuthenticated(credential)
        && ProcessCredentials.identity(state, credential, store.clock().millis()) != null;
  }

  private static boolean isAuthenticated(@Nullable Credential credential) {
    return credential != null && !credential.name().isEmpty();
  }
}
