package dev.muster.config.change;

import dev.muster.config.item.Configs;
import dev.muster.config.item.Content;
import dev.muster.config.item.ItemMetadata;
import dev.muster.store.core.Node;
import dev.muster.store.core.Stat;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/**
 * The next version of an item.
 *
 * @param content not yet encrypted, unless it is a stored ciphertext that is published again
 * @param origin the number of the release that is rolled back to, or 0
 * @param validation the validation that is still needed
 * @param inPlace see {@link dev.muster.config.WriteResult.Written}
 */
public record ItemVersion(
    Content content, ItemMetadata metadata, long origin, Validation validation, boolean inPlace) {

  /** The validation that content still needs before it is published. */
  public enum Validation {
    /** Syntax and schemas. */
    STRICT,
    /** Syntax and schemas, but an empty JSON or XML item is accepted. */
    UNLESS_BLANK,
    /** Schemas only; the syntax is already validated. */
    SCHEMAS,
    /** None; the content is already published. */
    NONE
  }

  public ItemVersion(Content content, ItemMetadata metadata, long origin, Validation validation) {
    this(content, metadata, origin, validation, true);
  }

  /** Returns this version as the node of an item. A secret's data may still be plain text. */
  public Node toNode() {
    return Node.assemble(content.data(), attributes(), Stat.ROOT, TreePMap.empty());
  }

  PSortedMap<String, String> attributes() {
    return metadata.addTo(TreePMap.singleton(Configs.CONTENT_TYPE, content.type()));
  }
}
