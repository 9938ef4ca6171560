package dev.muster.access.ratelimit;

import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the requests per second that each node accepts for one identity or namespace. A
 * sequential client never reaches the defaults, and a client at the defaults uses less than half of
 * a small node's capacity.
 */
public enum RequestRate {
  IDENTITY_READS("identityReads", 10_000),
  IDENTITY_WRITES("identityWrites", 1_000),
  NAMESPACE_READS("namespaceReads", 20_000),
  NAMESPACE_WRITES("namespaceWrites", 2_000);

  private final String text;
  private final long perSecondDefault;

  RequestRate(String text, long perSecondDefault) {
    this.text = text;
    this.perSecondDefault = perSecondDefault;
  }

  /** Returns the name in the API and in the settings node. */
  public String text() {
    return text;
  }

  public long perSecondDefault() {
    return perSecondDefault;
  }

  /**
   * Returns the configured limit, or the default if the settings node is null or does not set it.
   */
  public long perSecond(@Nullable Node settings) {
    String configured = settings == null ? null : settings.attributes().get(text);
    return configured == null ? perSecondDefault : Long.parseLong(configured);
  }
}
