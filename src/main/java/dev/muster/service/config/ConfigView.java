package dev.muster.service.config;

import dev.muster.config.item.Content;

/** The decrypted content that one caller gets, and whether it comes from a rollout. */
public record ConfigView(Content content, boolean canary) {}
