package dev.muster.cli.api;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A named cluster and the files for connecting to it. It refers to a token's file instead of
 * holding the token, so no listing can print one, and a rotated token is used at once.
 *
 * @param url comma-separated servers
 */
public record ClusterContext(
    String name,
    String url,
    @Nullable String namespace,
    @Nullable Path tokenFile,
    @Nullable Path caFile) {}
