package dev.muster.access;

import dev.muster.store.core.Node;
import org.jspecify.annotations.Nullable;

/**
 * How many requests each node takes in a second, of one who asks or for one namespace. A client
 * that waits for each answer meets none of the defaults; one that has many requests under way all
 * the time leaves the others more than half of a small node.
 */
public enum Rate {
  IDENTITY_READS("identityReads", 10_000),
  IDENTITY_WRITES("identityWrites", 1_000),
  NAMESPACE_READS("namespaceReads", 20_000),
  NAMESPACE_WRITES("namespaceWrites", 2_000);

  private final String text;
  private final long perSecondDefault;

  Rate(String text, long perSecondDefault) {
    this.text = text;
    this.perSecondDefault = perSecondDefault;
  }

  /** As users know it, and as it is kept. */
  public String text() {
    return text;
  }

  public long perSecondDefault() {
    return perSecondDefault;
  }

  /** What holds, given the node of {@link ClusterSettings}; absent if nothing was ever set. */
  public long perSecond(@Nullable Node settings) {
    String set = settings == null ? null : settings.attributes().get(text);
    return set == null ? perSecondDefault : Long.parseLong(set);
  }
}
