package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.change.DirectChanges;
import dev.muster.config.item.Content;
import dev.muster.config.item.MetadataChange;
import dev.muster.config.item.Publication;
import dev.muster.config.review.ChangeRule;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.MasterKeys;
import dev.muster.config.secret.Secrets;
import dev.muster.service.config.rollout.plan.PlannedRollout;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens to the standby's copy of an item that becomes a secret in the primary. */
class RegionSecretsTest extends RegionFixture {
  @BeforeEach
  void follow() {
    primary.publish("db", "old");
    standby.follow(primary, null);
    assertStatus("synced", standby.poll());
  }

  private FollowStatus makeSecret() {
    var secret = new MetadataChange(null, null, null, true);
    done(
        new DirectChanges(primary.store, primary.secrets)
            .put(NS, "db", text("new"), secret, Publication.ANONYMOUS, NONE));
    return standby.poll();
  }

  private void assertEncrypted(String content) {
    assertTrue(Content.of(standby.node("db")).isEncrypted());
    assertEquals(content, standby.contents("db"));
    standby.assertIdle();
  }

  @Test
  void isEncryptedThoughTheBridgeCannotRevealIt() {
    primary.reveals = false;
    assertStatus("incomplete", makeSecret(), "db");
    assertEncrypted("old");
    primary.reveals = true;
    standby.elect();
    assertStatus("synced", standby.poll());
    assertEncrypted("new");
  }

  @Test
  void onlyTheNewValueWaitsForAReviewAndAFreeze() {
    standby.setRule(1, new ChangeRule.Freeze(0, nowMillis + 3_600_000, "sale"));
    assertStatus("in-review", makeSecret());
    assertEncrypted("old");
  }

  @Test
  void aPlainCanaryIsReplaced() {
    standby.follow(primary, new PlannedRollout("10:1h,100", null, null, null));
    primary.publish("db", "canary");
    assertStatus("rolling-out", standby.poll());
    assertStatus("rolling-out", makeSecret());
    assertTrue(Content.of(Rollouts.find(standby.store.local(), NS, "db").content()).isEncrypted());
    assertEncrypted("old");
  }

  @Test
  void anEditInTheStandbyIsKept() {
    standby.publish("db", "edited");
    assertStatus("incomplete", makeSecret(), "db");
    assertEncrypted("edited");
  }

  @Test
  void aCopyThatCannotBeEncryptedIsReported() {
    standby.secrets = new Secrets(MasterKeys.NONE);
    standby.elect();
    FollowStatus status = assertStatus("incomplete", makeSecret(), "db");
    assertTrue(status.problems().get(0).reason().contains("still readable"));
  }
}
