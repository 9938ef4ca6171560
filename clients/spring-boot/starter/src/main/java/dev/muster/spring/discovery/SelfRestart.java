package dev.muster.spring.discovery;

import dev.muster.client.RestartHandler;
import dev.muster.client.internal.concurrent.Threads;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;

/** Takes a Spring application out of traffic for a restart. Only the starter uses this class. */
public final class SelfRestart implements RestartHandler {
  private final ApplicationContext context;
  private final ApplicationAvailability availability;
  private final Optional<SelfRegistration> registration;
  private final Readiness readiness;
  private final boolean hasPort;
  private final Executor checks = Threads.pool("muster-health", 1);

  private boolean isStopped;
  private volatile Optional<String> lastFailure = Optional.empty();

  public SelfRestart(ApplicationContext context) {
    this.context = context;
    this.availability = context.getBean(ApplicationAvailability.class);
    this.registration = context.getBeanProvider(SelfRegistration.class).stream().findAny();
    this.readiness =
        new Readiness(
            availability,
            context.getBeanProvider(ActuatorHealth.class).getIfAvailable(() -> () -> "UP"));
    this.hasPort = context.getEnvironment().containsProperty("local.server.port");
  }

  @Override
  public boolean isReady() {
    refuseIfStopped(); // The application may have declared itself ready meanwhile.
    Optional<Boolean> checked = registration.flatMap(SelfRegistration::wasReady);
    if (checked.isPresent()) {
      lastFailure = registration.flatMap(SelfRegistration::lastFailure);
      return checked.get() && !readiness.isRefusingByItself();
    }
    // A worker's runner may never return, in which case Spring Boot never declares it ready.
    boolean isWorking = !hasPort && availability.getState(ReadinessState.class) == null;
    try {
      lastFailure = isWorking ? readiness.healthProblem(checks, true) : readiness.problem(checks);
      return lastFailure.isEmpty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public Optional<String> lastFailure() {
    return lastFailure;
  }

  @Override
  public void stopTraffic() {
    synchronized (this) {
      isStopped = true;
      refuseIfStopped();
    }
    registration.ifPresent(SelfRegistration::withdraw);
  }

  private synchronized void refuseIfStopped() {
    if (isStopped && availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC) {
      AvailabilityChangeEvent.publish(context, Readiness.RESTART, ReadinessState.REFUSING_TRAFFIC);
    }
  }

  @Override
  public synchronized void resumeTraffic() {
    isStopped = false;
    registration.ifPresent(SelfRegistration::restore);
    if (readiness.isRefusingForRestart()) {
      AvailabilityChangeEvent.publish(context, this, ReadinessState.ACCEPTING_TRAFFIC);
    }
  }
}
