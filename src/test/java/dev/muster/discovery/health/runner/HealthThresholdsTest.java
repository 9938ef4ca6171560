package dev.muster.discovery.health.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.TestChecks;
import dev.muster.discovery.instance.Health;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthThresholdsTest {
  private static final Map<Character, Health> LETTERS =
      Map.of('p', Health.PASSING, 'w', Health.WARNING, 'c', Health.CRITICAL);

  /**
   * Each row has the thresholds, the initial health, the probe results and the health after each.
   */
  @ParameterizedTest
  @CsvSource({
    "1, 3, c, p, p",
    "1, 3, c, cp, cp",
    "1, 3, p, ccpccc, pppppc",
    "1, 1, p, cpwpcw, cpwpcw",
    "2, 3, c, pcppwww, cccpppw",
    "2, 3, p, cccwwpwpp, ppccwwwwp",
    "2, 3, p, wcw, ppw",
    "2, 3, p, wcwccc, ppwwwc",
    "3, 2, c, wwppp, ccwwp",
    "3, 2, w, ppcpp, wwwww",
    "10, 10, c, ppppppppp, ccccccccc",
    "10, 10, c, pppppppppp, cccccccccp",
  })
  void appliesThresholds(
      int healthy, int unhealthy, char initial, String results, String expected) {
    HealthThresholds thresholds =
        new HealthThresholds(
            TestChecks.withThresholds(CheckSettings.of("a"), healthy, unhealthy),
            LETTERS.get(initial));
    StringBuilder actual = new StringBuilder();
    for (int i = 0; i < results.length(); i++) {
      actual.append(thresholds.observe(LETTERS.get(results.charAt(i))).text().charAt(0));
    }
    assertEquals(expected, actual.toString());
  }
}
