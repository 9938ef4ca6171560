package dev.muster.bridge.engine;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.muster.bridge.engine.RemoteRegistry.Problem;
import dev.muster.store.core.State;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a bridge's latest pass. The leader stores it only when it differs from the previous
 * result, so an idle bridge writes nothing to the Raft log.
 *
 * @param revision the revision of the definition that the pass used, or 0 before the first pass
 * @param sinceMillis when the bridge began to work, or began to fail
 * @param failure the current failure, or null if the pass succeeded
 * @param imported the number of copies in Muster
 * @param exported the number of copies in the other registry
 * @param problems the first {@link #PROBLEMS_MAX} instances that cannot be copied
 * @param exportGeneration the latest generation whose registry may have received a copy, or 0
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
   * A failure that has lasted for one or more consecutive passes.
   *
   * @param lastSuccessMillis when a pass last succeeded, or null if the leader that first saw the
   *     failure had seen no success
   * @param retainedSinceMillis since when the registry has been unreadable and the imported copies
   *     have been kept in their last state, or null if only writes fail
   * @param notified whether the event {@code bridge.failed} has been emitted
   */
  public record Failure(
      String error,
      @Nullable Long lastSuccessMillis,
      @Nullable Long retainedSinceMillis,
      boolean notified) {}

  /** The state of a bridge as the API and the metrics report it. */
  public enum Phase {
    /** The first copying since the definition changed has not ended. */
    STARTING,
    SYNCED,
    /** The pass has succeeded, except for the problems. */
    INCOMPLETE,
    FAILING,
    /** The bridge exports nothing, because its definition was restored from a backup. */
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
      if (status.failure != null) {
        return FAILING;
      }
      return status.problemsTotal == 0 ? SYNCED : INCOMPLETE;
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
