package dev.muster.service.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a write to an item. */
public record ItemWritten(
    String namespace,
    String name,
    long revision,
    @Nullable Long release,
    String result,
    @Nullable Boolean inPlace,
    @Nullable List<String> warnings) {}
