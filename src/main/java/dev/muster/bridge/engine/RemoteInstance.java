package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;
import org.jspecify.annotations.Nullable;

/**
 * An instance of another registry, converted to Muster's model. A copy has an {@link
 * dev.muster.discovery.instance.OriginMark} in its metadata, and an original has none.
 *
 * @param service the service name that Muster's adapter for the registry's protocol would store
 * @param id the instance id that the adapter would store. Originals may share an id, as they do on
 *     different Consul nodes.
 * @param health the instance's health, which is critical if it receives no traffic for any reason
 * @param handle any further text that the client needs to address an instance that it has listed,
 *     such as Eureka's own id. It is empty in a copy that the bridge passes to {@link
 *     RemoteRegistry#put}.
 * @param drained whether another region has drained the instance. Its health is then its own.
 * @param kind what another region says that the instance is, or null for other registries
 * @param payload the JSON that a Curator client has registered in another region, or null
 */
public record RemoteInstance(
    String service,
    String id,
    Instance instance,
    Health health,
    String handle,
    boolean drained,
    RegionInstance.@Nullable Kind kind,
    @Nullable String payload) {
  /** The objects of an instance without metadata, and its entries in a bridge's plans. */
  private static final int BASE_BYTES = 768;

  private static final int TEXT_BYTES = 64;

  public RemoteInstance(
      String service, String id, Instance instance, Health health, String handle) {
    this(service, id, instance, health, handle, false, null, null);
  }

  /** Estimates the memory that a bridge needs for this instance. */
  public long heapBytes() {
    long bytes =
        BASE_BYTES
            + (long) instance.ports().size() * 2 * TEXT_BYTES
            + heapBytes(service, id, handle)
            + (payload == null ? 0 : heapBytes(payload));
    for (var entry : instance.metadata().entrySet()) {
      bytes += heapBytes(entry.getKey(), entry.getValue());
    }
    for (String tag : instance.tags()) {
      bytes += heapBytes(tag);
    }
    return bytes;
  }

  static long heapBytes(String... texts) {
    long bytes = 0;
    for (String text : texts) {
      bytes += TEXT_BYTES + text.length();
    }
    return bytes;
  }
}
