package dev.muster.discovery.registration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.catalog.StoredInstance;
import dev.muster.discovery.health.check.CheckHeaders;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.StatusRanges;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Command;
import dev.muster.store.core.Feature;
import dev.muster.store.core.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ExtendedChecksTest extends LeaseFixture {
  private static final InstanceKey KEY = new InstanceKey("default", SERVICE, "i1");
  private static final CheckSpec WITH_BODY =
      new CheckSpec.Http(
          CheckSettings.of("c"),
          "/",
          "POST",
          new TreeMap<>(),
          StatusRanges.SUCCESS,
          null,
          null,
          "secret",
          false);

  @Test
  void requestBodyRequiresExtendedCatalog() {
    Registration registration = Registration.of("127.0.0.1", 80).with(List.of(WITH_BODY));
    assertThrows(
        InvalidInstanceException.class, () -> registration.guards(KEY, null, store.local()));

    commit(new Command.EnableFeature(Feature.EXTENDED_CATALOG));
    assertFalse(registration.guards(KEY, null, store.local()).isEmpty());
  }

  @Test
  void aRequestBodyIsMaskedLikeAHeader() {
    Bytes stored = Registration.of("127.0.0.1", 80).with(List.of(WITH_BODY)).encode();
    assertEquals(List.of(WITH_BODY), StoredInstance.of(stored).checks());

    Bytes masked = CheckHeaders.mask(stored);
    assertFalse(masked.utf8().contains("secret"));
    assertThrows(
        InvalidInstanceException.class,
        () -> CheckHeaders.requireUnmasked(StoredInstance.of(masked).checks()));
  }

  @Test
  void anExpiredStandaloneCheckStaysCritical() {
    Path check = InstanceKey.servicePath("default", AgentOptions.NODES_SERVICE).child("c");
    register(check, 1, "lease", "own", ",\"graceSeconds\":1");
    electLeader();
    heartbeatingSessions.clear();
    advance(4 * TTL);
    assertEquals(Health.CRITICAL, InstanceStatus.health(store.local().tree().find(check)));
  }
}
