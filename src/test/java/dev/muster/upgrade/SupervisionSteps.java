package dev.muster.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.muster.store.core.Command;
import dev.muster.store.core.Reply;
import dev.muster.store.replicated.LocalStore;
import java.util.List;

/** The migrations of rollouts and restarts, for tests that go on with the migrated data. */
public final class SupervisionSteps {
  private static final List<Migration> STEPS =
      List.of(new ParseReasonTexts(), new DeriveRolloutConditions(), new SplitRestartPermits());

  private SupervisionSteps() {}

  /** Applies the steps, and asserts that nothing is pending afterwards. */
  public static void run(LocalStore store) {
    for (Migration step : STEPS) {
      for (Command.Transact each : step.pending(store.local()).toList()) {
        assertInstanceOf(Reply.Done.class, store.submit(each).join());
      }
    }
    assertEquals(List.of(), pending(store));
  }

  static List<Command.Transact> pending(LocalStore store) {
    return STEPS.stream().flatMap(step -> step.pending(store.local())).toList();
  }
}
