package dev.muster.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpTimeoutException;
import java.util.List;
import org.junit.jupiter.api.Test;

class InstanceSelectorTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private long nowMillis = -5_000;
  private final InstanceSelector<String> selector =
      new InstanceSelector<>(name -> name, name -> name.startsWith("kept"), () -> nowMillis);

  private void timeOut(String instance, int times) {
    for (int i = 0; i < times; i++) {
      selector.ended(instance, new HttpTimeoutException("slow"));
    }
  }

  @Test
  void givesAnUnreachableInstanceOneCallAfterEachGrowingPause() {
    for (long seconds : List.of(20L, 40L, 80L, 160L, 160L)) {
      selector.ended("a", new ConnectException());
      selector.ended("a", new ConnectException());
      nowMillis += seconds * 1_000 - 1;
      assertEquals(List.of("b", "c"), selector.usable(ALL));
      nowMillis++;
      assertEquals(ALL, selector.usable(ALL));
      selector.started("a");
      assertEquals(List.of("b", "c"), selector.usable(ALL));
    }
    selector.ended("a", null);
    assertEquals(ALL, selector.usable(ALL));
  }

  @Test
  void avoidsAnInstanceAfterThreeTimeoutsInARowUnlessMostAreSlow() {
    timeOut("a", 2);
    selector.ended("a", null);
    timeOut("a", 2);
    assertEquals(ALL, selector.usable(ALL));
    timeOut("a", 1);
    assertEquals(List.of("b", "c"), selector.usable(ALL));
    timeOut("b", 3);
    assertEquals(ALL, selector.usable(ALL));
  }

  @Test
  void triesUnreachableInstancesInTurnAndUsesAllOnceTheNetworkIsBack() {
    ALL.forEach(instance -> selector.ended(instance, new NoRouteToHostException()));
    for (String instance : ALL) {
      assertEquals(List.of(instance), selector.usable(ALL));
      selector.ended(instance, new NoRouteToHostException());
    }
    selector.ended("a", null);
    assertEquals(ALL, selector.usable(ALL));
  }

  @Test
  void prefersLiveInstancesUnlessTheyFailOrAreTooFew() {
    assertEquals(List.of("a"), selector.usable(List.of("kept1", "kept2", "kept3", "a")));
    assertEquals(5, selector.usable(List.of("kept1", "kept2", "kept3", "kept4", "a")).size());
    selector.ended("a", new SocketException("Connection reset"));
    assertEquals(List.of("kept1"), selector.usable(List.of("kept1", "a")));
  }

  @Test
  void forgetsAnInstanceThatLeavesTheList() {
    selector.ended("a", new ConnectException());
    assertEquals(List.of(), selector.usable(List.of()));
    assertEquals(ALL, selector.usable(ALL));
  }

  @Test
  void ignoresTheCallersOwnFailures() {
    selector.ended("a", new IllegalArgumentException());
    selector.ended("a", new IOException(new InterruptedException()));
    assertEquals(ALL, selector.usable(ALL));
  }

  @Test
  void tellsFailedConnectionsFromFailedRequests() {
    assertTrue(InstanceSelector.isConnectFailure(new RuntimeException(new ConnectException())));
    assertTrue(InstanceSelector.isConnectFailure(new HttpConnectTimeoutException("")));
    assertTrue(InstanceSelector.isConnectFailure(new SocketTimeoutException("Connect timed out")));
    assertFalse(InstanceSelector.isConnectFailure(new SocketTimeoutException("Read timed out")));
    assertFalse(InstanceSelector.isConnectFailure(new SocketException("Connection reset")));
  }
}
