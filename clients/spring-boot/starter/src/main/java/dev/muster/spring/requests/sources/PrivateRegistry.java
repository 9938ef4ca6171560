package dev.muster.spring.requests.sources;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for {@link ObservationRegistry#NOOP}, and shows a client's observations to one handler.
 *
 * <p>Micrometer's registries share the thread's current observation, which traces depend on. The
 * observations of this registry never become the current one.
 */
final class PrivateRegistry implements ObservationRegistry {
  private final ObservationConfig config = new ObservationConfig();

  PrivateRegistry(ObservationHandler<?> handler) {
    config.observationHandler(handler).observationHandler(new NoopScopes());
  }

  @Override
  public ObservationConfig observationConfig() {
    return config;
  }

  @Override
  public @Nullable Observation getCurrentObservation() {
    return null;
  }

  @Override
  public Observation.@Nullable Scope getCurrentObservationScope() {
    return null;
  }

  @Override
  public void setCurrentObservationScope(Observation.@Nullable Scope scope) {}

  /**
   * Opens the scope that the client would open without a registry. If it were missing, Reactor's
   * context propagation would close the caller's scope instead.
   */
  private static final class NoopScopes implements ObservationHandler<Observation.Context> {
    /** Unlike {@link Observation#NOOP} in newer versions, this constant does open scopes. */
    private static final Observation DISABLED =
        Observation.createNotStarted("disabled", ObservationRegistry.NOOP);

    @Override
    public boolean supportsContext(Observation.Context context) {
      return true;
    }

    @Override
    public void onScopeOpened(Observation.Context context) {
      var unused = DISABLED.openScope();
    }

    @Override
    public void onScopeClosed(Observation.Context context) {
      Observation.Scope scope = ObservationRegistry.NOOP.getCurrentObservationScope();
      if (scope != null && DISABLED.equals(scope.getCurrentObservation())) {
        scope.close();
      }
    }
  }
}
