package dev.muster.config.application.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.config.application.ObservedRead;
import dev.muster.config.application.process.ProcessRecord.Identity;
import dev.muster.config.application.process.ProcessRecord.Kind;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client that has only read is no process, until it does what applications do. */
class SingleReadsTest extends ProcessFixture {
  private static final Identity CONSUL =
      new Identity("consul@10.0.0.1", "", "10.0.0.1", "consul", Kind.FOREIGN);
  private static final Watcher WATCH = new Watcher("n", CONSUL.client());

  @Test
  void aFewReadsAreNoProcessAndAreForgotten() {
    for (int i = 0; i < 3; i++) {
      get("cart.yml");
      reapAfter(10_000);
      assertFalse(runs());
    }
    reapAfter(ProcessLimits.ENDED_RETENTION_MILLIS);
    assertEquals(List.of(), processes().all());
  }

  @Test
  void aReadCreatesNoApplication() {
    var apollo = new Identity("crat@10.0.0.1", "crat", "10.0.0.1", "apollo", Kind.FOREIGN);
    recorder.recordSingleRead("n", apollo, Reading.ofItem("application.yml", 1));
    recorder.flush().join();
    reapAfter(1_000);
    assertTrue(ObservedRead.nodesOf(store.local(), "n", "crat").isEmpty());
  }

  @Test
  void aWatchMakesAProcessOfTheReadsOfOneStart() {
    get("earlier.yml");
    reapAfter(120_000);
    get("application.yml");
    reapAfter(10_000);
    get("cart.yml");
    watching.add(WATCH);
    reapAfter(1_000);
    assertTrue(runs());
    assertEquals(List.of("application.yml", "cart.yml"), process().items().toList());
  }

  @Test
  void anInstanceThatIsRegisteredAfterTheReadMakesAProcess() {
    get("cart.yml");
    reapAfter(120_000);
    registerCart();
    reapAfter(1_000);
    reapAfter(2 * ProcessLimits.SILENCE_MILLIS);
    assertTrue(runs());
    assertEquals("cart", process().application());
  }

  @Test
  void aReadOnTheHostOfARunningServiceIsNotThatServices() {
    registerCart();
    now += 60_000;
    get("cart.yml");
    reapAfter(1_000);
    assertFalse(runs());
    assertEquals(1, processes().unjoined("cart").size());
  }

  @Test
  void aClientThatKeepsReadingIsAProcess() {
    for (int i = 0; i <= SingleReads.POLLING_ROUNDS; i++) {
      get("cart.yml");
      assertFalse(runs());
      reapAfter(240_000);
    }
    assertTrue(runs());
  }

  @Test
  void aReadDoesNotReviveAProcessThatHasEnded() {
    read(CONSUL.client(), "", CONSUL.address(), Kind.FOREIGN, "cart.yml");
    reapAfter(0);
    reapAfter(ProcessLimits.SILENCE_MILLIS);
    recorder.recordSingleRead("n", CONSUL, Reading.ofItem("cart.yml", 1));
    reapAfter(1_000);
    recorder.flush().join();
    reapAfter(1_000);
    assertFalse(runs());
  }

  private void get(String item) {
    recorder.recordSingleRead("n", CONSUL, Reading.ofItem(item, 1));
    recorder.flush().join();
  }

  private void registerCart() {
    register(new InstanceKey("n", "cart", "c1"), Instance.of("10.0.0.1", 80), Health.PASSING, null);
  }

  private ClientProcess process() {
    return processes().ofClient(CONSUL.client()).get(0);
  }

  private boolean runs() {
    return !process().isEnded();
  }
}
