package dev.muster.config.effective.layer;

import dev.muster.format.Property;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An item, or one document or profile section of it, as part of a configuration.
 *
 * @param section its position among the item's documents and profile sections, active or not
 * @param document the name of the document that it is or belongs to
 * @param revision the revision of the item, or of the rollout's content
 * @param reason the reason it applies, such as {@code defaults} or {@code profile prod}
 * @param prefixRank the position of its {@code %profile} prefix among the active profiles, or -1
 * @param properties by effective key; each property keeps its key as written in the item
 * @param envText the text of a {@code .env} file, which the client expands in its own environment;
 *     null for any other layer
 */
public record Layer(
    String item,
    int section,
    String document,
    long revision,
    String contentType,
    String reason,
    boolean isSecret,
    boolean isCanary,
    int prefixRank,
    Map<String, Property> properties,
    @Nullable String envText) {
  /** The reason given for a Spring client's layer that comes from {@code muster.include}. */
  public static final String INCLUDED = "included";

  /** The reason given for the empty layer that stands for an item that a canary takes away. */
  public static final String REMOVED = "removed by a rollout";

  /**
   * The reason given for the empty layer of an item whose documents are all for other clients. A
   * change can make one apply, so the client must count as a reader of the item, and report on it.
   */
  public static final String INACTIVE = "no document applies";

  public static Layer removed(String item, long canaryRevision) {
    return new Layer(item, 0, "", canaryRevision, "", REMOVED, false, true, -1, Map.of(), null);
  }

  public boolean isInactive() {
    return reason.equals(INACTIVE);
  }

  public Layer withProperties(Map<String, Property> other) {
    return new Layer(
        item,
        section,
        document,
        revision,
        contentType,
        reason,
        isSecret,
        isCanary,
        prefixRank,
        other,
        envText);
  }

  public Layer withSecrets(Map<String, Property> decrypted) {
    return new Layer(
        item,
        section,
        document,
        revision,
        contentType,
        reason,
        true,
        isCanary,
        prefixRank,
        decrypted,
        envText);
  }
}
