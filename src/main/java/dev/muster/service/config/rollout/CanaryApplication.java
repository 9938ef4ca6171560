package dev.muster.service.config.rollout;

import dev.muster.service.config.VisibleApplications;
import dev.muster.supervision.controller.CanaryProgress;
import dev.muster.supervision.controller.CanaryProgress.ApplicationProgress;
import dev.muster.supervision.run.Use;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The canary's clients and instances in one application. */
public record CanaryApplication(
    String name,
    List<String> items,
    @Schema(
            enumeration = {
              "failing",
              "not-tried",
              "needs-restart",
              "applied",
              "healthy",
              "received"
            })
        String verdict,
    int received,
    int applied,
    int needsRestart,
    int failed,
    int instances,
    int healthyCanaries,
    int failedCanaries,
    int processes,
    int using,
    List<String> restart,
    @Nullable List<String> restarting) {
  /** Returns those of a rollout's applications that the caller may know of. */
  public static List<CanaryApplication> allOf(
      CanaryProgress progress, VisibleApplications visible) {
    return progress.applications().stream()
        .filter(each -> visible.includes(each.name()))
        .map(each -> of(each, visible))
        .toList();
  }

  private static CanaryApplication of(
      ApplicationProgress application, VisibleApplications visible) {
    return new CanaryApplication(
        application.name(),
        application.items().stream().filter(visible::includesItem).toList(),
        verdict(application),
        application.count(use -> !use.isReported()),
        application.count(Use::isApplied),
        application.count(Use.NEEDS_RESTART::equals),
        application.count(Use.REJECTED::equals),
        application.instances(),
        application.healthy(),
        application.unhealthy(),
        application.processes(),
        application.using(),
        application.restart(),
        application.restarting().isEmpty() ? null : application.restarting());
  }

  /** Returns the strongest claim that the application's reports and instances support. */
  private static String verdict(ApplicationProgress application) {
    if (application.count(Use.REJECTED::equals) + application.unhealthy() > 0) {
      return "failing";
    }
    if (application.clients().isEmpty()) {
      return "not-tried";
    }
    if (application.count(Use.NEEDS_RESTART::equals) > 0) {
      return "needs-restart";
    }
    if (application.count(use -> !use.isReported()) == 0) {
      return "applied";
    }
    return application.healthy() > 0 ? "healthy" : "received";
  }
}
