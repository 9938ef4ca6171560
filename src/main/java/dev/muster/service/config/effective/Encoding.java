package dev.muster.service.config.effective;

import dev.muster.config.effective.merge.EffectiveConfig;
import java.util.function.Function;

/**
 * An adapter's representation of effective configurations.
 *
 * @param format is equal for two encodings that produce the same bytes
 */
public record Encoding(String format, Function<EffectiveConfig, byte[]> encode) {}
