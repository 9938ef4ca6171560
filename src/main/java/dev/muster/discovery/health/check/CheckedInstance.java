package dev.muster.discovery.health.check;

import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.Port;
import dev.muster.discovery.StoredInstance;
import dev.muster.store.core.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An instance with active checks, on any node. It holds only what is needed to assign the checks,
 * and shares its bytes with the tree.
 *
 * @param hashes the placement hash of each check, in order
 */
record CheckedInstance(InstanceKey key, long createdRevision, Bytes stored, List<Long> hashes) {

  static CheckedInstance of(InstanceKey key, long createdRevision, Bytes stored) {
    List<Long> hashes = new ArrayList<>();
    for (CheckSpec check : CheckJson.readStored(stored)) {
      hashes.add(Placement.hash(key, check.id()));
    }
    return new CheckedInstance(key, createdRevision, stored, List.copyOf(hashes));
  }

  List<CheckSpec> checks() {
    return CheckJson.readStored(stored);
  }

  /** Returns the address and port that a check probes. */
  Prober.Target target(CheckSpec check) {
    Instance instance = StoredInstance.decode(stored);
    Map<String, Integer> named = new HashMap<>();
    for (Port port : instance.ports()) {
      named.put(port.name(), port.number());
    }
    TargetPort port = check.terms().port();
    return new Prober.Target(port.hostOr(instance.address()), port.of(instance.port(), named));
  }
}
