package dev.muster.outbound;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A complete response from an {@link HttpApi}. The body can be read only if the request succeeded,
 * so a caller cannot mistake an error for data.
 */
public interface ApiResponse {
  int status();

  /** Returns a header's value, or an empty string if the header is missing. */
  String header(String name);

  /** Returns the body itself, which the caller must not change. */
  byte[] bytes();

  /**
   * Returns the value at a JSON Pointer, which is empty for the whole body. Fails unless the body
   * is JSON and the value exists. A missing value usually means that the URL leads to another
   * product.
   */
  JsonNode json(String pointer);

  default boolean isMissing() {
    return status() == 404;
  }

  default boolean isDenied() {
    return status() == 401 || status() == 403;
  }
}
