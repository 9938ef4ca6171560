package dev.muster.client;

import dev.muster.client.internal.Log;
import dev.muster.client.internal.transport.Call;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The instances that a client keeps registered. Thread-safe. */
final class InstanceRegistrations {
  private static final Logger LOG = new Log(InstanceRegistrations.class);

  private final Muster.ClientContext context;
  private final ConfigReports reports;
  private final Map<String, InstanceRegistration> byName = new HashMap<>();
  private boolean closed;

  InstanceRegistrations(Muster.ClientContext context, ConfigReports reports) {
    this.context = context;
    this.reports = reports;
    // The move may happen under the lock of one registration, so the others are told elsewhere.
    context.calls().cluster().onMove(() -> context.io().execute(this::onClusterMove));
  }

  Registration register(String service, Instance instance) {
    String name = service + "/" + instance.id();
    InstanceRegistration registration =
        new InstanceRegistration(
            context.namespace(),
            service,
            instance,
            context.clientName(),
            context.calls(),
            reports,
            context.timer(),
            context.random(),
            context.closeTimeoutMillis(),
            () -> remove(name));
    synchronized (this) {
      if (closed) {
        throw new IllegalStateException("this client is closed");
      }
      if (byName.size() >= Limits.REGISTRATIONS_MAX) {
        throw new MusterException(
            MusterException.LIMIT_EXCEEDED,
            "one client keeps at most " + Limits.REGISTRATIONS_MAX + " instances registered");
      }
      if (byName.putIfAbsent(name, registration) != null) {
        throw new IllegalStateException(
            "this client has registered " + name + " already: close that registration first");
      }
    }
    try {
      Registration.State first = Futures.join(registration.start(context.operationTimeoutMillis()));
      if (first == Registration.State.PENDING) {
        LOG.log(Level.WARNING, registration + " is not registered yet; retrying in the background");
      }
    } catch (MusterException e) {
      var unusedClosing = registration.closeAsync();
      throw e;
    }
    return registration;
  }

  /** Adds the session to a request about an instance, if this client has registered it. */
  Call withSession(String service, String id, Call call) {
    InstanceRegistration own;
    synchronized (this) {
      own = byName.get(service + "/" + id);
    }
    return own == null ? call : own.withSession(call);
  }

  private void onClusterMove() {
    List<InstanceRegistration> all;
    synchronized (this) {
      all = List.copyOf(byName.values());
    }
    all.forEach(InstanceRegistration::onClusterMove);
  }

  private synchronized void remove(String name) {
    byName.remove(name);
  }

  CompletableFuture<Void> closeAsync() {
    List<InstanceRegistration> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(byName.values());
    }
    CompletableFuture<?>[] closing =
        all.stream().map(InstanceRegistration::closeAsync).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(closing);
  }
}
