package dev.muster.config.application;

import dev.muster.config.effective.layer.ClientSpec;
import dev.muster.config.effective.layer.ConfigSize;
import dev.muster.config.effective.layer.EffectiveException;
import dev.muster.config.effective.layer.EffectiveLimits;
import dev.muster.config.effective.merge.PartialConfig;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.item.Content;
import dev.muster.error.ErrorCode;
import dev.muster.store.core.Node;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads layers for one analysis or one update of the index, and limits its work. The unit is the
 * work of merging one property, a few microseconds.
 */
public final class WorkBudget {
  private static final int SEARCH_UNITS = 20;
  private static final int READ_UNITS = 4;
  private static final int PARSED_PROPERTY_UNITS = 4;
  private static final int PARSED_BYTES_PER_UNIT = 8;
  private static final int RESOLVED_CHARS_PER_UNIT = 32;

  private long unitsLeft = EffectiveLimits.ANALYSIS_UNITS_MAX;
  private boolean hasRefused;
  private final Map<OutlineKey, Outline> outlines = new HashMap<>();

  private record OutlineKey(String item, boolean isSpring) {}

  /** Counts a layer search. Returns false, and the search must not run, if no budget is left. */
  public boolean trySearch() {
    hasRefused |= unitsLeft <= 0;
    unitsLeft -= SEARCH_UNITS;
    return !hasRefused;
  }

  public boolean hasRefused() {
    return hasRefused;
  }

  /** Parses an item by a client's rules. A secret counts as empty, so no result depends on it. */
  public ParsedItem read(ClientSpec client, String item, Node node) {
    return read(ParsedItemCache.SHARED.forClient(client), item, node);
  }

  private ParsedItem read(ParsedItemCache parser, String item, Node node) {
    unitsLeft -= READ_UNITS;
    if (Content.of(node).isEncrypted()) {
      return ParsedItem.EMPTY;
    }
    ParsedItem cached = parser.getIfCached(item, node);
    return cached == null ? parsed(parser.get(item, node)) : cached;
  }

  /** Returns an item's outline. All calls must be about the same state. */
  Outline outline(boolean isSpring, String item, Node node) {
    return outlines.computeIfAbsent(
        new OutlineKey(item, isSpring),
        key ->
            Outline.of(
                item,
                node,
                isSpring,
                read(ParsedItemCache.SHARED.forSpring(isSpring), item, node)));
  }

  /** Counts an item that had to be parsed. */
  public ParsedItem parsed(ParsedItem item) {
    unitsLeft -=
        item.size().properties() * PARSED_PROPERTY_UNITS
            + item.size().bytes() / PARSED_BYTES_PER_UNIT;
    return item;
  }

  /** Resolves a configuration's references, and returns why that fails, or null. */
  public @Nullable EffectiveException check(PartialConfig config) {
    try {
      config.check();
      return null;
    } catch (EffectiveException failure) {
      if (failure.code() == ErrorCode.EFFECTIVE_TOO_LARGE) {
        // Resolving may have run up to its limit before it failed.
        merged(new ConfigSize(0, 0, EffectiveLimits.RESOLVED_CHARS_MAX, 0));
      }
      return failure;
    } finally {
      merged(config.processed());
    }
  }

  /** Counts the properties and characters that have been merged. */
  public void merged(ConfigSize size) {
    unitsLeft -= size.properties() + size.chars() / RESOLVED_CHARS_PER_UNIT;
  }
}
