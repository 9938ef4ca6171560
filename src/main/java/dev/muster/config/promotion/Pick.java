package dev.muster.config.promotion;

import dev.muster.format.edit.SelectedKey;
import java.util.List;

/**
 * An item to promote.
 *
 * @param keys the keys to promote; empty for the whole content
 */
public record Pick(String item, List<SelectedKey> keys) {}
