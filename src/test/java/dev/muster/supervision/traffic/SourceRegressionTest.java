package dev.muster.supervision.traffic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rule for "clearly worse" on one process, without peers and without a retest. */
class SourceRegressionTest {
  private static final int SEEDS = Integer.getInteger("muster.sources.seeds", 200);
  private static final long FIRST_SEED = Long.getLong("muster.seed", 0) * 1_000_000;
  private static final String LOGGER = "com.acme.PaymentAdvice";

  /** Ten minutes before a change and a step of two minutes, in reports of five seconds. */
  private static final class Run {
    long now = 1_800_000_000_000L;
    final Traffic traffic = new Traffic(() -> now);
    final CountingProcess process = new CountingProcess("cart-2", () -> now);
    SourceBaseline baseline;

    /**
     * Returns the sentence about the first clear finding, or null.
     *
     * @param events gets the number of each report, which is negative before the change
     */
    String judge(IntConsumer events) {
      IntStream.range(-120, 0).forEach(i -> report(events, i));
      baseline = SourceBaseline.measure(process.historyIn(traffic));
      assertEquals(baseline, SourceBaseline.decode(baseline.encode()));
      process.applyChange();
      long changedMillis = now;
      SourceRegression found = null;
      // A step lasts up to a minute longer while a source looks worse.
      for (int i = 0; i < (found == null ? 24 : 36); i++) {
        report(events, i);
        found =
            SourceRegression.find(
                baseline,
                process.historyIn(traffic).stream()
                    .filter(each -> each.appliedMillis() >= changedMillis)
                    .toList());
        if (found != null && found.isClear()) {
          return found.reason("cart-2", baseline).text();
        }
      }
      return null;
    }

    private void report(IntConsumer events, int number) {
      now += 5_000;
      events.accept(number);
      traffic.record(process.report());
    }
  }

  private final Run run = new Run();
  private final SourceCounter sources = run.process.sources;

  @Test
  void aNoisyLoggerHidesNoQuietOne() {
    assertEquals(
        "cart-2 logged 12 errors from `PaymentAdvice` with the change, and none in the 10 minutes before.",
        run.judge(i -> {
          sources.log("noisy", 500);
          sources.log(LOGGER, i < 0 ? 0 : 2);
        }));
  }

  @Test
  void callsAreComparedByTheirOdds() {
    assertEquals(
        "cart-2 failed 80 of 80 calls through `stock` with the change, and 480 of 1200 without it.",
        run.judge(i -> sources.call("stock", i < 0 ? 4 : 10, 10)));
  }

  @Test
  void aNewProcessMayNameALoggerThatOthersCountWithTheRest() {
    assertNull(run.judge(i -> sources.log(Source.REST, 9)));
    var next = new Run();
    IntStream.range(0, 24).forEach(i -> next.report(any -> next.process.sources.log(LOGGER, 9), i));
    assertNull(SourceRegression.find(run.baseline, next.process.historyIn(next.traffic)));
  }

  @Test
  void burstsAreSingleEvents() {
    assertNull(run.judge(i -> sources.log(LOGGER, i == 2 || i == 9 ? 5_000 : 0)));
  }

  @ParameterizedTest
  @CsvSource({
    "5, 50, 17, 170, false",
    "5, 50, 50, 500, false",
    "5, 50, 5, 1, false",
    "5, 50, 50, 50, true",
    "0, 0, 9, 50, true"
  })
  void errorsMustOutgrowTheLoad(
      int errors, int load, int laterErrors, int laterLoad, boolean isWorse) {
    String found =
        run.judge(i -> {
          sources.log(LOGGER, i < 0 ? errors : laterErrors);
          run.process.serve(i < 0 ? load : laterLoad, 0);
        });
    assertEquals(isWorse, found != null, found);
  }

  @ParameterizedTest
  @CsvSource({"-3, 0, false", "-120, 0, false", "-16, -4, true", "-80, -12, true"})
  void onlyAnOutageThatLastsExcusesAChange(int from, int until, boolean isWorse) {
    String found = run.judge(i -> sources.log(LOGGER, i >= 0 || (i >= from && i < until) ? 9 : 0));
    assertEquals(isWorse, found != null, found);
  }

  @ParameterizedTest
  @CsvSource({
    "com.acme, com.acme.A, false",
    "*, com.acme.A, false",
    "org, *, false",
    "com.ac, com.acme.A, true"
  })
  void aLoggerThatIsTurnedOnIsSkipped(String turnedOn, String logger, boolean isWorse) {
    String found =
        run.judge(i -> {
          sources.setOff(turnedOn, i < 0);
          sources.log(logger, i < 0 ? 0 : 9);
        });
    assertEquals(isWorse, found != null, found);
  }

  @ParameterizedTest
  @CsvSource({
    ", 0, 2",
    "MISSPELT_ROUTE, 99, 100",
    "WRONG_DATABASE, 99, 100",
    "FALLBACK, 99, 100",
    "FREQUENT_JOB, 99, 100",
    "SLOW_JOB, 90, 100",
    "RARE_ROUTE, 60, 100"
  })
  void tellsHarmFromNoise(HiddenHarm harm, int percentMin, int percentMax) {
    int seeds = harm == null ? SEEDS : SEEDS / 10;
    long found = IntStream.range(0, seeds).filter(seed -> isSuspected(seed, harm)).count();
    String result =
        "%s: suspected in %d of %d runs".formatted(harm == null ? "No harm" : harm, found, seeds);
    System.out.println(result);
    assertTrue(
        100 * found >= (long) percentMin * seeds && 100 * found <= (long) percentMax * seeds,
        result);
  }

  /** The load changes by up to a factor of four along with a good change. */
  private static boolean isSuspected(int seed, HiddenHarm harm) {
    var random = new Random(new SplittableRandom(FIRST_SEED + seed).nextLong());
    var noise = new SourceNoise(random);
    double load = 5 * Math.pow(100, random.nextDouble());
    double laterLoad = harm == null ? load * Math.pow(4, random.nextDouble(-1, 1)) : load;
    var run = new Run();
    IntConsumer events =
        i -> {
          long requests = SourceNoise.poisson(random, i < 0 ? load : laterLoad);
          var tick = new SourceNoise.Tick(run.now, 5_000, 5_000L * (i + 120), requests, random);
          run.process.serve(requests, 0);
          noise.addTo(run.process.sources, tick, false);
          if (harm != null) {
            harm.addTo(run.process.sources, tick, i >= 0);
          }
        };
    return run.judge(events) != null;
  }
}
