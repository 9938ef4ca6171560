package dev.muster.client;

import dev.muster.client.internal.cache.ResourceSnapshot;

/**
 * The latest known version of a resource.
 *
 * @param stale whether the servers are unreachable or cut off, so that a newer version may exist
 */
record ResourceView(ResourceSnapshot snapshot, boolean stale) {}
