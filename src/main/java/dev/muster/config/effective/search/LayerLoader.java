package dev.muster.config.effective.search;

import static dev.muster.config.effective.layer.EffectiveException.checkLimit;

import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveException.ItemLine;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.Layer;
import dev.muster.config.effective.layer.Layers;
import dev.muster.config.effective.layer.Layers.Ignored;
import dev.muster.config.effective.layer.Viewer;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollout;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.rollout.Withdrawals;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads the items of one configuration: selects canaries, withholds secrets and checks limits. */
final class LayerLoader {
  private final State state;
  private final String namespace;
  private final Viewer viewer;
  private final ParsedItemCache.Reader reader;
  private final Set<Ignored> ignored = new LinkedHashSet<>();
  private int itemsRead;
  private ConfigSize size = ConfigSize.NONE;

  /** The version of an item that the viewer gets. */
  record LoadedItem(String item, Node node, boolean isCanary, ParsedItem parsed) {
    Layer inactiveLayer() {
      return layer(Section.EMPTY, Layer.INACTIVE, -1);
    }

    Layer layer(Section section, String reason, int prefixRank) {
      Content content = Content.of(node);
      return new Layer(
          item,
          parsed.indexOf(section),
          section.activation().documentName(),
          node.stat().modifiedRevision(),
          content.type(),
          reason,
          content.isEncrypted(),
          isCanary,
          prefixRank,
          section.properties(),
          parsed.envText());
    }
  }

  LayerLoader(State state, String namespace, Viewer viewer, ParsedItemCache.Reader reader) {
    this.state = state;
    this.namespace = namespace;
    this.viewer = viewer;
    this.reader = reader;
  }

  /**
   * Parses an item. Returns null for a secret that the viewer may not reveal.
   *
   * @param including the includes that lead to the item, outermost first
   */
  @Nullable LoadedItem load(String item, Node published, List<ItemLine> including) {
    Rollout rollout = Rollouts.find(state, namespace, item);
    Node previous =
        Withdrawals.find(state.tree().find(Rollouts.path(namespace)), item, viewer.client());
    Node node =
        rollout != null && viewer.receives(rollout)
            ? rollout.content()
            : Objects.requireNonNullElse(previous, published);
    if (Content.of(node).isEncrypted() && !viewer.mayReveal(item)) {
      ignore(Ignored.secret(item));
      return null;
    }
    checkNotCircular(item, including);
    return new LoadedItem(item, node, node != published, parse(item, node));
  }

  void ignore(Ignored item) {
    ignored.add(item);
  }

  Layers result(List<Layer> layers, List<String> profiles, long revision) {
    return new Layers(List.copyOf(layers), List.copyOf(ignored), profiles, revision, size);
  }

  private static void checkNotCircular(String item, List<ItemLine> including) {
    List<String> path =
        Stream.concat(including.stream().map(ItemLine::item), Stream.of(item)).toList();
    int first = path.indexOf(item);
    if (first < including.size()) {
      throw EffectiveException.cycle(
          "include", path.subList(first, path.size()), including.subList(first, including.size()));
    }
    checkLimit("nested includes", path.size(), EffectiveLimits.INCLUDE_DEPTH_MAX);
  }

  private ParsedItem parse(String item, Node node) {
    checkLimit("layers", ++itemsRead, EffectiveLimits.LAYERS_MAX);
    checkLimit(
        "bytes of layers", size.bytes() + node.data().length(), EffectiveLimits.LAYERS_BYTES_MAX);
    ParsedItem parsed = reader.read(item, node);
    if (parsed.error() != null) {
      // A parser's message can quote a password, and clients log this error.
      String cause =
          Content.of(node).isEncrypted()
              ? "The secret cannot be parsed."
              : parsed.error().message();
      throw new EffectiveException(
              ErrorCode.UNREADABLE_LAYER,
              "%s, line %d: %s".formatted(item, parsed.error().line(), cause))
          .with("item", item)
          .with("line", parsed.error().line());
    }
    size = size.plus(parsed.size().withItemName(item));
    checkLimit("properties", size.properties(), EffectiveLimits.PROPERTIES_MAX);
    checkLimit(
        "characters of keys, values and item names",
        size.chars(),
        EffectiveLimits.LAYERS_CHARS_MAX);
    return parsed;
  }
}
