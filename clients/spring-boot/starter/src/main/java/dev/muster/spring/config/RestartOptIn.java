package dev.muster.spring.config;

import dev.muster.client.RestartOptions;
import dev.muster.client.internal.framework.RestartSettings;
import java.util.List;
import java.util.Optional;
import org.apache.commons.logging.Log;
import org.springframework.core.env.Environment;

/** Decides whether Muster may restart this JVM. */
final class RestartOptIn {
  /**
   * The packages that start an application in a test or under DevTools, where nothing would start
   * it again.
   */
  private static final List<String> LAUNCHERS =
      List.of("org.springframework.boot.test.", "org.springframework.boot.devtools.");

  private RestartOptIn() {}

  /**
   * Reads the opt-in from the environment without Muster's values. Call it on the starting thread.
   */
  static Optional<RestartOptions> read(Environment local, Log log) {
    Optional<RestartOptions> options =
        RestartSettings.read(key -> Optional.ofNullable(local.getProperty(key)));
    if (options.isPresent() && isDevelopment(local)) {
      log.info(RestartSettings.RESTART + " is ignored in tests and under DevTools");
      return Optional.empty();
    }
    return options;
  }

  private static boolean isDevelopment(Environment local) {
    return local.getProperty("muster.local.enabled", boolean.class, false)
        || StackWalker.getInstance()
            .walk(frames ->
                frames.anyMatch(
                    frame -> LAUNCHERS.stream().anyMatch(frame.getClassName()::startsWith)));
  }
}
