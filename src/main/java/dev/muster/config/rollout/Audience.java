package dev.muster.config.rollout;

import dev.muster.config.ConfigLimits;
import dev.muster.format.selector.AddressRange;
import dev.muster.format.selector.Labels;
import dev.muster.format.selector.Selector;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Limits;
import dev.muster.store.hash.Sha256;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;

/**
 * The clients that receive a canary: those listed by name or address, plus a percentage of those
 * whose labels match a selector. Immutable.
 *
 * @param percent the percentage of matching clients, 0 to 100
 */
public record Audience(
    int percent, Selector where, SortedSet<String> clients, List<AddressRange> addresses) {
  private static final String PERCENT = "percent";
  private static final String WHERE = "where";
  private static final String VERSION_SPELLINGS = "version-spellings";
  private static final String CLIENTS = "clients";
  private static final String ADDRESSES = "addresses";

  private static final int ALL = 100;

  public Audience {
    Limits.requireBetween("rollout.percent", percent, 0, ALL, "percent");
    clients = Collections.unmodifiableSortedSet(new TreeSet<>(clients));
    addresses = List.copyOf(addresses);
    Limits.requireAtMost(
        "rollout.where", where.toString().length(), Selector.LENGTH_MAX, "characters");
    checkSize("rollout.clients", String.join(",", clients));
    checkSize("rollout.addresses", joined(addresses));
  }

  private static void checkSize(String limit, String text) {
    Limits.requireAtMost(
        limit, Bytes.utf8(text).length(), ConfigLimits.ROLLOUT_NAMES_BYTES_MAX, "bytes");
  }

  private static String joined(List<AddressRange> addresses) {
    return addresses.stream().map(AddressRange::toString).collect(Collectors.joining(","));
  }

  public Audience withPercent(int newPercent) {
    return new Audience(newPercent, where, clients, addresses);
  }

  Audience withVersionSpellings(boolean enabled) {
    return new Audience(percent, where.withVersionSpellings(enabled), clients, addresses);
  }

  /**
   * A client that reads an item.
   *
   * @param client its self-reported name, stable across restarts; null if it sends none
   * @param address its IP address, or empty if it has none
   * @param labels its self-reported labels
   */
  public record Recipient(@Nullable String client, String address, Map<String, String> labels) {
    /** A client without a name, address or labels. */
    public static final Recipient ANONYMOUS = new Recipient(null, "", Map.of());

    /** Returns whether it sends a name or labels, unlike an operator's browser or script. */
    public boolean isIdentified() {
      return client != null || !labels.isEmpty();
    }
  }

  /** Whether a client is targeted, with a human-readable reason. */
  public record Targeting(boolean isTargeted, String reason) {}

  /**
   * Decides whether a client is targeted.
   *
   * @param byName decides about a named client that the percentage may include
   */
  Targeting evaluate(Recipient recipient, Function<String, Targeting> byName) {
    String client = recipient.client;
    if (client != null && clients.contains(client)) {
      return new Targeting(true, "The client is targeted by name.");
    }
    for (AddressRange range : addresses) {
      if (contains(range, recipient.address)) {
        return new Targeting(
            true, "The client's address " + recipient.address + " is in the range " + range + ".");
      }
    }
    if (percent == 0) {
      return new Targeting(false, "The client is not targeted by name or address.");
    }
    if (!admits(recipient.labels)) {
      return new Targeting(false, "The client's labels do not match the selector '" + where + "'.");
    }
    if (percent == ALL) {
      return new Targeting(true, "The rollout includes all matching clients.");
    }
    if (client == null) {
      return new Targeting(
          false, "The client sent no name, so a percentage rollout cannot include it.");
    }
    return byName.apply(client);
  }

  /**
   * Decides whether a client is targeted, if the percentage selects by a hash of the name.
   *
   * @param seed makes a client's bucket stable within a rollout, but vary between rollouts
   */
  public Targeting evaluate(Recipient recipient, long seed) {
    return evaluate(recipient, client -> byBucket(client, seed));
  }

  Targeting byBucket(String client, long seed) {
    int bucket = bucket(client, seed);
    return new Targeting(
        bucket < percent,
        "The client is in bucket %d (0 to 99). The rollout includes buckets below %d."
            .formatted(bucket, percent));
  }

  /** Returns whether a client's labels let the percentage include it. */
  public boolean admits(Map<String, String> labels) {
    return where.matches(Labels.of(labels));
  }

  public boolean admitsAll() {
    return where.toString().isEmpty();
  }

  public boolean includesAddress(String address) {
    return addresses.stream().anyMatch(range -> contains(range, address));
  }

  private static boolean contains(AddressRange range, String address) {
    try {
      return range.contains(AddressRange.parseLiteral(address));
    } catch (UnknownHostException invalidAddress) {
      return false;
    }
  }

  /**
   * Returns the client's bucket, 0 to 99. It is the same on every node, and raising the percentage
   * only adds clients.
   */
  public static int bucket(String client, long seed) {
    byte[] hash = Sha256.of(Bytes.utf8(seed + " " + client).array());
    return (int) Long.remainderUnsigned(ByteBuffer.wrap(hash).getLong(), ALL);
  }

  static Audience of(PSortedMap<String, String> attributes) {
    return new Audience(
        Integer.parseInt(attributes.getOrDefault(PERCENT, "0")),
        Selector.parse(attributes.getOrDefault(WHERE, ""))
            .withVersionSpellings(attributes.containsKey(VERSION_SPELLINGS)),
        new TreeSet<>(split(attributes.getOrDefault(CLIENTS, ""))),
        split(attributes.getOrDefault(ADDRESSES, "")).stream().map(AddressRange::parse).toList());
  }

  private static List<String> split(String text) {
    return text.isEmpty() ? List.of() : Arrays.asList(text.split(",", -1));
  }

  PSortedMap<String, String> addTo(PSortedMap<String, String> attributes) {
    return (where.hasVersionSpellings()
            ? attributes.plus(VERSION_SPELLINGS, "true")
            : attributes.minus(VERSION_SPELLINGS))
        .plus(PERCENT, Integer.toString(percent))
        .plus(WHERE, where.toString())
        .plus(CLIENTS, String.join(",", clients))
        .plus(ADDRESSES, joined(addresses));
  }
}
