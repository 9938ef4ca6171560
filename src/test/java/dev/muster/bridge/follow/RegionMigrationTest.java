package dev.muster.bridge.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.change.request.ChangeRequests;
import dev.muster.config.change.request.ChangeReviews;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.upgrade.BacklogMigrations;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A standby goes on from the progress that 0.3.0 has written, which had no backlog. */
class RegionMigrationTest extends RegionFixture {
  private final ChangeRequests requests = new ChangeRequests(standby.store, standby.secrets);

  @BeforeEach
  void openARequest() {
    primary.publish("a", "1", "b", "1");
    standby.follow(primary, null);
    standby.poll();
    standby.setRule(1);
    primary.publish("a", "2", "b", "2");
    assertStatus("in-review", standby.poll());
  }

  @Test
  void currentDataIsLeftAlone() {
    assertEquals(0, BacklogMigrations.run(standby.store));
  }

  @Test
  void anOpenRequestStaysTheOnlyOne() {
    storeAs030(1, "[]");
    assertEquals(1, BacklogMigrations.run(standby.store));
    assertEquals(1, assertStatus("in-review", standby.poll()).request());
  }

  @Test
  void aRejectedChangeWaitsUntilOneOfItsItemsChanges() {
    var reviewer = new ChangeRequests.Actor("bob", any -> {});
    done(new ChangeReviews(requests).reject(NS, 1, 1, reviewer, "no"));
    storeAs030(
        0,
        """
        [{"request":1,"revision":%d,"rejected":true,"items":["a","b"],"suspects":["a","b"]}]\
        """
            .formatted(primary.revision("a")));
    BacklogMigrations.run(standby.store);
    standby.setRule(0);
    assertStatus("rejected", standby.poll(), "a", "b");
    assertEquals("1 1", standby.contents("a", "b"));

    primary.publish("a", "3");
    assertStatus("synced", standby.poll());
    assertEquals("3 2", standby.contents("a", "b"));
  }

  private void storeAs030(long request, String stopped) {
    String id = FollowedServers.target(standby.store.local(), standby.bridge()).recordId();
    FollowRecord record = FollowRecord.find(standby.store.local(), id);
    RegionProgress now = record.progress();
    String progress =
        """
        {"submittedRevision":%d,"completeRevision":%d,"request":%d,"stopped":%s,"epoch":"%s",\
        "upstream":[]}\
        """
            .formatted(
                now.submittedRevision(), now.completeRevision(), request, stopped, now.epoch());
    Follower.write(
        standby.store,
        List.of(
            new Change.Delete(record.path().child("backlog")),
            new Change.SetData(record.path().child("progress"), Bytes.utf8(progress))));
    standby.elect();
  }
}
