package dev.muster.service.config.application;

import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.Permit;
import dev.muster.config.restart.RestartRecord;
import dev.muster.config.restart.Restarts;
import dev.muster.service.config.VisibleApplications;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The automatic restarts of some applications, with an entry for each set of profiles.
 *
 * @param paused why the whole namespace's restarts are paused, or null
 */
public record RestartList(
    @Nullable String paused, List<ApplicationRestarts> applications, @Nullable Boolean filtered) {

  /**
   * The restarts of the processes that run an application with the same profiles.
   *
   * @param restarting the processes that hold the permit, until their successors have settled
   * @param left the number of processes that still wait for the permit
   */
  public record ApplicationRestarts(
      String name,
      List<String> profiles,
      String state,
      List<String> restarting,
      int left,
      @Nullable String why) {}

  /** Describes those of the records whose applications the caller may know of. */
  static RestartList of(
      Restarts restarts,
      List<RestartRecord> records,
      VisibleApplications visible,
      @Nullable Boolean filtered) {
    Restarts.Pause pause = restarts.paused();
    return new RestartList(
        pause == null ? null : pause.text(),
        records.stream()
            .filter(each -> visible.includes(each.application()))
            .map(each -> describe(each, visible))
            .toList(),
        filtered);
  }

  private static ApplicationRestarts describe(RestartRecord record, VisibleApplications visible) {
    RestartRecord.Progress progress = record.progress();
    Permit permit = record.permit();
    // The pause and the holders of the permit have fields of their own.
    String why =
        progress.stage() == RestartRecord.Stage.PAUSED
            ? ""
            : visible.describe(progress.reason().without(ReasonKind.RESTARTING));
    return new ApplicationRestarts(
        record.application(),
        record.profiles().isEmpty() ? List.of() : List.of(record.profiles().split(",", -1)),
        progress.stage().text(),
        permit == null ? List.of() : permit.names(),
        progress.left(),
        why.isEmpty() ? null : why);
  }
}
