package dev.muster.discovery.simulation;

import dev.muster.discovery.Registrant;
import dev.muster.discovery.health.HealthReports.HealthReport;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.registration.Leases.Heartbeat;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registered;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.replicated.UnavailableException;
import dev.muster.store.session.KeptSession;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A process that keeps an instance registered. The Java client follows {@code InstanceRegistration}
 * and {@code ManagedInstance}, and the other kinds follow the manual.
 */
final class SimulatedProcess {
  static final long HEARTBEAT_MILLIS = 5_000;
  private static final long RETRY_MILLIS = 1_000;
  private static final long DRAIN_MILLIS = 2_000;

  enum Kind {
    HEARTBEATS(false, false),
    JAVA_CLIENT(true, false),
    STREAM(false, true),
    STREAM_WITH_SESSION(true, true);

    final boolean sendsSession;
    final boolean streams;

    Kind(boolean sendsSession, boolean streams) {
      this.sendsSession = sendsSession;
      this.streams = streams;
    }
  }

  final InstanceKey key;
  final Instance instance;
  final String source;
  final Kind kind;

  boolean isHealthy = true;
  long cutOffUntilMillis;

  /** When the process ended, or null while it runs. */
  Long endedMillis;

  /** Whether it has stopped its heartbeats for good, which only a control does. */
  boolean hasGivenUp;

  private final World world;
  private boolean isRegistered;
  private boolean isDisplaced;
  private boolean hasUndrained;
  private long session;
  private Health acknowledged;
  private long dueMillis;
  private Long exitMillis;
  private KeptSession stream;

  SimulatedProcess(World world, InstanceKey key, Instance instance, String source, Kind kind) {
    this.world = world;
    this.key = key;
    this.instance = instance;
    this.source = source;
    this.kind = kind;
  }

  /** Returns whether the process runs and is not shutting down. */
  boolean stays() {
    return endedMillis == null && exitMillis == null;
  }

  void crash() {
    endedMillis = world.now();
  }

  /** Drains the instance, and deregisters it a little later. */
  void shutDown() {
    exitMillis = world.now() + DRAIN_MILLIS;
    if (isRegistered && !isDisplaced && !hasGivenUp) {
      attempt(() -> send(node -> node.drains.begin(key, requester())));
    }
  }

  void step() {
    if (exitMillis != null && world.now() >= exitMillis) {
      if (isRegistered && !isDisplaced && !hasGivenUp) {
        attempt(() -> send(node -> node.registry.deregister(key, requester())));
      }
      crash();
    } else if (stream != null && world.now() >= cutOffUntilMillis && stream.hasEnded()) {
      forget();
    } else if (world.now() >= dueMillis && !hasGivenUp) {
      dueMillis = world.now() + HEARTBEAT_MILLIS;
      if (!attempt(!isRegistered ? this::register : kind.streams ? this::keep : this::renew)) {
        stream = null;
        dueMillis = world.now() + RETRY_MILLIS;
      }
    }
  }

  private void register() {
    var registrant =
        new Registrant("rest", source, kind == Kind.JAVA_CLIENT ? "muster-java/0" : "curl/8");
    var registration = new Registration(instance, Presence.Lease.DEFAULT).by(registrant);
    var requester =
        kind.sendsSession ? Requester.at(source).withSession(null) : Requester.at(source);
    Registered done = send(node -> node.registry.register(key, registration, requester));
    isRegistered = true;
    isDisplaced = false;
    session = done.session();
    acknowledged = done.created() ? Health.PASSING : null;
    dueMillis = world.now();
  }

  private void renew() {
    if (!hasUndrained && exitMillis == null) {
      // An earlier process at this address may have been killed while it drained.
      hasUndrained = attempt(() -> send(node -> node.drains.end(key, requester())));
    }
    Health health = isHealthy ? Health.PASSING : Health.CRITICAL;
    var report = health == acknowledged ? null : new HealthReport(health, "");
    Heartbeat response = send(node -> node.leases.renew(key, requester(), report));
    if (response.isDisplaced()) {
      world.count("displaced heartbeats");
    }
    if (kind.sendsSession && response.isDisplaced()) {
      isDisplaced = true;
      hasGivenUp = world.options.displacedGiveUp();
    } else {
      acknowledged = response.heldBackMillis() > 0 ? null : health;
    }
  }

  private void keep() {
    if (stream == null) {
      stream = send(node -> node.leases.keep(key, requester()));
    }
    if (!hasUndrained && exitMillis == null) {
      hasUndrained = attempt(() -> send(node -> node.drains.end(key, requester())));
    }
    KeptSession open = stream;
    if (open != null && !send(node -> open.renew())) {
      if (open.hasEnded()) {
        forget();
      }
      stream = null;
    }
  }

  private void forget() {
    isRegistered = false;
    stream = null;
    dueMillis = world.now();
  }

  private Requester requester() {
    return kind.sendsSession ? Requester.at(source).withSession(session) : Requester.at(source);
  }

  /** Sends a request to any node. Now and then its response is lost. */
  private <T> T send(Function<SimulatedNode, CompletableFuture<T>> request) {
    if (world.now() < cutOffUntilMillis) {
      throw new UnavailableException(UnavailableException.Outcome.NOT_DONE, "No route.");
    }
    T response = world.serves(this, () -> request.apply(world.cluster.anyNode()).join());
    if (world.losesResponse()) {
      throw new UnavailableException(UnavailableException.Outcome.UNKNOWN, "No response.");
    }
    return response;
  }

  /** Returns whether the requests succeeded. After a 404, the process registers again. */
  private boolean attempt(Runnable requests) {
    try {
      requests.run();
      return true;
    } catch (CompletionException | UnavailableException failure) {
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause instanceof UnavailableException) {
        return false;
      }
      if (!(cause instanceof MusterException refusal)) {
        throw failure;
      }
      if (refusal.code() == ErrorCode.UNKNOWN_INSTANCE) {
        forget();
      } else if (refusal.code() != ErrorCode.INSTANCE_TAKEN_OVER) {
        throw failure;
      }
      return false;
    }
  }

  @Override
  public String toString() {
    return "%s process %s at %s".formatted(kind, key.id(), instance.address());
  }
}
