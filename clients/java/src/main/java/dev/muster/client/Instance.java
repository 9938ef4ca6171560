package dev.muster.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An instance of a service. The servers validate the fields against the limits in
 * docs/guides/service-discovery.md.
 *
 * @param id identifies the instance in its service; registering the same id replaces it
 * @param address the IP address or hostname that consumers connect to
 * @param port the default port
 * @param ports additional named ports
 * @param weight its share of traffic relative to other instances; 0 gets none
 * @param zone used to sort instances by proximity; empty if not set
 * @param region the region of the zone; empty if not set
 * @param version the software version; empty if not set
 * @param ttlSeconds how long it stays healthy without a heartbeat; 0 if it needs no heartbeats
 * @param graceSeconds the time from TTL expiry to removal, or {@link #GRACE_AS_TTL}
 * @param standing the status that the servers report; ignored when registering
 */
public record Instance(
    String id,
    String address,
    int port,
    List<Port> ports,
    int weight,
    String zone,
    String region,
    String version,
    Set<String> tags,
    Map<String, String> metadata,
    long ttlSeconds,
    long graceSeconds,
    Standing standing) {
  /** The servers' default TTL. */
  public static final long TTL_SECONDS_DEFAULT = 15;

  /** Makes the grace period equal to the TTL. */
  public static final long GRACE_AS_TTL = -1;

  /** Copies the collections. */
  public Instance {
    ports = List.copyOf(ports);
    tags = Collections.unmodifiableSet(new TreeSet<>(tags));
    metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
  }

  /** Creates an instance with weight 1 and the default TTL. */
  public static Instance of(String id, String address, int port) {
    return new Instance(
        id,
        address,
        port,
        List.of(),
        1,
        "",
        "",
        "",
        Set.of(),
        Map.of(),
        TTL_SECONDS_DEFAULT,
        GRACE_AS_TTL,
        Standing.PASSING);
  }

  /** Returns the number of a named port, or empty if there is no such port. */
  public OptionalInt port(String name) {
    return ports.stream()
        .filter(port -> port.name().equals(name))
        .mapToInt(Port::number)
        .findFirst();
  }

  /** Returns a copy with an additional named port. */
  public Instance withPort(String name, int number, String protocol) {
    List<Port> more = new ArrayList<>(ports);
    more.add(new Port(name, number, protocol));
    return with(more, weight, zone, region, version, tags, metadata, ttlSeconds, graceSeconds);
  }

  public Instance withWeight(int newWeight) {
    return with(ports, newWeight, zone, region, version, tags, metadata, ttlSeconds, graceSeconds);
  }

  public Instance withZone(String newZone) {
    return with(ports, weight, newZone, region, version, tags, metadata, ttlSeconds, graceSeconds);
  }

  public Instance withRegion(String newRegion) {
    return with(ports, weight, zone, newRegion, version, tags, metadata, ttlSeconds, graceSeconds);
  }

  public Instance withVersion(String newVersion) {
    return with(ports, weight, zone, region, newVersion, tags, metadata, ttlSeconds, graceSeconds);
  }

  public Instance withTags(String... newTags) {
    return with(
        ports, weight, zone, region, version, Set.of(newTags), metadata, ttlSeconds, graceSeconds);
  }

  /** Returns a copy with an additional metadata entry. */
  public Instance withMetadata(String key, String value) {
    Map<String, String> more = new LinkedHashMap<>(metadata);
    more.put(key, value);
    return with(ports, weight, zone, region, version, tags, more, ttlSeconds, graceSeconds);
  }

  /** Returns a copy with this TTL, in whole seconds and at least 2. */
  public Instance withTtl(Duration ttl) {
    return with(
        ports, weight, zone, region, version, tags, metadata, ttl.toSeconds(), graceSeconds);
  }

  /**
   * Returns a copy with this grace period, in whole seconds. With zero, the instance is removed as
   * soon as its TTL expires.
   */
  public Instance withGrace(Duration grace) {
    return with(
        ports, weight, zone, region, version, tags, metadata, ttlSeconds, grace.toSeconds());
  }

  Instance withStanding(Standing newStanding) {
    return new Instance(
        id,
        address,
        port,
        ports,
        weight,
        zone,
        region,
        version,
        tags,
        metadata,
        ttlSeconds,
        graceSeconds,
        newStanding);
  }

  /** Returns a copy without server-reported status, which stays equal across health changes. */
  public Instance withoutStanding() {
    return withStanding(Standing.PASSING);
  }

  private Instance with(
      List<Port> newPorts,
      int newWeight,
      String newZone,
      String newRegion,
      String newVersion,
      Set<String> newTags,
      Map<String, String> newMetadata,
      long newTtlSeconds,
      long newGraceSeconds) {
    return new Instance(
        id,
        address,
        port,
        newPorts,
        newWeight,
        newZone,
        newRegion,
        newVersion,
        newTags,
        newMetadata,
        newTtlSeconds,
        newGraceSeconds,
        standing);
  }
}
