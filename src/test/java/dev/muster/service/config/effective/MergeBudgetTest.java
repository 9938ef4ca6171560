package dev.muster.service.config.effective;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MergeBudgetTest {
  private static final ConfigSize SMALL = new ConfigSize(1_000, 10, 1_000, 0);
  private static final ConfigSize LARGE = new ConfigSize(1 << 20, 30_000, 1 << 20, 0);

  private final MergeBudget budget = new MergeBudget(8 << 20, Duration.ZERO);

  /** Runs a merge, during which another one starts. */
  private String merge(ConfigSize outer, ConfigSize inner) {
    return budget.run(share -> {
      share.addMerge(outer);
      return merge(budget, inner);
    });
  }

  private static String merge(MergeBudget budget, ConfigSize size) {
    return budget.run(share -> {
      share.addMerge(size);
      return "merged";
    });
  }

  @Test
  void smallMergesRunTogether() {
    assertEquals("merged", merge(SMALL, SMALL));
  }

  @Test
  void aMergeThatIsLargerThanTheBudgetRunsAlone() {
    assertEquals("merged", merge(budget, LARGE));
  }

  @Test
  void aMergeThatGetsNoTurnIsRefusedAndHoldsNothing() {
    var refusal = assertThrows(MusterException.class, () -> merge(LARGE, SMALL));

    assertEquals(ErrorCode.UNAVAILABLE, refusal.code());
    assertEquals("merged", merge(budget, LARGE));
  }

  @Test
  void aMergeThatDoesNotFitStartsAgainAfterTheOthers() throws Exception {
    var patient = new MergeBudget(8 << 20, Duration.ofMinutes(1));
    var attempts = new AtomicInteger();
    var wasRefused = new CompletableFuture<Void>();

    CompletableFuture<Integer> second =
        patient.run(first -> {
          first.addMerge(SMALL);
          var started =
              CompletableFuture.supplyAsync(
                  () ->
                      patient.run(share -> {
                        attempts.incrementAndGet();
                        try {
                          share.addMerge(LARGE);
                        } finally {
                          wasRefused.complete(null);
                        }
                        return attempts.get();
                      }),
                  Thread.ofVirtual()::start);
          wasRefused.join();
          assertEquals(1, attempts.get());
          return started;
        });

    assertEquals(2, second.get(1, TimeUnit.MINUTES));
  }
}
