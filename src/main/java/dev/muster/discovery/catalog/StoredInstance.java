package dev.muster.discovery.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.discovery.InvalidInstanceException;
import dev.muster.discovery.health.check.CheckJson;
import dev.muster.discovery.health.check.CheckSpec;
import dev.muster.discovery.instance.Instance;
import dev.muster.discovery.instance.NacosMetadata;
import dev.muster.discovery.instance.StoredJson;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.Node;
import dev.muster.store.memory.Heap;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The JSON object in an instance's tree node: the fields of the {@link Instance}, its grace period,
 * its checks and the payload of another protocol's client.
 *
 * <p>All readers of the same data share one object, until the data changes or the cache is full.
 * Each part is decoded when it is first needed, so a part that this release cannot read fails only
 * its own readers. Thread-safe: concurrent first readers may each decode a part, so that an event
 * loop never waits for another thread.
 */
public final class StoredInstance {
  private static final String GRACE_SECONDS = "graceSeconds";
  private static final String ORIGINAL = "original";

  private static final byte[] CHECKS_MARKER = Bytes.utf8('"' + CheckJson.FIELD + "\":[{").array();
  private static final byte[] ENCRYPTED_MARKER =
      Bytes.utf8('"' + CheckJson.ENCRYPTED + "\":{").array();
  private static final byte[] NO_WEIGHT_MARKER = Bytes.utf8("\"weight\":0").array();
  private static final byte[] NACOS_MARKER = Bytes.utf8('"' + NacosMetadata.PREFIX).array();

  private static final StoredJson<Document> DOCUMENT = new StoredJson<>(Document.class);
  private static final StoredJson<Instance> INSTANCE = new StoredJson<>(Instance.class);
  private static final StoredJson<ObjectNode> TREE = new StoredJson<>(ObjectNode.class);

  /** The key is the identity of a node's data, which a change of the status keeps. */
  private static final Cache<Bytes, StoredInstance> SHARED =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .weakKeys()
          .maximumWeight(Heap.INSTANCE_CACHE_BYTES)
          .weigher((Bytes data, StoredInstance decoded) -> estimateHeapBytes(data))
          .build();

  /** The fields in stored order. */
  record Document(
      @JsonUnwrapped Instance instance,
      @Nullable Long graceSeconds,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<CheckJson.StoredCheck> checks,
      @Nullable String original) {}

  /** The parts that need no validation. */
  private record Envelope(Bytes listedJson, OptionalLong graceMillis, @Nullable String original) {}

  private final Bytes data;
  private volatile @Nullable Instance instance;
  private volatile @Nullable List<CheckSpec> checks;
  private volatile @Nullable Envelope envelope;

  private StoredInstance(Bytes key) {
    // A reference to the cache's weak key would keep the entry after the node is gone.
    data = Bytes.wrap(key.array());
  }

  public static StoredInstance of(Node node) {
    return of(node.data());
  }

  /** Returns the instance in a node's data. */
  public static StoredInstance of(Bytes data) {
    return SHARED.get(data, StoredInstance::new);
  }

  /**
   * Encodes an instance. Equal arguments give equal bytes.
   *
   * @param original the payload that another protocol's client registered and expects to read back
   */
  public static Bytes encode(
      Instance instance,
      @Nullable Long graceMillis,
      List<CheckSpec> checks,
      @Nullable String original) {
    return DOCUMENT.toBytes(
        new Document(
            instance,
            graceMillis == null ? null : graceMillis / 1_000,
            checks.stream().map(CheckJson::toStored).toList(),
            original));
  }

  /** Returns the address, ports and labels. Fails like {@link Instance} if they are invalid. */
  public Instance instance() {
    Instance decoded = instance;
    if (decoded == null) {
      decoded = INSTANCE.read(data);
      instance = decoded;
    }
    return decoded;
  }

  /**
   * Returns the active health checks.
   *
   * @throws InvalidInstanceException if another release stored a check that this one cannot run
   */
  public List<CheckSpec> checks() {
    List<CheckSpec> decoded = checks;
    if (decoded == null) {
      decoded =
          hasChecks(data)
              ? List.copyOf(CheckJson.readStored(TREE.read(data).path(CheckJson.FIELD)))
              : List.of();
      checks = decoded;
    }
    return decoded;
  }

  /** Encodes this instance with other checks. */
  public Bytes withChecks(List<CheckSpec> others) {
    OptionalLong grace = graceMillis();
    return encode(
        instance(), grace.isPresent() ? grace.getAsLong() : null, others, originalPayload());
  }

  /** Returns the time from lease expiry to removal, if one is set. */
  public OptionalLong graceMillis() {
    return envelope().graceMillis;
  }

  /** Returns the payload that another protocol's client registered, if any. */
  public @Nullable String originalPayload() {
    return envelope().original;
  }

  /** Returns the whole registration, including fields that this release does not know. */
  public Bytes json() {
    return data;
  }

  /**
   * Returns {@link #json} as lists show it. That excludes the original payload and the checks,
   * which are long and may have credentials in their headers.
   */
  public Bytes listedJson() {
    return envelope().listedJson;
  }

  /** Returns {@link #listedJson()} with another weight. */
  public Bytes listedJson(int weight) {
    return TREE.toBytes(TREE.read(listedJson()).put("weight", weight));
  }

  private Envelope envelope() {
    Envelope decoded = envelope;
    if (decoded == null) {
      decoded = readEnvelope(data);
      envelope = decoded;
    }
    return decoded;
  }

  private static Envelope readEnvelope(Bytes data) {
    ObjectNode fields = TREE.read(data);
    JsonNode grace = fields.path(GRACE_SECONDS);
    String original = fields.path(ORIGINAL).textValue();
    boolean listsAll = !fields.has(CheckJson.FIELD) && !fields.has(ORIGINAL);
    return new Envelope(
        listsAll ? data : TREE.toBytes(fields.remove(List.of(CheckJson.FIELD, ORIGINAL))),
        grace.isNumber() ? OptionalLong.of(grace.longValue() * 1_000) : OptionalLong.empty(),
        original);
  }

  /**
   * Tests for checks without decoding, because every node tests every registration and most have
   * none. The marker cannot occur inside a string, where quotes are escaped.
   */
  public static boolean hasChecks(Bytes data) {
    return contains(data, CHECKS_MARKER);
  }

  /** Like {@link #hasChecks}, for checks with encrypted credentials. */
  public static boolean hasEncryptedChecks(Bytes data) {
    return contains(data, ENCRYPTED_MARKER);
  }

  /**
   * Tests without decoding whether an instance may have weight 0, a fractional weight or a flag of
   * Nacos. False means that it has none of them.
   */
  static boolean mayLimitItsTraffic(Node node) {
    return contains(node.data(), NO_WEIGHT_MARKER) || contains(node.data(), NACOS_MARKER);
  }

  /** Searches for a marker that starts with a quote. */
  private static boolean contains(Bytes data, byte[] marker) {
    byte[] array = data.array();
    int length = marker.length;
    for (int i = 0; i + length <= array.length; i++) {
      if (array[i] == '"' && Arrays.equals(array, i, i + length, marker, 0, length)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads only the address. This is for scans of the whole catalog, which would take seconds to
   * decode a million instances, and would fill the cache with them.
   */
  public static String scanAddress(Node node) {
    return Objects.requireNonNullElse(StoredJson.findField(node.data(), "address", "tags"), "");
  }

  /** Reads only the port, like {@link #scanAddress}. Returns 0 if there is none. */
  public static int scanPort(Node node) {
    String port = StoredJson.findField(node.data(), "port", "tags");
    return port == null ? 0 : Integer.parseInt(port);
  }

  /** Reads only the zone, if any, like {@link #scanAddress}. */
  public static @Nullable String scanZone(Node node) {
    return StoredJson.findField(node.data(), "zone", "tags");
  }

  /**
   * Estimates the heap of a cache entry with all parts decoded. The text is held as data, as listed
   * JSON and as strings, and each string needs about 64 bytes of objects: 32 for each quote.
   */
  private static int estimateHeapBytes(Bytes data) {
    int quotes = 0;
    for (byte each : data.array()) {
      quotes += each == '"' ? 1 : 0;
    }
    return 3 * data.length() + 32 * quotes;
  }
}
