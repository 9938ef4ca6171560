package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.probe.ProbeResult;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import org.junit.jupiter.api.Test;

/** While members of 0.9.0 may take over a check, no result is stored that they cannot replace. */
class ChecksDuringUpgradeTest extends CheckRunnerFixture {
  ChecksDuringUpgradeTest() {
    super(Feature.RELEASED);
  }

  @Test
  void obstaclesAndTheChecksOfNacosInstancesWaitForTheFeature() {
    startNodes(1);
    register("rest", persistent("10.0.0.1", null, tcp("port")));
    register(
        "nacos",
        new Registration(Instance.of("10.0.0.2", 80), new Presence.Persistent())
            .by(new Registrant("nacos", null, null)));
    millisUntil(Health.PASSING, "rest");
    results.put("10.0.0.1", new ProbeResult.Refused("not allowed"));
    results.put("10.0.0.2", NO_ROUTE);
    long revision = revision();
    advance(6 * INTERVAL);
    assertEquals(revision, revision());

    sharedStore.submitFromOtherNode(new Command.EnableFeature(Feature.SAFE_DEFAULTS));
    advance(2 * INTERVAL);
    assertTrue(status("rest").isUnchecked("check:port"));
    assertEquals(Health.CRITICAL, status("nacos").health());
  }
}
