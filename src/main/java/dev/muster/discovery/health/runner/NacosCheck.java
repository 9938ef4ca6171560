package dev.muster.discovery.health.runner;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.instance.Health;
import dev.muster.store.core.Node;

/**
 * The check that Nacos runs on each persistent instance without being asked. It is not stored with
 * the registration, so a registration never fails for the allow list, and the check starts to run
 * as soon as the address is allowed.
 */
public final class NacosCheck {
  /** Like Nacos, this waits 500 ms for a connection, and needs three results in a row. */
  public static final CheckSpec SPEC =
      new CheckSpec.Tcp(
          new CheckSettings(
              "nacos", new TargetPort.Main(), 2_000, 500, 3, 3, Health.PASSING, false));

  private NacosCheck() {}

  public static boolean appliesTo(Node instance) {
    Registrant registrant =
        instance.stat().lifetime().isEphemeral() ? null : Registrant.of(instance);
    return registrant != null
        && registrant.protocol().equals("nacos")
        && !StoredInstance.hasChecks(instance.data());
  }
}
