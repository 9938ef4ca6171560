package dev.muster.discovery.health.check;

import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.instance.Health;
import java.util.regex.Pattern;

/**
 * The settings that all check types share.
 *
 * @param id unique within the instance
 * @param timeoutMillis covers the whole probe, from the DNS lookup to the last byte
 * @param healthyThreshold the consecutive better results that improve the health
 * @param unhealthyThreshold the consecutive worse results that degrade the health
 * @param initial the health before the first result
 * @param secondOpinion whether another node must probe too before the check turns critical
 */
public record CheckSettings(
    String id,
    TargetPort port,
    long intervalMillis,
    long timeoutMillis,
    int healthyThreshold,
    int unhealthyThreshold,
    Health initial,
    boolean secondOpinion) {
  private static final Pattern ID =
      Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0," + (CheckLimits.ID_LENGTH_MAX - 1) + "}");

  public CheckSettings {
    if (!ID.matcher(id).matches()) {
      throw new InvalidInstanceException(
          "id",
          "must be 1 to "
              + CheckLimits.ID_LENGTH_MAX
              + " characters from A-Z a-z 0-9 . _ - and start with a letter or digit");
    }
    CheckFields.checkRange(
        "intervalSeconds",
        intervalMillis,
        CheckLimits.INTERVAL_MILLIS_MIN,
        CheckLimits.INTERVAL_MILLIS_MAX,
        "ms");
    if (intervalMillis % 1_000 != 0) {
      throw new InvalidInstanceException("intervalSeconds", "must be an integer");
    }
    CheckFields.checkRange(
        "timeoutMillis",
        timeoutMillis,
        CheckLimits.TIMEOUT_MILLIS_MIN,
        CheckLimits.TIMEOUT_MILLIS_MAX,
        "ms");
    CheckFields.checkRange(
        "healthyThreshold", healthyThreshold, 1, CheckLimits.THRESHOLD_MAX, "probes");
    CheckFields.checkRange(
        "unhealthyThreshold", unhealthyThreshold, 1, CheckLimits.THRESHOLD_MAX, "probes");
  }

  /** Returns the default settings, which probe the instance's main port. */
  public static CheckSettings of(String id) {
    return new CheckSettings(
        id,
        new TargetPort.Main(),
        CheckLimits.INTERVAL_MILLIS_DEFAULT,
        CheckLimits.TIMEOUT_MILLIS_DEFAULT,
        CheckLimits.HEALTHY_THRESHOLD_DEFAULT,
        CheckLimits.UNHEALTHY_THRESHOLD_DEFAULT,
        Health.CRITICAL,
        false);
  }

  public CheckSettings withPort(TargetPort newPort) {
    return new CheckSettings(
        id,
        newPort,
        intervalMillis,
        timeoutMillis,
        healthyThreshold,
        unhealthyThreshold,
        initial,
        secondOpinion);
  }
}
