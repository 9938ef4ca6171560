package dev.muster.quarkus.internal;

import dev.muster.client.EffectiveWatch;
import dev.muster.client.Muster;
import dev.muster.client.RestartOptions;

/**
 * The event, at startup, that the deployment lets Muster restart the process for a watch's changes.
 */
public record RestartOptIn(Muster client, EffectiveWatch watch, RestartOptions options) {}
