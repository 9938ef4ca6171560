package dev.muster.gitsource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.boot.observe.AddOnScan;
import dev.muster.service.problem.ProblemScans;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the list of problems says that a namespace differs from Git. */
class SourceProblemsTest extends CanaryFixture {
  private static final List<String> STOPPED = List.of("SOURCE_STOPPED shop");

  @BeforeEach
  void startACanary() {
    followWithCanary("", "cart.yml", "pool: 1", "pay.yml", "fee: 1");
    push("cart.yml", "pool: 0");
  }

  @Test
  void aHaltIsListedOnlyAsItsRollout() {
    assertEquals(List.of(), AddOnScan.alerting(store));
    halt("cart.yml");
    assertEquals(List.of(), AddOnScan.alerting(store));
    assertEquals(List.of("ROLLOUT_HALTED cart.yml"), new ProblemScans(store).next());
  }

  @Test
  void anotherTeamsRolloutDoesNotHideAnAbortedCommit() {
    abort();
    assertEquals(STOPPED, AddOnScan.alerting(store));
    push("pay.yml", "fee: 2");
    assertEquals(STOPPED, AddOnScan.alerting(store));
    halt("pay.yml");
    assertEquals(STOPPED, AddOnScan.alerting(store));
    push("cart.yml", "pool: 1");
    assertEquals(List.of(), AddOnScan.alerting(store));
  }
}
