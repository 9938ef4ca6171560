package dev.muster.service.discovery;

import dev.muster.access.permission.TreeAddresses;
import dev.muster.access.permission.Verb;
import dev.muster.config.secret.Credentials;
import dev.muster.config.secret.SecretException;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckCredentials;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.service.Call;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import jakarta.inject.Singleton;

/** Shows the credentials in health checks only to callers that could register the instance. */
@Singleton
public class InstanceMasking {
  private final CheckCredentials checks;

  InstanceMasking(Credentials credentials) {
    this.checks = new CheckCredentials(credentials);
  }

  /**
   * Returns whether the data depends on the caller. Both forms have the same version, so a response
   * with such data must not be cached.
   */
  public static boolean applies(Path path, Node node) {
    return InstanceKey.isInstance(path) && StoredInstance.hasChecks(node.data());
  }

  /** Returns whether {@link #visibleData} needs a worker, because it may run the key command. */
  public static boolean isSlow(Path path, Node node) {
    return InstanceKey.isInstance(path) && StoredInstance.hasEncryptedChecks(node.data());
  }

  /**
   * Returns a node's data as the caller may see it. Nodes other than instances are unchanged. What
   * this node cannot decrypt stays masked.
   */
  public Bytes visibleData(Call call, State state, Path path, Node node) {
    if (!applies(path, node)) {
      return node.data();
    }
    if (!call.isAllowed(Verb.REGISTER, TreeAddresses.of(path.parent().segments()))) {
      return CheckHeaders.mask(node.data());
    }
    if (!isSlow(path, node)) {
      return node.data();
    }
    StoredInstance stored = StoredInstance.of(node);
    try {
      return stored.withChecks(
          stored.checks().stream().map(check -> checks.decrypt(state, check)).toList());
    } catch (SecretException unavailable) {
      return CheckHeaders.mask(node.data());
    }
  }
}
