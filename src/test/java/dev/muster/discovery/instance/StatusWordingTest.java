package dev.muster.discovery.instance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.discovery.catalog.Selection;
import dev.muster.discovery.protection.LeaseFixture;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.ServiceView;
import org.junit.jupiter.api.Test;

class StatusWordingTest extends LeaseFixture {
  @Test
  void rewordsExpiredLeaseOnOutputOnly() {
    register(1, 1, "600");
    electLeader();
    stopHeartbeats(1, 1);
    advance(TTL + 3_000);
    assertTrue(node(1).attributes().get("status").contains("not heard of for 15 s"));
    assertTrue(node(1).attributes().get("history").contains("not heard of for 15 s"));

    InstanceView view =
        ServiceView.at(store.local(), "default", SERVICE)
            .select(Selection.ALL)
            .findFirst()
            .orElseThrow();
    assertEquals("no heartbeat for 15 s", view.reason());
    assertEquals("no heartbeat for 15 s", view.status().components().get("lease").output());
    assertEquals("no heartbeat for 15 s", view.status().history().get(0).reason());
  }

  @Test
  void rewordsExtraGrpcMessage() {
    assertEquals(
        "the response has more than one message",
        StatusWording.forDisplay("check:rpc", StatusWording.GRPC_EXTRA_MESSAGE));
  }

  @Test
  void keepsTextThatInstanceReported() {
    assertEquals(
        "not heard of for ages", StatusWording.forDisplay("heartbeat", "not heard of for ages"));
  }
}
