package dev.muster.quarkus.registration;

import dev.muster.client.RestartHandler;
import dev.muster.client.internal.framework.RestartSettings;
import dev.muster.quarkus.Classpath;
import dev.muster.quarkus.internal.ApplicationStart;
import dev.muster.quarkus.internal.RestartOptIn;
import io.quarkus.runtime.LaunchMode;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jboss.logging.Logger;

/** Takes a Quarkus application out of traffic for a restart. */
@Singleton
final class SelfRestart {
  private static final Logger LOG = Logger.getLogger(SelfRestart.class);

  void onOptIn(@Observes RestartOptIn optIn, AutoRegistration registration) {
    if (LaunchMode.current().isDevOrTest()) {
      LOG.info(RestartSettings.RESTART + " is ignored in dev mode and in tests");
      return;
    }
    AtomicBoolean isStopped = new AtomicBoolean();
    if (Classpath.HAS_HEALTH) {
      Readiness.addRestartCheck(isStopped::get);
    }
    boolean usesReadiness = new RegistrationSettings(ConfigProvider.getConfig()).usesReadiness();
    Handler handler = new Handler(registration, usesReadiness, isStopped);
    var unused =
        ApplicationStart.completion()
            .thenRun(() -> optIn.client().allowRestarts(optIn.watch(), optIn.options(), handler));
  }

  private record Handler(
      AutoRegistration registration, boolean usesReadiness, AtomicBoolean isStopped)
      implements RestartHandler {
    @Override
    public boolean isReady() {
      return !Classpath.HAS_HEALTH || !usesReadiness || registration.isReady();
    }

    @Override
    public Optional<String> lastFailure() {
      return registration.lastFailure();
    }

    @Override
    public void stopTraffic() {
      isStopped.set(true);
      registration.withdraw();
    }

    @Override
    public void resumeTraffic() {
      isStopped.set(false);
      registration.restore();
    }
  }
}
