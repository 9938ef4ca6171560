package dev.muster.config.restart;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.muster.config.ConfigLimits;
import dev.muster.config.DisplayText;
import dev.muster.error.MusterException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A process's agreement to be restarted, with what only the process knows. It is stored as JSON,
 * and written only when it changes.
 *
 * @param run differs between two starts under one name
 * @param single whether the process may be restarted although no other one serves
 * @param ready its own readiness, which a restart in progress does not affect
 * @param losesKeys whether a restart would take values from it that it uses
 * @param exiting whether it is about to use its permit, which then cannot be revoked
 * @param checkOutput names its failing checks while it is not ready, if its client can
 */
public record Consent(
    String run,
    boolean single,
    boolean ready,
    boolean holdsLocks,
    boolean startedWithCanary,
    boolean losesKeys,
    boolean exiting,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String checkOutput) {
  private static final Pattern RUN = Pattern.compile("\\p{XDigit}{1,16}");

  public Consent {
    if (!RUN.matcher(run).matches()) {
      throw MusterException.field("run", "must have 1 to 16 hexadecimal digits");
    }
    checkOutput =
        ready || checkOutput == null
            ? null
            : DisplayText.oneLine(checkOutput, ConfigLimits.REPORT_REASON_CHARS_MAX);
  }

  /**
   * A consent with its history. Each run has a new node.
   *
   * @param isRerun whether an earlier run had the same name, and so the same process record
   * @param wasReady whether the run has ever been ready
   * @param readinessMillis when its readiness last changed, or else when it first consented
   */
  public record Stored(Consent consent, boolean isRerun, boolean wasReady, long readinessMillis) {
    Stored then(Consent next, long nowMillis) {
      return new Stored(
          next,
          isRerun,
          wasReady || next.ready,
          next.ready == consent.ready ? readinessMillis : nowMillis);
    }
  }

  Consent withoutExit() {
    return new Consent(
        run, single, ready, holdsLocks, startedWithCanary, losesKeys, false, checkOutput);
  }
}
