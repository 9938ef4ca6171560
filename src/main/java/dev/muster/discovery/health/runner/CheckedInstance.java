package dev.muster.discovery.health.runner;

import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.health.probe.Prober;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.Port;
import dev.muster.store.core.Bytes;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An instance with active checks, on any node. It holds only what is needed to assign the checks,
 * and shares its bytes with the tree.
 *
 * @param hashes the placement hash of each check, in order
 */
record CheckedInstance(InstanceKey key, long createdRevision, Bytes stored, List<Long> hashes) {

  static CheckedInstance of(InstanceKey key, long createdRevision, Bytes stored) {
    List<CheckSpec> checks = StoredInstance.of(stored).checks();
    var hashes = checks.stream().map(check -> CheckPlacement.hash(key, check.id())).toList();
    return new CheckedInstance(key, createdRevision, stored, hashes);
  }

  List<CheckSpec> checks() {
    return StoredInstance.of(stored).checks();
  }

  Prober.Target target(CheckSpec check) {
    Instance instance = StoredInstance.of(stored).instance();
    var named = instance.ports().stream().collect(Collectors.toMap(Port::name, Port::number));
    TargetPort port = check.settings().port();
    return new Prober.Target(port.hostOr(instance.address()), port.resolve(instance.port(), named));
  }
}
