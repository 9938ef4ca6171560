package dev.muster.bridge.eureka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.bridge.engine.RemoteRegistry.Listing;
import dev.muster.bridge.remote.ListingBuilder;
import dev.muster.bridge.remote.ListingCache;
import dev.muster.outbound.EurekaApi;
import dev.muster.outbound.RemoteResponse;
import dev.muster.outbound.RemoteServer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the instances of a Eureka server. Like Eureka's own client, it reads the full registry and
 * then applies the delta, which has the changes of the last three minutes.
 *
 * <p>A delta also has a hash code: the number of instances with each status. If that contradicts
 * the result, or the server has no delta, the full registry is read instead. The hash code does not
 * reveal every missed change, so the full registry is also read once a minute.
 */
final class RemoteApps {
  static final Duration FULL_READ_INTERVAL = Duration.ofMinutes(1);

  /** Old servers write a list of one element as that element alone, which this also matches. */
  private static final List<String> INSTANCES = List.of("applications", "application", "instance");

  private static final Pattern HASH_CODE = Pattern.compile("\"apps__hashcode\"\\s*:\\s*\"(\\w*)\"");

  /** Eureka writes the hash code before the applications. */
  private static final int HEAD_BYTES = 512;

  private record Registration(String status, long updatedMillis, Listing converted) {}

  private final EurekaApi<RemoteResponse> eureka;
  private final Function<JsonNode, Listing> conversion;
  private final LongSupplier clockNanos;

  /** The instances by application and id. */
  private final Map<String, Registration> registrations = new TreeMap<>();

  private ListingCache cache = new ListingCache();

  /** When the next periodic read of the full registry is due. */
  private long fullReadNanos;

  /** Whether deltas apply. After one has not, none is requested until the next periodic read. */
  private boolean usesDelta;

  RemoteApps(RemoteServer server, Function<JsonNode, Listing> conversion, LongSupplier clockNanos) {
    this.eureka = new EurekaApi<>(server);
    this.conversion = conversion;
    this.clockNanos = clockNanos;
    this.fullReadNanos = clockNanos.getAsLong();
  }

  synchronized Listing list() {
    try {
      long now = clockNanos.getAsLong();
      boolean isDue = now - fullReadNanos >= 0;
      if (usesDelta && !isDue) {
        RemoteResponse delta = eureka.delta();
        if (delta.status() == 200) {
          Listing listing = cache.convert(delta, this::apply);
          if (hasSameCounts(delta)) {
            return listing;
          }
        }
        delta.release();
        usesDelta = false;
        cache = new ListingCache(); // The full registry can have the same text as this delta.
      }
      Listing listing = cache.convert(eureka.registry(), this::replaceAll);
      if (isDue) {
        fullReadNanos = now + FULL_READ_INTERVAL.toNanos();
        usesDelta = true;
      }
      return listing;
    } catch (RuntimeException failure) {
      // A response may have been applied in part, so the next listing starts again.
      fullReadNanos = clockNanos.getAsLong();
      cache = new ListingCache();
      throw failure;
    }
  }

  private Listing replaceAll(RemoteResponse full) {
    registrations.clear();
    return apply(full);
  }

  private Listing apply(RemoteResponse response) {
    response.forEach(
        INSTANCES,
        json -> {
          String id = json.path("instanceId").asText(json.path("hostName").asText());
          String key = json.path("app").asText() + "/" + id;
          long updatedMillis = json.path("lastUpdatedTimestamp").asLong();
          Registration known = registrations.get(key);
          // Eureka caches the delta apart from the full registry, so the delta can be older.
          // It would undo what the full read has found, and then match its own hash code.
          if (known != null && updatedMillis < known.updatedMillis) {
            return;
          }
          if (json.path("actionType").asText().equals("DELETED")) {
            registrations.remove(key);
          } else {
            registrations.put(
                key,
                new Registration(
                    json.path("status").asText(), updatedMillis, conversion.apply(json)));
          }
        });
    var listing = new ListingBuilder();
    registrations.values().forEach(each -> listing.addAll(each.converted));
    return listing.build();
  }

  /** Compares the instances with a delta's hash code, such as {@code DOWN_1_UP_12_}. */
  private boolean hasSameCounts(RemoteResponse delta) {
    String counts =
        registrations.values().stream()
            .collect(groupingBy(Registration::status, TreeMap::new, counting()))
            .entrySet()
            .stream()
            .map(count -> count.getKey() + "_" + count.getValue() + "_")
            .collect(joining());
    byte[] body = delta.bytes();
    Matcher hashCode =
        HASH_CODE.matcher(new String(body, 0, Math.min(body.length, HEAD_BYTES), UTF_8));
    return hashCode.find() && hashCode.group(1).equals(counts);
  }
}
