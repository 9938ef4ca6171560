package dev.muster.discovery.registration;

import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.PendingEncryption;
import dev.muster.config.secret.Secrets;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Change;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encrypts the credentials in the checks of new registrations, and in those already stored. */
public final class CheckEncryption implements PendingEncryption {
  /** For a cluster without a master key. */
  public static final CheckEncryption NONE =
      new CheckEncryption(new Credentials(new Secrets(MasterKeys.NONE)), Runnable::run);

  private final Credentials credentials;
  private final CheckCredentials checks;
  private final Executor workers;

  /** Creates it with an executor for the calls that may block on the key command. */
  public CheckEncryption(Credentials credentials, Executor workers) {
    this.credentials = credentials;
    this.checks = new CheckCredentials(credentials);
    this.workers = workers;
  }

  /** A registration as it is stored, and what its transaction needs for the data key. */
  record Prepared(Registration registration, List<Guard> guards, List<Change> changes) {}

  /** Does not block. A registration without a credential stays on the calling thread. */
  CompletableFuture<Prepared> prepare(InstanceKey key, Registration registration, State state) {
    Node node = state.tree().find(key.path());
    var asSent = new Prepared(registration, List.of(), List.of());
    // An unchanged registration writes nothing, even if the leader has yet to encrypt it.
    if (registration.checks().stream().noneMatch(CheckCredentials::hasPlainText)
        || (node != null && node.data().equals(registration.encode()))) {
      return CompletableFuture.completedFuture(asSent);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          if (!credentials.encryptsByDefault(state, key.namespace())) {
            return asSent;
          }
          List<Guard> guards = new ArrayList<>();
          List<Change> changes = new ArrayList<>();
          List<CheckSpec> encrypted =
              encrypt(
                  state, key.namespace(), registration.checks(), checksOf(node), guards, changes);
          return new Prepared(registration.with(encrypted), guards, changes);
        },
        workers);
  }

  private List<CheckSpec> encrypt(
      State state,
      String namespace,
      List<CheckSpec> wanted,
      List<CheckSpec> stored,
      List<Guard> guards,
      List<Change> changes) {
    List<CheckSpec> encrypted = new ArrayList<>();
    for (CheckSpec check : wanted) {
      CheckSpec before =
          stored.stream().filter(each -> each.id().equals(check.id())).findFirst().orElse(null);
      encrypted.add(checks.encrypt(state, namespace, check, before, guards, changes));
    }
    return encrypted;
  }

  /** Returns no checks for an instance that is absent, or that this release cannot read. */
  private static List<CheckSpec> checksOf(@Nullable Node node) {
    try {
      return node == null || !StoredInstance.hasChecks(node.data())
          ? List.of()
          : StoredInstance.of(node).checks();
    } catch (InvalidInstanceException unreadable) {
      return List.of();
    }
  }

  @Override
  public Stream<Rewrite> find(State state, long cleanRevision) {
    return changed(state.tree().children(InstanceKey.SERVICES), cleanRevision)
        .flatMap(
            namespace -> findIn(state, namespace.getKey(), namespace.getValue(), cleanRevision));
  }

  private Stream<Rewrite> findIn(State state, String namespace, Node services, long cleanRevision) {
    List<Rewrite> rewrites = new ArrayList<>();
    for (var service : changed(services.children(), cleanRevision).toList()) {
      Path folder = InstanceKey.SERVICES.child(namespace).child(service.getKey());
      changed(InstanceKey.instances(service.getValue()), cleanRevision)
          .filter(instance -> isPending(instance.getValue()))
          .map(each -> rewrite(state, namespace, folder.child(each.getKey()), each.getValue()))
          .forEach(rewrites::add);
    }
    // The others follow in the next pass, instead of each calling the key service in vain.
    return rewrites.stream()
        .limit(Credentials.createsDataKey(state, namespace) ? 1 : rewrites.size());
  }

  private static Stream<Map.Entry<String, Node>> changed(Map<String, Node> nodes, long revision) {
    return nodes.entrySet().stream()
        .filter(each -> each.getValue().stat().subtreeRevision() > revision);
  }

  /** The ciphertext of a larger instance might not fit, and would hold up all other rewrites. */
  private static boolean isPending(Node instance) {
    return instance.data().length() <= Secrets.BYTES_MAX
        && checksOf(instance).stream().anyMatch(CheckCredentials::hasPlainText);
  }

  private Rewrite rewrite(State state, String namespace, Path path, Node node) {
    return (guards, changes) -> {
      guards.add(new Guard.Created(path, node.stat().createdRevision()));
      guards.add(new Guard.Version(path, node.stat().version()));
      List<CheckSpec> encrypted =
          encrypt(state, namespace, checksOf(node), List.of(), guards, changes);
      changes.add(new Change.SetData(path, StoredInstance.of(node).withChecks(encrypted)));
    };
  }
}
