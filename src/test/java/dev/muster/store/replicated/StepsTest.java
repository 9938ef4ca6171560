package dev.muster.store.replicated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.store.core.Bytes;
import dev.muster.store.core.Change;
import dev.muster.store.core.Command;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.UnavailableException.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StepsTest {
  private static final Path PLACE = Path.of("/a");
  private static final long TIME_OUT = 5_000;

  private final LocalStore store = new LocalStore(System::currentTimeMillis, Runnable::run);
  private long now;
  private final Steps steps = new Steps(store, new Turns(), new Outage(() -> now));

  @AfterEach
  void close() {
    store.close();
  }

  private CompletableFuture<Integer> ask(int answer) {
    return steps.run(PLACE, state -> new Step.Tell<>(answer));
  }

  private static void unavailable(Outcome outcome, CompletableFuture<?> asked) {
    assertEquals(
        outcome,
        assertInstanceOf(
                UnavailableException.class,
                assertThrows(CompletionException.class, asked::join).getCause())
            .outcome());
  }

  @Test
  void whoWaitedWhileTheClusterDidNotAnswerIsToldAtOnce() {
    store.stall();
    CompletableFuture<Integer> first = ask(1);
    now = 100;
    CompletableFuture<Integer> second = ask(2);
    CompletableFuture<Integer> third = ask(3);
    now = TIME_OUT - 1;
    CompletableFuture<Integer> late = ask(4);

    now = TIME_OUT;
    store.giveUp(Outcome.UNKNOWN);

    unavailable(Outcome.UNKNOWN, first);
    unavailable(Outcome.NOT_DONE, second);
    unavailable(Outcome.NOT_DONE, third);
    assertFalse(late.isDone(), "a recently queued write gets its own attempt");
    store.resume();
    assertEquals(4, late.join());
    assertEquals(5, ask(5).join());
  }

  @Test
  void whatIsRefusedIsRefusedByAStateThatIsNotBehind() {
    store.holdBack();
    store.submitElsewhere(
        new Command.Transact(List.of(), List.of(Change.Create.persistent(PLACE, Bytes.EMPTY))));

    CompletableFuture<Boolean> asked =
        steps.run(
            PLACE,
            state -> {
              if (state.tree().find(PLACE) == null) {
                throw new IllegalStateException("the node does not exist");
              }
              return new Step.Tell<>(true);
            });

    assertFalse(asked.isDone());
    store.catchUp();
    assertTrue(asked.join());
  }
}
