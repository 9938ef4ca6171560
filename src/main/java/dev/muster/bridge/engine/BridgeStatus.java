package dev.muster.bridge.engine;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has recorded about a bridge. It changes only when a pass has a new result.
 *
 * @param revision of the definition that the pass used
 * @param sinceMillis when the bridge began to work or to fail
 * @param failure null if the last pass succeeded
 * @param problems the first {@link #PROBLEMS_MAX} instances that are not copied
 * @param exportGeneration the last generation whose registry may have received copies, or 0
 */
public record BridgeStatus(
    long revision,
    long sinceMillis,
    @Nullable Failure failure,
    int imported,
    int exported,
    List<Problem> problems,
    int problemsTotal,
    int exportGeneration) {
  public static final int PROBLEMS_MAX = 20;

  static final BridgeStatus NEW = new BridgeStatus(0, 0, null, 0, 0, List.of(), 0, 0);

  /**
   * A failure that lasts.
   *
   * @param lastSuccessMillis when a pass last succeeded, or null if that is unknown
   * @param retainedSinceMillis since when the copies are kept without a listing, or null if only
   *     writes fail
   * @param notified whether webhooks have been sent
   */
  public record Failure(
      String error,
      @Nullable Long lastSuccessMillis,
      @Nullable Long retainedSinceMillis,
      boolean notified) {}

  public enum Phase {
    /** No pass has ended since the definition changed. */
    STARTING,
    SYNCED,
    FAILING,
    /** Exports are stopped, because the definition comes from a backup. */
    PAUSED,
    DELETING;

    public static Phase of(State state, Bridge bridge) {
      BridgeStatus status = bridge.status();
      if (bridge.definition().deleted()) {
        return DELETING;
      }
      if (bridge.isRestored(state) && bridge.settings().exports()) {
        return PAUSED;
      }
      if (status.revision != bridge.revision()) {
        return STARTING;
      }
      return status.failure == null ? SYNCED : FAILING;
    }

    @JsonValue
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  BridgeStatus withExportGeneration(int generation) {
    return new BridgeStatus(
        revision, sinceMillis, failure, imported, exported, problems, problemsTotal, generation);
  }
}
