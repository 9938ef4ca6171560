package dev.muster.bridge.engine;

import dev.muster.discovery.instance.Health;
import dev.muster.discovery.instance.Instance;

/**
 * An instance of another registry in Muster's terms: an original, or a copy with its {@link
 * dev.muster.discovery.instance.OriginMark} in the metadata.
 *
 * @param service the name that Muster's adapter for that registry's protocol would store
 * @param id likewise. Originals may share an id, as on Consul's nodes
 * @param health critical if the instance receives no traffic, for whatever reason
 * @param handle whatever else the client needs to renew or remove a copy that it has listed. Empty
 *     in a copy that is to be put
 */
public record RemoteInstance(
    String service, String id, Instance instance, Health health, String handle) {}
