package dev.muster.compat.consul.agent;

import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Builds instance ids as {@code node:id}, because a Consul service ID is unique only on its node.
 * The node comes first, so a prefix scan finds a node's instances.
 */
public final class InstanceIds {
  private static final int PLAIN_CHARS_MAX = 127;
  private static final int READABLE_CHARS_MAX = 100;

  private InstanceIds() {}

  public static String of(String node, String serviceId) {
    return prefix(node) + escape(serviceId);
  }

  public static String prefix(String node) {
    return escape(node) + ":";
  }

  /** Returns the text if it is usable in an id, otherwise its hash and a readable approximation. */
  public static String escape(String text) {
    if (PlainText.isName(text, "._-", PLAIN_CHARS_MAX)) {
      return text;
    }
    return hash(text)
        + "@"
        + text.substring(0, Math.min(text.length(), READABLE_CHARS_MAX))
            .replaceAll("[^A-Za-z0-9._]", "-");
  }

  public static String hash(String text) {
    return Long.toHexString(uuid(text).getLeastSignificantBits());
  }

  public static UUID uuid(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }
}
