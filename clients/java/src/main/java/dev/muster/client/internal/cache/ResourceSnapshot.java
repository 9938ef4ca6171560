package dev.muster.client.internal.cache;

import dev.muster.client.internal.transport.ApiResponse;

/**
 * A resource at one revision. Its content must not be modified.
 *
 * @param asOf the store revision that it was read at
 * @param modified the revision that last modified it, or 0 if it does not exist
 * @param contentType empty if it does not exist
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
public record ResourceSnapshot(long asOf, long modified, String contentType, byte[] content) {
  /** The content type when a response has none. */
  public static final String TYPE_UNKNOWN = "application/octet-stream";

  public static ResourceSnapshot absent(long asOf) {
    return new ResourceSnapshot(asOf, 0, "", new byte[0]);
  }

  public static ResourceSnapshot of(ApiResponse response) {
    return new ResourceSnapshot(
        response.revision(),
        response.etag(),
        response.headers().firstValue("Content-Type").orElse(TYPE_UNKNOWN),
        response.body());
  }

  public boolean exists() {
    return modified > 0;
  }

  ResourceSnapshot withoutContent() {
    return new ResourceSnapshot(asOf, modified, "", new byte[0]);
  }

  public ResourceSnapshot withModified(long tag) {
    return tag == modified ? this : new ResourceSnapshot(asOf, tag, contentType, content);
  }

  /** Returns this content as confirmed at a later store revision. */
  public ResourceSnapshot asOf(long revision) {
    return revision <= asOf ? this : new ResourceSnapshot(revision, modified, contentType, content);
  }
}
