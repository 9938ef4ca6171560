package dev.muster.config.effective.layer;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a configuration.
 *
 * @param layers lowest precedence first
 * @param ignored items and documents that look like layers but do not apply
 * @param profiles the active profiles, with defaults applied and groups expanded
 * @param revision the latest revision that may have affected the layers; it grows with every change
 * @param size the total size of the layers
 */
public record Layers(
    List<Layer> layers,
    List<Ignored> ignored,
    List<String> profiles,
    long revision,
    ConfigSize size) {

  /**
   * An item or document that does not apply. {@code withheld} marks a secret that the caller may
   * not reveal, and {@code optIn} an item that needs the namespace setting {@code appNamedLayers}.
   */
  public record Ignored(
      String item, String reason, @Nullable Boolean withheld, @Nullable Boolean optIn) {
    public static Ignored because(String item, String reason) {
      return new Ignored(item, reason, null, null);
    }

    public static Ignored secret(String item) {
      return new Ignored(
          item, "The item is secret and you lack the reveal permission.", true, null);
    }

    public static Ignored untilOptIn(String item) {
      return new Ignored(item, "The namespace setting appNamedLayers is off.", null, true);
    }
  }

  /** Returns the secret items that would be layers if the caller could reveal them. */
  public List<String> withheld() {
    return ignored.stream().filter(item -> item.withheld() != null).map(Ignored::item).toList();
  }

  /** Returns the revision in use of each item. */
  public SortedMap<String, Long> revisions() {
    SortedMap<String, Long> revisions = new TreeMap<>();
    layers.forEach(layer -> revisions.put(layer.item(), layer.revision()));
    return revisions;
  }

  /**
   * Returns a text that changes with the layers, their order, the profiles or the ignored items.
   */
  public String fingerprint() {
    List<String> ordered =
        layers.stream().map(at -> at.item() + "#" + at.section() + "=" + at.revision()).toList();
    return ordered + "\n" + profiles + "\n" + ignored;
  }

  public Layers filterIgnored(Predicate<String> isVisible) {
    return new Layers(
        layers,
        ignored.stream().filter(entry -> isVisible.test(entry.item())).toList(),
        profiles,
        revision,
        size);
  }

  /** Returns a copy whose revision is at least the given one. */
  public Layers dependingOn(long other) {
    return new Layers(layers, ignored, profiles, Math.max(revision, other), size);
  }
}
