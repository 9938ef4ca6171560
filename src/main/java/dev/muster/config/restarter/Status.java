package dev.muster.config.restarter;

import dev.muster.config.reason.Reason;
import dev.muster.config.reason.ReasonKind;
import dev.muster.config.restart.RestartRecord.Stage;

/** What an application's restarts are doing, or why they cannot go on. */
record Status(Stage stage, Reason reason) {
  static final Status IDLE = new Status(Stage.IDLE, Reason.NONE);

  static Status running(Reason reason) {
    return new Status(Stage.RUNNING, reason);
  }

  static Status waiting(Reason reason) {
    return new Status(Stage.WAITING, reason);
  }

  static Status stopped(Reason reason, String application) {
    return new Status(Stage.STOPPED, reason.and(override(application)));
  }

  /** People paste a command, so it contains no name that a shell would interpret. */
  static Reason override(String application) {
    return ReasonKind.CONTINUE_RESTARTS.of(
        application.matches("\\w[\\w.-]{0,80}") ? application : "APP");
  }
}
