package dev.muster.config.write;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.config.WriteResult;
import dev.muster.config.WriteResult.Rejected;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Guard;
import dev.muster.store.core.Path;
import dev.muster.store.replicated.LocalStore;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PlanWriterTest {
  private final LocalStore store = new LocalStore(System::currentTimeMillis, Runnable::run);
  private int plans;

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void returnsContentionAsAResultAtTheLimit() {
    var conflicting = PlannedWrite.deletion(List.of(new Guard.Exists(Path.of("/a"))), List.of());
    WriteResult result =
        PlanWriter.run(
                store,
                state -> {
                  plans++;
                  return conflicting;
                })
            .join();

    String detail = "The write conflicted with concurrent changes 8 times in a row. Try again.";
    assertEquals(new Rejected(ErrorCode.CONTENTION, detail), result);
    assertEquals(PlanWriter.ATTEMPTS_MAX, plans);
  }
}
