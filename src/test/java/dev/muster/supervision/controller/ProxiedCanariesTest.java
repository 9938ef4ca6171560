package dev.muster.supervision.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.supervision.controller.Pod.Effect;
import dev.muster.supervision.controller.Pod.Style;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A proxy between Nacos clients and Muster does not hide what a change does to them. */
class ProxiedCanariesTest {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60_000;
  private static final String PROXY = "10.9.9.9";

  /** How a client connects, and what it calls itself. */
  enum Route {
    DIRECT,
    PROXY_WITH_APPLICATION_AND_ADDRESS,
    PROXY_WITH_ADDRESS,
    PROXY_WITH_LABEL
  }

  private final Fleet fleet = new Fleet(2 * SECOND);

  @AfterEach
  void close() {
    fleet.close();
  }

  @ParameterizedTest
  @EnumSource
  void aGoodChangeIsPublished(Route route) {
    deploy(route, 24);
    startCanary();
    fleet.run(3 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PROXY_WITH_ADDRESS")
  @Tag("extended")
  void aChangeHaltsIfElevenOfTwelveCanariesExitOnTheOtherRoutes(Route route) {
    aChangeHaltsIfElevenOfTwelveCanariesExit(route);
  }

  @ParameterizedTest
  @EnumSource(names = "PROXY_WITH_ADDRESS")
  void aChangeHaltsIfElevenOfTwelveCanariesExit(Route route) {
    deploy(route, 24);
    startCanary().stream().skip(1).forEach(fleet::stop);
    fleet.run(15 * MINUTE);
    assertOutcome("halted");
    assertEquals(12, fleet.exposed.size());
  }

  @Test
  void anInstanceWithoutAClientDoesNotStandInForTheCanariesThatHaveExited() {
    deploy(Route.PROXY_WITH_APPLICATION_AND_ADDRESS, 24);
    List<Pod> canaries = startCanary();
    fleet.setUnready(fleet.create("till", Style.WATCHER).behind(PROXY, "unknown"), false);
    canaries.stream().skip(1).forEach(fleet::stop);
    fleet.run(15 * MINUTE);
    assertOutcome("halted");
  }

  @Test
  void aHealthyCanaryDoesNotPassAChangeForThoseWhoseHealthIsUnknown() {
    deploy(Route.DIRECT, 12);
    deploy(Route.PROXY_WITH_LABEL, 12);
    List<Pod> canaries = startCanary();
    List<Pod> hidden =
        canaries.stream().filter(pod -> pod.identity.address().equals(PROXY)).toList();
    assertTrue(!hidden.isEmpty() && hidden.size() < canaries.size(), "Both kinds are canaries");

    hidden.forEach(pod -> fleet.setUnready(pod, true));
    fleet.run(15 * MINUTE);
    assertOutcome("running: The health of");
    assertEquals(canaries, fleet.canaries());

    hidden.forEach(pod -> fleet.setUnready(pod, false));
    fleet.run(3 * MINUTE);
    assertEquals("published", fleet.outcome());
  }

  private void deploy(Route route, int count) {
    fleet.deploy("till", Style.WATCHER, 0);
    for (int i = 0; i < count; i++) {
      Pod pod = fleet.create("till", Style.WATCHER);
      fleet.start(
          switch (route) {
            case DIRECT -> pod;
            case PROXY_WITH_APPLICATION_AND_ADDRESS -> pod.behind(PROXY, pod.client());
            case PROXY_WITH_ADDRESS -> pod.behind(PROXY, pod.address);
            case PROXY_WITH_LABEL -> pod.behind(PROXY, "till-" + i);
          });
    }
    fleet.run(10 * SECOND);
  }

  private List<Pod> startCanary() {
    fleet.author.commit(Fleet.plan("50:2m,100"), Effect.GOOD, "till.yml");
    fleet.run(20 * SECOND);
    assertEquals(12, fleet.canaries().size());
    return fleet.canaries();
  }

  private void assertOutcome(String start) {
    assertTrue(fleet.outcome().startsWith(start), fleet.outcome());
  }
}
