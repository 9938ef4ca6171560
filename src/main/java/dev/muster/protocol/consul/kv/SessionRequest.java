package dev.muster.protocol.consul.kv;

import static dev.muster.compat.consul.GoFields.list;
import static dev.muster.compat.consul.GoFields.or;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.compat.consul.GoDuration;
import dev.muster.compat.consul.agent.HealthCheck;
import dev.muster.compat.consul.kv.KvSession;
import dev.muster.discovery.instance.InstanceKey;
import dev.muster.error.MusterException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code /v1/session/create}.
 *
 * @param checks node and service checks in one list, the format before Consul 1.7
 */
record SessionRequest(
    @Nullable String name,
    @Nullable String node,
    @Nullable JsonNode lockDelay,
    @Nullable String behavior,
    @Nullable String ttl,
    @Nullable List<String> checks,
    @Nullable List<String> nodeChecks,
    @Nullable List<ServiceCheck> serviceChecks) {
  static final String SERF_HEALTH = HealthCheck.SERF.id();
  private static final Duration LOCK_DELAY_DEFAULT = Duration.ofSeconds(15);

  /** A numeric lock delay below this value is in seconds. Larger values are in nanoseconds. */
  private static final long LOCK_DELAY_NANOS_MIN = 1_000;

  record ServiceCheck(@Nullable String id) {}

  String nodeOr(String callerAddress) {
    return or(node, callerAddress);
  }

  Duration parseTtl() {
    return ttl == null || ttl.isEmpty() ? Duration.ZERO : GoDuration.parse("session TTL", ttl);
  }

  /** Returns the checks that the session depends on. */
  List<String> checkIds() {
    List<String> ids =
        new ArrayList<>(checks == null && nodeChecks == null ? List.of(SERF_HEALTH) : list(checks));
    ids.addAll(list(nodeChecks));
    list(serviceChecks).forEach(check -> ids.add(or(check.id(), "")));
    return ids.stream().distinct().toList();
  }

  KvSession.Spec toSpec(String callerAddress, Map<String, InstanceKey> instances) {
    boolean serf = checkIds().contains(SERF_HEALTH) && !instances.containsKey(SERF_HEALTH);
    return new KvSession.Spec(
        or(name, ""),
        nodeOr(callerAddress),
        parseLockDelay(),
        switch (or(behavior, "")) {
          case "", "release" -> false;
          case "delete" -> true;
          default -> throw MusterException.invalidField("Behavior", "must be release or delete");
        },
        or(ttl, ""),
        serf ? List.of(SERF_HEALTH) : List.of(),
        instances);
  }

  private Duration parseLockDelay() {
    if (lockDelay == null || lockDelay.isNull()) {
      return LOCK_DELAY_DEFAULT;
    }
    if (lockDelay.isTextual()) {
      return GoDuration.parse("LockDelay", lockDelay.asText());
    }
    long number = lockDelay.asLong();
    if (!lockDelay.canConvertToLong() || number < 0) {
      throw MusterException.invalidField("LockDelay", "must be a duration, such as 15s");
    }
    return number < LOCK_DELAY_NANOS_MIN ? Duration.ofSeconds(number) : Duration.ofNanos(number);
  }
}
