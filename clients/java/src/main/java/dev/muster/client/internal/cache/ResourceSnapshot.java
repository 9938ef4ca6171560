package dev.muster.client.internal.cache;

import dev.muster.client.internal.transport.ApiResponse;
import java.util.Arrays;

/**
 * A resource at one revision. Its content must not be modified.
 *
 * @param cluster the identity of the cluster that the revisions belong to, or an empty string if it
 *     is unknown
 * @param asOf the store revision that it was read at
 * @param modified the revision that last modified it, or 0 if it does not exist
 * @param contentType empty if it does not exist
 * @param isSecret whether the content may hold a secret, so that the cache encrypts it
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
public record ResourceSnapshot(
    String cluster,
    long asOf,
    long modified,
    String contentType,
    byte[] content,
    boolean isSecret) {
  /** The content type when a response has none. */
  public static final String TYPE_UNKNOWN = "application/octet-stream";

  /** Creates a snapshot that holds no secret. */
  public ResourceSnapshot(
      String cluster, long asOf, long modified, String contentType, byte[] content) {
    this(cluster, asOf, modified, contentType, content, false);
  }

  public static ResourceSnapshot absent(String cluster, long asOf) {
    return new ResourceSnapshot(cluster, asOf, 0, "", new byte[0]);
  }

  public static ResourceSnapshot of(ApiResponse response) {
    return new ResourceSnapshot(
        response.cluster(),
        response.revision(),
        response.etag(),
        response.headers().firstValue("Content-Type").orElse(TYPE_UNKNOWN),
        response.body(),
        response.revealsSecret());
  }

  public boolean exists() {
    return modified > 0;
  }

  /** Returns whether this was read later. The revisions of two clusters cannot be compared. */
  public boolean isNewerThan(ResourceSnapshot other) {
    return cluster.equals(other.cluster) && asOf > other.asOf;
  }

  /** Returns whether both are the same version. Across clusters, the revision does not prove it. */
  public boolean isSameVersion(ResourceSnapshot other) {
    return modified == other.modified
        && (cluster.equals(other.cluster) || Arrays.equals(content, other.content));
  }

  /** Returns whether this is known to come from a cluster other than the given one. */
  public boolean isForeignTo(String otherCluster) {
    return !cluster.isEmpty() && !otherCluster.isEmpty() && !cluster.equals(otherCluster);
  }

  ResourceSnapshot withoutContent() {
    return new ResourceSnapshot(cluster, asOf, modified, "", new byte[0], isSecret);
  }

  public ResourceSnapshot asSecret() {
    return withSecrecy(true);
  }

  public ResourceSnapshot withSecrecy(boolean secret) {
    return new ResourceSnapshot(cluster, asOf, modified, contentType, content, secret);
  }

  public ResourceSnapshot withModified(long tag) {
    return tag == modified
        ? this
        : new ResourceSnapshot(cluster, asOf, tag, contentType, content, isSecret);
  }

  /** Returns this content as confirmed at a later store revision. */
  public ResourceSnapshot asOf(long revision) {
    return revision <= asOf
        ? this
        : new ResourceSnapshot(cluster, revision, modified, contentType, content, isSecret);
  }
}
