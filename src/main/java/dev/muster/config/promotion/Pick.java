package dev.muster.config.promotion;

import java.util.List;

/**
 * An item to promote.
 *
 * @param keys the dotted keys to promote; empty for the whole content
 */
public record Pick(String item, List<String> keys) {}
