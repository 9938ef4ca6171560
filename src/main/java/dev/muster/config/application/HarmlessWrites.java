package dev.muster.config.application;

import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.layer.LayerName;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.effective.parse.SpringItems;
import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.rollout.Rollouts;
import dev.muster.config.secret.TextCipher;
import dev.muster.format.Format;
import dev.muster.store.core.Node;
import dev.muster.store.core.State;
import dev.muster.store.namespace.NamespaceNodes;

/**
 * Recognizes the writes that obviously break nothing, so that most need no {@link ChangeAnalysis}.
 */
public final class HarmlessWrites {
  private HarmlessWrites() {}

  /**
   * Returns whether a written item is no layer, or a small layer of literal values. Fast enough for
   * an event loop.
   */
  public static boolean isHarmless(State state, String namespace, String item) {
    Node node = Configs.find(state, namespace, item);
    if (node == null) {
      return item.contains(".") && Format.ofName(item).filter(Format::isStructured).isEmpty();
    }
    Content content = Content.of(node);
    if (!content.format(item).isStructured() && LayerName.parse(item) == null) {
      return true;
    }
    if (Rollouts.find(state, namespace, item) != null) {
      return false;
    }
    try {
      ParsedItem parsed = ParsedItemCache.SHARED.inlineReader().read(item, node);
      return parsed.error() == null
          && parsed.size().references() == 0
          && !parsed.size().isLarge()
          && parsed.sections().stream().allMatch(HarmlessWrites::isHarmless)
          && !SpringItems.misdecodes(item, content);
    } catch (ParsedItemCache.NeedsWorkerException e) {
      return false;
    }
  }

  /** Returns whether a process may need another grant because of an otherwise harmless write. */
  public static boolean mayNeedGrant(State state, String namespace, String item, boolean isNew) {
    Node node = Configs.find(state, namespace, item);
    if (node == null || state.tree().find(NamespaceNodes.processes(namespace)) == null) {
      return false;
    }
    Content content = Content.of(node);
    // The labels of a variant, whose name has a plus sign, decide who reads it.
    return content.isEncrypted()
        || (content.format(item).isStructured()
            && (isNew || item.contains("+") || content.data().utf8().contains(TextCipher.MARKER)));
  }

  /** Returns whether a section has only ordinary keys, which select no other layers. */
  public static boolean isHarmless(Section section) {
    return section.includes().isEmpty()
        && section.properties().keySet().stream()
            .noneMatch(
                key -> key.length() > EffectiveLimits.KEY_CHARS_MAX || Outline.selectsLayers(key));
  }
}
