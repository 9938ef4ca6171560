package dev.muster.service.config;

import dev.muster.config.item.Content;

/**
 * The decrypted content of an item, as one caller sees it.
 *
 * @param canary whether the content comes from a rollout
 */
public record ConfigView(Content content, boolean canary) {}
