package dev.muster.client.internal.framework;

import dev.muster.client.Health;
import dev.muster.client.Instance;
import dev.muster.client.Limits;
import dev.muster.client.Muster;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Registers this application once it is ready, reports its health and drains it on shutdown. */
public final class ManagedInstance {
  /** The time for calls to arrive whose caller chose this instance just before the drain. */
  private static final long IN_FLIGHT_MILLIS = 500;

  private final Muster client;
  private final String service;
  private final Supplier<Instance> instance;
  private final Consumer<String> info;
  private final Consumer<String> warn;
  private volatile @Nullable Registration registration;
  private @Nullable Instance described;
  private boolean announced;
  private boolean stopped;
  private boolean withdrawn;
  private boolean drained;
  private String lastWarning = "";

  /** Takes the framework's log, because the JDK's own closes when the shutdown begins. */
  public ManagedInstance(
      Muster client,
      String service,
      Supplier<Instance> instance,
      Consumer<String> info,
      Consumer<String> warn) {
    this.client = client;
    this.service = service;
    this.instance = instance;
    this.info = info;
    this.warn = warn;
  }

  /** Registers once ready, then reports health. After a failure, the next call tries again. */
  public synchronized void update(Optional<String> readinessFailure) {
    if (stopped || (withdrawn && registration == null)) {
      return;
    }
    if (registration == null && readinessFailure.isPresent()) {
      warnOnce(readinessFailure.get());
      return;
    }
    try {
      if (registration == null) {
        described = described == null ? instance.get() : described;
        registration = client.register(service, described);
      }
      registration.report(
          readinessFailure.isEmpty() ? Health.PASSING : Health.CRITICAL,
          readinessFailure.orElse("Ready"));
      if (!announced && !withdrawn && registration.state() == Registration.State.REGISTERED) {
        Instance registered = registration.instance();
        // A cancelled restart, or an earlier process killed while draining, leaves a drain.
        client.undrain(service, registered.id());
        announced = true;
        info.accept(
            "Registered " + registration + " at " + registered.address() + ":" + registered.port());
      }
    } catch (RuntimeException e) {
      warnOnce(String.valueOf(e.getMessage()));
    }
  }

  /** Drains the instance for a restart. It stays registered, and keeps reporting its health. */
  public void withdraw(Duration drainTimeout) {
    synchronized (this) {
      withdrawn = true;
    }
    boolean hasDrained = drain(drainTimeout);
    synchronized (this) {
      drained = hasDrained;
    }
  }

  /** Undoes {@link #withdraw} with the next update that reaches a server. */
  public synchronized void restore() {
    withdrawn = false;
    drained = false;
    announced = false;
  }

  /** Drains the instance unless the timeout is zero, and deregisters it. Later calls do nothing. */
  public synchronized void stop(Duration drainTimeout) {
    if (stopped) {
      return;
    }
    stopped = true;
    try (Registration leaving = registration) {
      if (leaving != null && !drained) {
        drained = drain(drainTimeout);
      }
    }
  }

  /** Returns whether the callers have confirmed the drain, or have had the time to. */
  private boolean drain(Duration timeout) {
    Registration leaving = registration;
    Registration.State state = leaving == null ? Registration.State.CLOSED : leaving.state();
    // In any other state, Muster is unreachable or the instance is gone.
    boolean wasListed =
        state == Registration.State.REGISTERED || state == Registration.State.REPLACED;
    if (leaving == null || !wasListed || timeout.isZero()) {
      return false;
    }
    try {
      if (state == Registration.State.REPLACED || awaitCallers(leaving, timeout)) {
        Thread.sleep(Math.min(IN_FLIGHT_MILLIS, timeout.toMillis()));
      }
      return true;
    } catch (MusterException e) {
      warn.accept("Cannot drain " + service + ": " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  /** Returns whether the callers no longer list this process. */
  private boolean awaitCallers(Registration leaving, Duration timeout) {
    try {
      if (!drainWithin(leaving.instance().id(), timeout)) {
        warn.accept("Not all callers confirmed the drain of " + leaving + " in time");
        return false;
      }
      info.accept("Drained " + leaving);
    } catch (MusterException e) {
      if (!e.code().equals(MusterException.INSTANCE_TAKEN_OVER)) {
        throw e;
      }
      info.accept("Another process has taken over " + leaving);
    }
    return true;
  }

  /** Repeats the request if the timeout is longer than a server waits. */
  private boolean drainWithin(String id, Duration timeout) {
    Duration waitMax = Duration.ofSeconds(Limits.POLL_WAIT_SECONDS_MAX);
    return timeout.compareTo(waitMax) <= 0
        ? client.drain(service, id, timeout)
        : client.drain(service, id, waitMax) || drainWithin(id, timeout.minus(waitMax));
  }

  /** Returns the state of the registration, or empty before the first attempt. */
  public Optional<Registration.State> state() {
    return Optional.ofNullable(registration).map(Registration::state);
  }

  public synchronized boolean isStopped() {
    return stopped;
  }

  /** Logs why the instance cannot register, unless that was the last warning. */
  public synchronized void warnOnce(String reason) {
    if (!stopped && !reason.equals(lastWarning)) {
      lastWarning = reason;
      warn.accept("Waiting to register " + service + ": " + reason);
    }
  }
}
