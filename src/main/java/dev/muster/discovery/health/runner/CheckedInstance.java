package dev.muster.discovery.health.runner;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance with active checks, on any node. It holds only what is needed to assign the checks,
 * and shares its bytes with the tree.
 *
 * @param hasNacosCheck whether its only check is the {@link NacosCheck}
 * @param hashes the placement hash of each check, in order
 */
record CheckedInstance(
    InstanceKey key, long createdRevision, Bytes stored, boolean hasNacosCheck, List<Long> hashes) {

  static boolean hasChecks(Node node) {
    return StoredInstance.hasChecks(node.data()) || NacosCheck.appliesTo(node);
  }

  static CheckedInstance of(InstanceKey key, Node node) {
    boolean hasNacosCheck = NacosCheck.appliesTo(node);
    List<CheckSpec> checks = checks(node.data(), hasNacosCheck);
    var hashes = checks.stream().map(check -> CheckPlacement.hash(key, check.id())).toList();
    return new CheckedInstance(
        key, node.stat().createdRevision(), node.data(), hasNacosCheck, hashes);
  }

  List<CheckSpec> checks() {
    return checks(stored, hasNacosCheck);
  }

  private static List<CheckSpec> checks(Bytes stored, boolean hasNacosCheck) {
    return hasNacosCheck ? List.of(NacosCheck.SPEC) : StoredInstance.of(stored).checks();
  }

  Prober.Target target(CheckSpec check) {
    return Prober.Target.of(StoredInstance.of(stored).instance(), check);
  }

  /** Returns the target of the check with this id, or null if there is no such check. */
  Prober.@Nullable Target target(String id) {
    CheckSpec check = check(id);
    return check == null ? null : target(check);
  }

  @Nullable CheckSpec check(String id) {
    return checks().stream().filter(check -> check.id().equals(id)).findFirst().orElse(null);
  }
}
