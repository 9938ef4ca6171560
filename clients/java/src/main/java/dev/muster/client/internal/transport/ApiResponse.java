package dev.muster.client.internal.transport;

import dev.muster.client.internal.codec.Json;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A server's complete HTTP response.
 *
 * @param cluster the identity of the cluster that responded. A server of version 0.3.0 sends none,
 *     and is taken to belong to the cluster that the request named, if any
 * @param mayAlreadyBeApplied whether an earlier attempt of the same write may have been applied
 */
@SuppressWarnings("ArrayRecordComponent") // The array is never compared or modified.
public record ApiResponse(
    URI server,
    String cluster,
    int status,
    HttpHeaders headers,
    byte[] body,
    boolean mayAlreadyBeApplied) {
  static final String REVISION = "Muster-Revision";

  /** Returns the store revision that the response was read from, or -1 if the header is missing. */
  public long revision() {
    return parseNumber(headers.firstValue(REVISION).orElse(""));
  }

  /** Returns whether the node has no contact with a leader, so that its data may be outdated. */
  public boolean isCutOff() {
    return headers.firstValue("Muster-Cut-Off").isPresent();
  }

  /** Returns the numeric ETag, or -1 if there is none. */
  public long etag() {
    String tag = headers.firstValue("ETag").orElse("");
    if (tag.startsWith("W/")) {
      tag = tag.substring(2); // Compressing proxies make ETags weak.
    }
    return tag.length() > 2 && tag.startsWith("\"") && tag.endsWith("\"")
        ? parseNumber(tag.substring(1, tag.length() - 1))
        : -1;
  }

  /** Returns the Retry-After delay, or 0. Dates are ignored because Muster never sends them. */
  public long retryAfterMillis() {
    long seconds = parseNumber(headers.firstValue("Retry-After").orElse(""));
    return seconds <= 0 ? 0 : Math.min(seconds * 1_000, Backoff.RETRY_AFTER_MILLIS_MAX);
  }

  public ApiResponse withUncertainEarlierAttempt() {
    return new ApiResponse(server, cluster, status, headers, body, true);
  }

  public boolean isSuccess() {
    return (status >= 200 && status < 300) || status == 304;
  }

  /** Returns the problem details of an error response, or an empty map. */
  public Map<String, @Nullable Object> problem() {
    if (!headers.firstValue("Content-Type").orElse("").startsWith("application/problem+json")) {
      return Map.of();
    }
    try {
      return Json.object(body);
    } catch (Json.MalformedException e) {
      return Map.of();
    }
  }

  /** Returns Muster's error code, or an empty string. */
  public String code() {
    return problem().get("code") instanceof String code ? code : "";
  }

  private static long parseNumber(String digits) {
    if (digits.isEmpty() || digits.length() > 18) {
      return -1;
    }
    for (int i = 0; i < digits.length(); i++) {
      if (digits.charAt(i) < '0' || digits.charAt(i) > '9') {
        return -1;
      }
    }
    return Long.parseLong(digits);
  }
}
