package dev.muster.protocol.eureka;

import dev.muster.discovery.AgentOptions;
import dev.muster.discovery.DeclaredStatus;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.Health;
import dev.muster.discovery.Instance;
import dev.muster.discovery.InstanceKey;
import dev.muster.discovery.InstanceStatus;
import dev.muster.discovery.Presence;
import dev.muster.discovery.Registration;
import dev.muster.discovery.check.CheckLimits;
import dev.muster.discovery.check.CheckSpec;
import dev.muster.discovery.check.CheckTerms;
import dev.muster.discovery.check.StatusRanges;
import dev.muster.discovery.check.TargetPort;
import dev.muster.discovery.check.TlsTerms;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Action;
import dev.muster.service.ErrorCode;
import dev.muster.service.ServiceException;
import dev.muster.service.discovery.InstanceUpdateService;
import dev.muster.service.discovery.InstanceUpdateService.Update;
import dev.muster.service.discovery.InstanceView;
import dev.muster.service.discovery.RegistrationService;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The endpoints that change instances. A reported status is health, and an override is a drain. */
@Singleton
class Registrations {
  private static final int BODY_BYTES_MAX = 64 << 10;

  /** Clients that send no heartbeats, such as Stork, declare a renewal interval above this. */
  private static final int RENEWAL_SECONDS_MAX = 3_600;

  private static final String CHECK_ID = "eureka";
  private static final HttpResult OK = HttpResult.of(200);

  private final RegistrationService registrations;
  private final InstanceUpdateService updates;

  Registrations(RegistrationService registrations, InstanceUpdateService updates) {
    this.registrations = registrations;
    this.updates = updates;
  }

  Uni<HttpResult> register(Exchange exchange) {
    return exchange
        .body(BODY_BYTES_MAX)
        .chain(
            body -> {
              InstanceInfo sent =
                  InstanceInfo.parse(exchange.path("app"), Encoding.decode(exchange, body));
              InstanceKey key = key(exchange, sent.text(Field.INSTANCE_ID));
              return updates.update(
                  exchange.call(),
                  Action.INSTANCE_PUT,
                  key,
                  current -> register(key, sent, current));
            })
        .replaceWith(HttpResult.of(204));
  }

  private Update register(InstanceKey key, InstanceInfo sent, @Nullable InstanceView current) {
    if (current == null) {
      Status override = sent.status(Field.OVERRIDE);
      return store(
          key,
          sent.with(Field.OVERRIDE, override),
          override != Status.UP && override != Status.UNKNOWN);
    }
    InstanceInfo stored = InstanceMapping.toEureka(key.service(), current);
    Status override = stored.status(Field.OVERRIDE);
    InstanceInfo newest =
        sent.isOlderThan(stored.dirtyMillis()) ? stored : sent.with(Field.OVERRIDE, override);
    boolean forcedUp =
        override == Status.UP && newest.status(Field.STATUS) == Status.OUT_OF_SERVICE;
    return store(
        key, forcedUp ? newest.with(Field.STATUS, Status.UP) : newest, isDraining(current));
  }

  /** Renews the lease. A 404 makes the client send its registration again. */
  Uni<HttpResult> heartbeat(Exchange exchange) {
    InstanceKey key = key(exchange);
    long dirtyMillis = exchange.number("lastDirtyTimestamp", 0);
    return updates
        .renew(exchange.call(), key)
        .map(
            renewed ->
                InstanceMapping.toEureka(key.service(), renewed.get()).isOlderThan(dirtyMillis)
                    ? HttpResult.of(404)
                    : OK);
  }

  Uni<HttpResult> cancel(Exchange exchange) {
    return registrations.deregister(exchange.call(), key(exchange), null).replaceWith(OK);
  }

  Uni<HttpResult> setOverride(Exchange exchange) {
    Status value = status(exchange.required("value"));
    return override(
        exchange, value, value == Status.UP ? Status.UP : Status.UNKNOWN, value != Status.UP);
  }

  Uni<HttpResult> removeOverride(Exchange exchange) {
    return override(
        exchange,
        Status.UNKNOWN,
        status(exchange.parameter("value", Status.UNKNOWN.name())),
        false);
  }

  /** Sets the override and, unless {@code reported} is unknown, the instance's own status. */
  private Uni<HttpResult> override(
      Exchange exchange, Status override, Status reported, boolean draining) {
    InstanceKey key = key(exchange);
    return edit(
        exchange,
        draining ? Action.DRAIN_PUT : Action.DRAIN_DELETE,
        key,
        (current, stored) -> {
          if (!stored.isFromEureka()) {
            return new Update.Drain(draining);
          }
          boolean hasNoOverride =
              !isDraining(current) && stored.status(Field.OVERRIDE) != Status.UP;
          boolean keepsStatus =
              reported == Status.UNKNOWN || (override == Status.UNKNOWN && hasNoOverride);
          InstanceInfo changed = stored.with(Field.OVERRIDE, override);
          return store(key, keepsStatus ? changed : changed.with(Field.STATUS, reported), draining);
        });
  }

  Uni<HttpResult> updateMetadata(Exchange exchange) {
    InstanceKey key = key(exchange);
    Map<String, String> entries = new HashMap<>();
    exchange.parameterNames().forEach(name -> entries.put(name, exchange.parameter(name, "")));
    return edit(
        exchange,
        Action.INSTANCE_PUT,
        key,
        (current, stored) -> {
          if (!stored.isFromEureka()) {
            throw new ServiceException(
                ErrorCode.BAD_REQUEST,
                "The instance registered through another protocol. Change its metadata there.");
          }
          return store(key, stored.plusMetadata(entries), isDraining(current));
        });
  }

  private Uni<HttpResult> edit(
      Exchange exchange,
      Action action,
      InstanceKey key,
      BiFunction<InstanceView, InstanceInfo, Update> change) {
    return updates
        .update(
            exchange.call(),
            action,
            key,
            current -> {
              if (current == null) {
                throw unknownInstance();
              }
              return change.apply(current, InstanceMapping.toEureka(key.service(), current));
            })
        .replaceWith(OK);
  }

  private Update store(InstanceKey key, InstanceInfo info, boolean draining) {
    Status status = info.status(Field.STATUS);
    var declared =
        new DeclaredStatus(
            status == Status.UP ? Health.PASSING : Health.CRITICAL,
            "Eureka status " + status,
            draining);
    return new Update.Store(probed(key, info).orElseGet(() -> leased(key, info)), declared);
  }

  private static long ttlMillis(InstanceInfo info) {
    return Math.max(
        DiscoveryLimits.TTL_MILLIS_MIN,
        Math.min(info.number(Field.LEASE_SECONDS) * 1_000L, DiscoveryLimits.TTL_MILLIS_MAX));
  }

  private static Registration leased(InstanceKey key, InstanceInfo info) {
    long ttlMillis = ttlMillis(info);
    return new Registration(
        InstanceMapping.toMuster(key, info, ttlMillis), new Presence.Lease(ttlMillis));
  }

  /** Replaces the lease with a health check if the client sends no heartbeats and can be probed. */
  private Optional<Registration> probed(InstanceKey key, InstanceInfo info) {
    String url =
        info.fields()
            .getOrDefault(Field.HEALTH_CHECK_URL, info.text(Field.SECURE_HEALTH_CHECK_URL));
    if (url.isEmpty() || info.number(Field.RENEWAL_SECONDS) <= RENEWAL_SECONDS_MAX) {
      return Optional.empty();
    }
    Instance instance = InstanceMapping.toMuster(key, info, null);
    var removal =
        new AgentOptions(
            instance.address(),
            Health.PASSING,
            Map.of(InstanceStatus.CHECK + CHECK_ID, ttlMillis(info)));
    return check(url, info)
        .map(
            check -> new Registration(instance, List.of(check), new Presence.Persistent(), removal))
        .filter(updates::allowsChecks);
  }

  /** Takes the scheme, port and path from the URL. Probes always go to the instance's address. */
  private static Optional<CheckSpec> check(String url, InstanceInfo info) {
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
    boolean tls =
        uri.isAbsolute()
            ? uri.getScheme().equalsIgnoreCase("https")
            : info.flag(Field.SECURE_PORT_ENABLED);
    TargetPort target =
        uri.getPort() > 0 ? new TargetPort.Numbered(uri.getPort()) : new TargetPort.First();
    String path =
        Objects.requireNonNullElse(uri.getRawPath(), "").replaceFirst("^/?", "/")
            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
    var terms =
        new CheckTerms(
            CHECK_ID,
            target,
            CheckLimits.INTERVAL_MILLIS_DEFAULT,
            CheckLimits.TIMEOUT_MILLIS_DEFAULT,
            CheckLimits.HEALTHY_THRESHOLD_DEFAULT,
            CheckLimits.UNHEALTHY_THRESHOLD_DEFAULT,
            Health.PASSING,
            false);
    // The probe sends no credentials, and the certificate rarely names the IP address.
    return Optional.of(
        new CheckSpec.Http(
            terms,
            path,
            "GET",
            Collections.emptySortedMap(),
            StatusRanges.SUCCESS,
            null,
            tls ? new TlsTerms(false, null, null) : null));
  }

  private static boolean isDraining(InstanceView instance) {
    return instance.status().drainingSinceMillis() != null;
  }

  private static Status status(String value) {
    return Status.find(value)
        .orElseThrow(
            () ->
                ServiceException.invalidParameter(
                    "value", "must be one of " + List.of(Status.values())));
  }

  private static InstanceKey key(Exchange exchange) {
    return key(exchange, exchange.path("id"));
  }

  private static InstanceKey key(Exchange exchange, String instanceId) {
    return new InstanceKey(
        exchange.namespace(),
        InstanceMapping.service(exchange.path("app")),
        InstanceMapping.id(instanceId));
  }

  static ServiceException unknownInstance() {
    return new ServiceException(ErrorCode.UNKNOWN_INSTANCE, "The instance is not registered.");
  }
}
