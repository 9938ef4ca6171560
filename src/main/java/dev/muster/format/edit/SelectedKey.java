package dev.muster.format.edit;

import org.jspecify.annotations.Nullable;

/**
 * A key for {@link KeyCopy}.
 *
 * @param document the name of its document; null for every document that has the key
 */
public record SelectedKey(String key, @Nullable String document) {}
