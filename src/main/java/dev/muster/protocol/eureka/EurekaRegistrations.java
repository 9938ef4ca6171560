package dev.muster.protocol.eureka;

import dev.muster.compat.eureka.EurekaField;
import dev.muster.compat.eureka.EurekaStatus;
import dev.muster.compat.eureka.InstanceInfo;
import dev.muster.compat.eureka.InstanceMapping;
import dev.muster.discovery.DiscoveryLimits;
import dev.muster.discovery.health.check.CheckLimits;
import dev.muster.discovery.health.check.CheckSettings;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.health.check.CheckTlsSettings;
import dev.muster.discovery.health.check.StatusRanges;
import dev.muster.discovery.health.check.TargetPort;
import dev.muster.discovery.instance.AgentOptions;
import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.discovery.instance.InstanceStatus;
import dev.muster.discovery.instance.Safeguards;
import dev.muster.discovery.registration.DeclaredStatus;
import dev.muster.discovery.registration.InstanceUpdates.Update;
import dev.muster.discovery.registration.Presence;
import dev.muster.discovery.registration.Registration;
import dev.muster.discovery.registration.Requester;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.service.Action;
import dev.muster.service.discovery.InstanceUpdateService;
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

/** Serves Eureka's write endpoints. A status maps to health, and an override to a drain. */
@Singleton
class EurekaRegistrations {
  private static final int BODY_BYTES_MAX = 512 << 10;

  /** Clients that send no heartbeats, such as Stork, declare a renewal interval above this. */
  private static final int RENEWAL_SECONDS_MAX = 3_600;

  private static final String CHECK_ID = "eureka";
  private static final HttpResult OK = HttpResult.of(200);

  private final RegistrationService registrations;
  private final InstanceUpdateService updates;
  private final Safeguards safeguards;

  EurekaRegistrations(
      RegistrationService registrations, InstanceUpdateService updates, EurekaConfig config) {
    this.registrations = registrations;
    this.updates = updates;
    this.safeguards = config.safeguards();
  }

  Uni<HttpResult> register(Exchange exchange) {
    return exchange
        .body(BODY_BYTES_MAX)
        .chain(body -> {
          InstanceInfo sent =
              InstanceInfo.parse(exchange.path("app"), EurekaEncoding.decode(exchange, body));
          InstanceKey key = key(exchange, sent.text(EurekaField.INSTANCE_ID));
          return updates.update(
              exchange.call(),
              Action.INSTANCE_PUT,
              key,
              current -> register(key, sent, current).by(exchange.call().registrant()));
        })
        .replaceWith(HttpResult.of(204));
  }

  private Update.Store register(
      InstanceKey key, InstanceInfo sent, @Nullable InstanceView current) {
    if (current == null) {
      return store(key, sent, StatusRules.of(sent));
    }
    InstanceInfo stored = InstanceMapping.toEureka(key.service(), current);
    StatusRules rules = rules(current, stored);
    return sent.isOlderThan(stored.dirtyMillis())
        ? store(key, stored, rules)
        : store(key, sent, rules.register(sent));
  }

  /** Renews the lease. A 404 makes the client send its registration, and so its status, again. */
  Uni<HttpResult> heartbeat(Exchange exchange) {
    InstanceKey key = key(exchange);
    long dirtyMillis = exchange.number("lastDirtyTimestamp", 0);
    return updates
        .renew(exchange.call(), key)
        .map(renewed -> {
          InstanceInfo stored = InstanceMapping.toEureka(key.service(), renewed.get());
          return stored.isOlderThan(dirtyMillis)
                  || rules(renewed.get(), stored).effectiveStatus() == EurekaStatus.UNKNOWN
              ? HttpResult.of(404)
              : OK;
        });
  }

  Uni<HttpResult> cancel(Exchange exchange) {
    return registrations
        .deregister(exchange.call(), key(exchange), Requester.ANYONE)
        .replaceWith(OK);
  }

  Uni<HttpResult> setOverride(Exchange exchange) {
    EurekaStatus value = status(exchange.required("value"));
    boolean draining = value != EurekaStatus.UP && value != EurekaStatus.UNKNOWN;
    return override(exchange, draining, (stored, rules) -> rules.setOverride(value));
  }

  Uni<HttpResult> removeOverride(Exchange exchange) {
    EurekaStatus value = status(exchange.parameter("value", EurekaStatus.UNKNOWN.name()));
    // A client without heartbeats would never report its status again.
    return override(
        exchange,
        false,
        (stored, rules) ->
            rules.removeOverride(
                value == EurekaStatus.UNKNOWN && !sendsHeartbeats(stored) ? rules.own() : value));
  }

  /** Changes an override. For an instance of another protocol, only starts or cancels a drain. */
  private Uni<HttpResult> override(
      Exchange exchange,
      boolean draining,
      BiFunction<InstanceInfo, StatusRules, StatusRules> change) {
    InstanceKey key = key(exchange);
    return edit(
        exchange,
        draining ? Action.DRAIN_PUT : Action.DRAIN_DELETE,
        key,
        (current, stored) ->
            stored.isFromEureka()
                ? store(key, stored, change.apply(stored, rules(current, stored)))
                : new Update.Drain(draining));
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
            throw new MusterException(
                ErrorCode.BAD_REQUEST,
                "The instance registered through another protocol. Change its metadata there.");
          }
          return store(key, stored.plusMetadata(entries), rules(current, stored));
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

  private Update.Store store(InstanceKey key, InstanceInfo registration, StatusRules rules) {
    InstanceInfo info = rules.applyTo(registration);
    EurekaStatus status = rules.own();
    var declared =
        new DeclaredStatus(
            status == EurekaStatus.UP ? Health.PASSING : Health.CRITICAL,
            "Eureka status " + status,
            rules.isDraining());
    return new Update.Store(
        probedRegistration(key, info)
            .orElseGet(() -> leasedRegistration(key, info))
            .with(safeguards),
        declared);
  }

  private static long ttlMillis(InstanceInfo info) {
    return Math.max(
        DiscoveryLimits.TTL_MILLIS_MIN,
        Math.min(info.number(EurekaField.LEASE_SECONDS) * 1_000L, DiscoveryLimits.TTL_MILLIS_MAX));
  }

  private static Registration leasedRegistration(InstanceKey key, InstanceInfo info) {
    long ttlMillis = ttlMillis(info);
    return new Registration(
        InstanceMapping.toMuster(key.service(), key.id(), info, ttlMillis),
        new Presence.Lease(ttlMillis));
  }

  /** Replaces the lease with a health check if the client sends no heartbeats and can be probed. */
  private Optional<Registration> probedRegistration(InstanceKey key, InstanceInfo info) {
    String url =
        info.fields()
            .getOrDefault(
                EurekaField.HEALTH_CHECK_URL, info.text(EurekaField.SECURE_HEALTH_CHECK_URL));
    if (url.isEmpty() || sendsHeartbeats(info)) {
      return Optional.empty();
    }
    Instance instance = InstanceMapping.toMuster(key.service(), key.id(), info, null);
    var removal =
        new AgentOptions(
            instance.address(),
            Health.PASSING,
            Map.of(InstanceStatus.CHECK + CHECK_ID, ttlMillis(info)));
    return httpCheck(url, info)
        .map(
            check -> new Registration(instance, List.of(check), new Presence.Persistent(), removal))
        .filter(updates::allowsChecks);
  }

  /** Takes the scheme, port and path from the URL. Probes always go to the instance's address. */
  private static Optional<CheckSpec> httpCheck(String url, InstanceInfo info) {
    URI uri;
    try {
      uri = new URI(url);
    } catch (URISyntaxException malformed) {
      return Optional.empty();
    }
    boolean tls =
        uri.isAbsolute()
            ? uri.getScheme().equalsIgnoreCase("https")
            : info.flag(EurekaField.SECURE_PORT_ENABLED);
    TargetPort target =
        uri.getPort() > 0 ? new TargetPort.Numbered(uri.getPort()) : new TargetPort.Main();
    String path =
        Objects.requireNonNullElse(uri.getRawPath(), "").replaceFirst("^/?", "/")
            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
    var settings =
        new CheckSettings(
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
            settings,
            path,
            "GET",
            Collections.emptySortedMap(),
            StatusRanges.SUCCESS,
            null,
            tls ? new CheckTlsSettings(false, null, null) : null));
  }

  private static boolean sendsHeartbeats(InstanceInfo info) {
    return info.number(EurekaField.RENEWAL_SECONDS) <= RENEWAL_SECONDS_MAX;
  }

  private static StatusRules rules(InstanceView instance, InstanceInfo stored) {
    return StatusRules.of(stored, instance.status().drainingSinceMillis() != null);
  }

  private static EurekaStatus status(String value) {
    return EurekaStatus.find(value)
        .orElseThrow(() ->
            MusterException.invalidParameter(
                "value", "must be one of " + List.of(EurekaStatus.values())));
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

  static MusterException unknownInstance() {
    return new MusterException(ErrorCode.UNKNOWN_INSTANCE, "The instance is not registered.");
  }
}
