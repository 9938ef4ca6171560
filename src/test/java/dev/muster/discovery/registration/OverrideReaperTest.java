package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceLimits;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Command;
import dev.muster.store.leader.JobRunner;
import dev.muster.store.leader.LeaderTerm;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OverrideReaperTest extends LeaseFixture {
  private static final Map<String, String> OVERRIDE = Map.of("enabled", "false");

  @Test
  void removesOverrideOnlyAfterRetentionPeriod() {
    register(1, 3, "");
    List<InstanceKey> keys =
        Stream.of("i1", "i2", "i3").map(id -> new InstanceKey("default", SERVICE, id)).toList();
    keys.forEach(
        key -> InstanceOverrides.edit(store, InstanceLimits.DEFAULT, key, new Disable()).join());
    electLeader();
    var reaper = new JobRunner(store, Runnable::run, OverrideReaper::new);
    reaper.begin(
        new LeaderTerm(store.local().tree().find(LeaderTerm.PATH).stat().modifiedRevision()));

    commit(new Command.CloseSessions(List.of(), List.of(2L, 3L)));
    for (long at = 0; at < OverrideReaper.RETENTION_MILLIS; at += STEP) {
      reaper.tick(at);
    }
    assertEquals(List.of(OVERRIDE, OVERRIDE, OVERRIDE), overrides(keys));
    register(2, 2, "");
    reaper.tick(OverrideReaper.RETENTION_MILLIS);
    assertEquals(List.of(OVERRIDE, OVERRIDE, Map.of()), overrides(keys));
  }

  private List<Map<String, String>> overrides(List<InstanceKey> keys) {
    return keys.stream().map(key -> InstanceOverrides.find(store.local(), key)).toList();
  }

  private static final class Disable implements InstanceOverrides.Edit {
    @Override
    public Map<String, String> change(Map<String, String> previous) {
      return OVERRIDE;
    }

    @Override
    public Instance apply(
        Instance current, Map<String, String> previous, Map<String, String> override) {
      return current.withWeight(0);
    }
  }
}
