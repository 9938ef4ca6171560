package dev.muster.bridge.service;

import dev.muster.access.permission.Verb;
import dev.muster.bridge.engine.Bridge;
import dev.muster.bridge.engine.BridgeSettings;
import dev.muster.bridge.engine.BridgeStatus;
import dev.muster.bridge.engine.BridgeStatus.Failure;
import dev.muster.bridge.engine.BridgeStatus.Phase;
import dev.muster.bridge.engine.ConfigSettings;
import dev.muster.bridge.follow.FailoverGaps;
import dev.muster.bridge.follow.FollowStatus;
import dev.muster.bridge.follow.FollowedServers;
import dev.muster.bridge.follow.OldPrimary;
import dev.muster.bridge.follow.RegionLag;
import dev.muster.service.Addresses;
import dev.muster.service.Call;
import dev.muster.store.core.State;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A bridge's settings and status as the API returns them. The credential is never included. */
public record BridgeView(
    String name,
    String type,
    String url,
    String direction,
    List<String> services,
    int retainSeconds,
    @Nullable String datacenter,
    @Nullable String remoteNamespace,
    @Nullable String group,
    @Nullable ConfigSettings config,
    @Nullable String caCertificate,
    @Nullable String labelSelector,
    @Nullable Boolean configMaps,
    @Nullable Boolean secrets,
    @Nullable List<String> applications,
    boolean hasCredential,
    long revision,
    BridgeProgress status) {
  private static final String PAUSED_REASON =
      "The bridge was restored from a backup and exports nothing. Store it again once the"
          + " cluster that made the backup has stopped.";

  public record BridgeList(List<BridgeView> bridges) {}

  public record BridgeProgress(
      String state,
      @Nullable Long sinceMillis,
      @Nullable Long lastSuccessMillis,
      @Nullable Long retainedUntilMillis,
      @Nullable String error,
      int imported,
      int exported,
      List<BridgeProblem> problems,
      int problemsTotal,
      List<BridgeCleanupView> cleanup,
      @Nullable FollowStatus config,
      @Nullable Long lagMillis,
      @Nullable OldPrimary oldPrimary) {}

  public record BridgeProblem(String service, String id, String detail) {}

  public record BridgeCleanupView(String url, long sinceMillis, @Nullable String error) {}

  static BridgeView of(Call call, State state, Bridge bridge, RegionLag lag) {
    BridgeSettings settings = bridge.settings();
    return new BridgeView(
        bridge.name(),
        settings.type().text(),
        settings.url(),
        settings.direction().text(),
        settings.services(),
        settings.retainSeconds(),
        orNull(settings.datacenter()),
        orNull(settings.remoteNamespace()),
        orNull(settings.group()),
        settings.config(),
        orNull(settings.caCertificate()),
        orNull(settings.kubernetes().labelSelector()),
        settings.kubernetes().configMaps() ? true : null,
        settings.kubernetes().secrets() ? true : null,
        settings.kubernetes().restrictsApplications() ? settings.kubernetes().applications() : null,
        !bridge.definition().target().credential().isEmpty(),
        bridge.revision(),
        progress(call, state, bridge, lag));
  }

  private static BridgeProgress progress(Call call, State state, Bridge bridge, RegionLag lag) {
    BridgeStatus status = bridge.status();
    Phase phase = Phase.of(state, bridge);
    boolean isRunning =
        phase == Phase.SYNCED || phase == Phase.INCOMPLETE || phase == Phase.FAILING;
    Failure failure = phase == Phase.FAILING ? status.failure() : null;
    Long retainedSince = failure == null ? null : failure.retainedSinceMillis();
    long retainMillis = TimeUnit.SECONDS.toMillis(bridge.settings().retainSeconds());
    return new BridgeProgress(
        phase.text(),
        isRunning ? status.sinceMillis() : null,
        failure == null ? null : failure.lastSuccessMillis(),
        retainedSince == null || retainMillis == BridgeSettings.RETAIN_UNLIMITED
            ? null
            : retainedSince + retainMillis,
        failure != null ? failure.error() : phase == Phase.PAUSED ? PAUSED_REASON : null,
        status.imported(),
        status.exported(),
        status.problems().stream()
            .map(problem -> new BridgeProblem(problem.service(), problem.id(), problem.detail()))
            .toList(),
        status.problemsTotal(),
        bridge.retired().stream()
            .map(retired ->
                new BridgeCleanupView(
                    retired.target().settings().url(),
                    retired.sinceMillis(),
                    orNull(retired.error())))
            .toList(),
        config(call, state, bridge),
        lag.millis(state, bridge),
        oldPrimary(call, state, bridge));
  }

  private static @Nullable OldPrimary oldPrimary(Call call, State state, Bridge bridge) {
    OldPrimary found = new FailoverGaps(state, bridge).oldPrimary();
    return found == null || call.isAllowed(Verb.READ, Addresses.configs(bridge.namespace()))
        ? found
        : found.withoutNames();
  }

  /**
   * Returns the status of the followed configuration, or null if the bridge follows none. The
   * problems name items and can quote their contents, so they are omitted unless the caller may
   * read all items.
   */
  private static @Nullable FollowStatus config(Call call, State state, Bridge bridge) {
    FollowStatus status = FollowedServers.status(state, bridge);
    return status == null || call.isAllowed(Verb.READ, Addresses.configs(bridge.namespace()))
        ? status
        : status.withoutProblems();
  }

  private static @Nullable String orNull(String text) {
    return text.isEmpty() ? null : text;
  }
}
