package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;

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
 */
public record RemoteInstance(
    String service, String id, Instance instance, Health health, String handle) {}
