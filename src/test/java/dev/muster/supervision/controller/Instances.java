package dev.muster.supervision.controller;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.Change;
import dev.muster.store.core.Node;
import dev.muster.supervision.controller.Pod.Style;

/** Writes the instances of a {@link Fleet}'s processes, as their registrations and leases would. */
record Instances(Fleet fleet) {
  /** Registers a process in place of its crashed predecessor, if that has left an instance. */
  void takeOver(Pod pod) {
    Node instance = fleet.store.local().tree().find(pod.instance().path());
    if (instance != null) {
      fleet.put(
          pod.instance().path(),
          instance.data(),
          Registrant.countRestart(instance, instance.attributes()));
    }
  }

  void expireLease(Pod pod) {
    register(pod, InstanceStatus.LEASE, Health.CRITICAL);
  }

  void setHealth(Pod pod, Health health) {
    if (!pod.holdsRegistration) {
      register(pod, InstanceStatus.HEARTBEAT, health);
    }
  }

  private void register(Pod pod, String component, Health health) {
    Node before = fleet.store.local().tree().find(pod.instance().path());
    if (pod.style != Style.JOB
        && pod.identity.isRegistrar()
        && (before != null || health != Health.CRITICAL || !pod.registersOnceReady)
        && (before == null || InstanceStatus.health(before) != health)) {
      var status =
          InstanceStatus.none()
              .withComponentHealth(
                  component,
                  health,
                  component.equals(InstanceStatus.LEASE) ? "no heartbeat for 15 s" : "db is down",
                  fleet.now());
      var registrant =
          new Registrant(
              "rest", pod.identity.address(), null, pod.style == Style.OWN ? pod.client() : null);
      fleet.put(
          pod.instance().path(),
          Registration.of(pod.address, 80).encode(),
          registrant.writeTo(status.attributes()));
    }
  }

  void deregister(Pod pod) {
    if (fleet.store.local().tree().find(pod.instance().path()) != null) {
      fleet.submit(new Change.Delete(pod.instance().path()));
    }
  }
}
