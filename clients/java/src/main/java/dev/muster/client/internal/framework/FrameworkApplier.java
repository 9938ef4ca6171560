package dev.muster.client.internal.framework;

import dev.muster.client.ConfigApplier;
import dev.muster.client.EffectiveConfig;
import java.util.Map;
import java.util.Set;

/**
 * An applier that sees the application's other sources, and observes what the application reads.
 */
public interface FrameworkApplier extends ConfigApplier {
  /**
   * The keys of a version that the application does not use.
   *
   * @param restart the keys that {@link #apply} returns, each with a text that changes whenever its
   *     resolved value does
   * @param overridden the keys of {@link EffectiveConfig#properties} that a higher source defines
   * @param build those of the restart keys that only a new build of the application applies
   * @param unread the keys of {@link EffectiveConfig#properties} that nothing has read so far, as
   *     {@link SimilarKeys#suggest} returns them. Only those that have changed are reported
   */
  record Unused(
      Map<String, String> restart,
      Set<String> overridden,
      Set<String> build,
      Map<String, String> unread) {
    public static final Unused NONE = new Unused(Map.of(), Set.of());

    public Unused(Map<String, String> restart, Set<String> overridden) {
      this(restart, overridden, Set.of(), Map.of());
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
      return "restart %s, overridden %s, build %s, unread %s"
          .formatted(restart.keySet(), overridden, build, unread.keySet());
    }
  }

  /** The part of a start that a watch serves. */
  enum Phase {
    /**
     * The part before the application can validate values. The watch offers one version, which it
     * neither reports nor caches.
     */
    EARLY,
    /**
     * The rest of a start whose early part could not read from a server, and ran on the cache. It
     * gets the same version at once.
     */
    AFTER_CACHE,
    /** A whole start, or the rest of one that has reached a server. */
    MAIN
  }

  /** Applies a version like {@link #apply}, with a more detailed result. */
  Unused use(EffectiveConfig config);

  @Override
  default Set<String> apply(EffectiveConfig config) {
    return use(config).restart().keySet();
  }

  /**
   * Receives the action to run when the application has read a key that was unread or needed a
   * restart. The watch then offers the version in use once more, and reports the result. The action
   * does not block.
   */
  default void onReread(Runnable action) {}

  default Phase phase() {
    return Phase.MAIN;
  }
}
