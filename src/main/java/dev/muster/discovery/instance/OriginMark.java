package dev.muster.discovery.instance;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The metadata entry that identifies a bridge's copy, in Muster and in other registries. An example
 * is {@code consul/shop/legacy/5f0c2a9be4d17c33/1/9d41c07a52e6b8f0/10.0.0.1:8080}.
 *
 * <p>The value ends with the copy's address and port. An instance that reuses a copy's metadata at
 * another address or port is therefore not mistaken for a copy.
 *
 * @param origin where the original is registered: {@code muster}, or the bridge's type
 * @param bridge the name of the bridge
 * @param bridgeId the bridge's random id, which tells apart bridges with the same name in different
 *     clusters
 * @param generation a number that increases when the bridge is pointed at another registry
 * @param digest a digest of the original. It shows whether the copy is out of date, even in a
 *     registry that drops some fields.
 */
public record OriginMark(
    String origin,
    String namespace,
    String bridge,
    String bridgeId,
    int generation,
    String digest) {
  public static final String KEY = "muster-origin";

  private static final Pattern SYNTAX =
      Pattern.compile("([a-z]+)/([^/]+)/([^/]+)/([0-9a-f]+)/([0-9]{1,9})/([0-9a-f]+)/(.+)");

  /**
   * Returns an instance's mark, or null if it is missing, malformed, or made for another address or
   * port.
   */
  public static @Nullable OriginMark of(Instance instance) {
    String text = instance.metadata().get(KEY);
    Matcher parts = text == null ? null : SYNTAX.matcher(text);
    return parts == null || !parts.matches() || !parts.group(7).equals(endpoint(instance))
        ? null
        : new OriginMark(
            parts.group(1),
            parts.group(2),
            parts.group(3),
            parts.group(4),
            Integer.parseInt(parts.group(5)),
            parts.group(6));
  }

  /** Returns the canonical address and the port, which identify a process in any registry. */
  public static String endpoint(Instance instance) {
    return InstanceAddresses.canonical(instance.address()) + ":" + instance.port();
  }

  /** Returns the instance with this mark in its metadata. */
  public Instance addTo(Instance instance) {
    return instance.withMetadata(
        KEY,
        String.join(
            "/",
            origin,
            namespace,
            bridge,
            bridgeId,
            Integer.toString(generation),
            digest,
            endpoint(instance)));
  }
}
