package dev.muster.config.restart;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.muster.config.reason.Reason;
import dev.muster.config.restart.RestartRecord.Stage;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What operators and trials see of an application's restarts. Code decides by its stage and its
 * hold, and never by its reason.
 *
 * @param hold null if nothing holds the next restart, or if the stored name is unknown
 * @param inconclusive whether a doubt about a successor has lasted too long
 * @param account the text of the {@link #reason}
 * @param left how many processes still wait for a permit
 * @param revisions those of the changes that the restarts are for, or last were
 * @param millis when an exit was last committed or ended, or else when the restarts could begin
 */
public record Progress(
    Stage stage,
    @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL) @Nullable Hold hold,
    boolean inconclusive,
    String account,
    @Nullable String evidence,
    int left,
    int updated,
    int available,
    SortedSet<Long> revisions,
    long millis) {

  /** Returns a progress with nothing to count or to explain. */
  public static Progress of(Stage stage, SortedSet<Long> revisions, long millis) {
    return new Progress(stage, null, false, "", null, 0, 0, 0, revisions, millis);
  }

  /** Returns what the restarts wait for. */
  public Reason reason() {
    return Reason.decode(account, evidence);
  }

  /** Returns whether {@code continue} would change anything. */
  public boolean yieldsToContinue() {
    return (stage == Stage.STOPPED || stage == Stage.WAITING)
        && (hold == null || hold.yieldsToContinue());
  }
}
