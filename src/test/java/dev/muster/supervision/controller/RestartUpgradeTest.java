package dev.muster.supervision.controller;

import static dev.muster.supervision.controller.HostileWorld.MINUTE;
import static dev.muster.supervision.controller.HostileWorld.SECOND;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.history.Releases;
import dev.muster.config.rollout.Cohort;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Path;
import dev.muster.store.core.State;
import dev.muster.upgrade.SupervisionSteps;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** Restarts that were under way when the cluster was upgraded from release 0.7.0. */
class RestartUpgradeTest extends SupervisedFleet {

  /** A record as release 0.7.0 writes it. */
  private void migratePermit(Pod holder) {
    State state = fleet.store.local();
    String json =
        """
        {"application":"cart","profiles":"prod",
         "progress":{"stage":"RUNNING","account":"Muster is restarting it.","evidence":null,"left":2,"revisions":[%3$d]},
         "permit":{"holders":[{"client":"%s","run":"%s","name":"it"}],
           "target":{"purpose":"PUBLICATION","revision":%3$d,"revisions":[%3$d],"millis":%5$d},
           "ground":"WELL","revision":%4$d,"millis":%5$d,"wellBefore":3,"needsInstance":true},
         "past":null,"misses":[],"confirmedRevision":0,"excusedMillis":0}\
        """
            .formatted(
                holder.client(),
                Long.toHexString(holder.readyMillis),
                Releases.latest(state, Fleet.NS, "cart.yml").revision(),
                state.revision(),
                fleet.now());
    fleet.put(path(), Bytes.utf8(json), TreePMap.empty());
    SupervisionSteps.run(fleet.store);
  }

  private Path path() {
    return fleet.optIns.restarts().recordPath(new Cohort("cart", "prod", ""));
  }

  @Test
  void anOpenPermitStaysValid() {
    deploy(3, "cart");
    Predicate<Pod> change = write("cart.yml");
    run(10 * SECOND);
    migratePermit(slots.get(0));
    assertTrue(fleet.optIns.consent(slots.get(0), false));
    assertFalse(fleet.optIns.consent(slots.get(1), false));
    awaitAll(8, change);
    assertRestarts(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anExitFromBeforeTheUpgradeCountsAgainstTheBudget(boolean areOthersDown) {
    deploy(3, "cart");
    Predicate<Pod> change = write("cart.yml");
    run(10 * SECOND);
    migratePermit(slots.get(0));
    assertTrue(fleet.optIns.consent(slots.get(0), true));
    isSupervising = false;
    fleet.stop(slots.get(0));
    isUnready = any -> areOthersDown;
    run(5 * MINUTE);
    assertRestarts(0);
    isSupervising = true;
    isUnready = any -> false;
    awaitAll(8, change);
  }
}
