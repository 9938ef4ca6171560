package dev.muster.client.internal.transport;

import dev.muster.client.internal.codec.Json;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A server's complete HTTP response.
 *
 * @param cluster the identity of the cluster that responded. A response without one, such as a
 *     proxy's, is taken to belong to the cluster that the request named, if any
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
  private static final String CUT_OFF = "Muster-Cut-Off";
  private static final String PROBLEM_JSON = "application/problem+json";

  /** Returns the store revision that the response was read from, or -1 if the header is missing. */
  public long revision() {
    return parseNumber(headers.firstValue(REVISION).orElse(""));
  }

  /** Returns whether the node has no contact with a leader, so that its data may be outdated. */
  public boolean isCutOff() {
    return headers.firstValue(CUT_OFF).isPresent();
  }

  /** Returns whether the response may contain a secret. */
  public boolean revealsSecret() {
    return headers.firstValue("Muster-Revealed").isPresent();
  }

  public boolean closesConnection() {
    return headers.allValues("Connection").stream().anyMatch("close"::equalsIgnoreCase);
  }

  /** Returns the numeric ETag, or -1 if there is none. */
  public long etag() {
    return parseEtag(headers.firstValue("ETag").orElse(""));
  }

  static long parseEtag(String text) {
    String tag = text.replace("-gzip", "");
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

  /** Returns how long a busy server asks the client to delay its reports of success, or 0. */
  public long reportDelayMillis() {
    long millis = parseNumber(headers.firstValue("Muster-Report-Delay-Millis").orElse(""));
    return Math.max(0, Math.min(millis, Backoff.RETRY_AFTER_MILLIS_MAX));
  }

  public ApiResponse withUncertainEarlierAttempt() {
    return new ApiResponse(server, cluster, status, headers, body, true);
  }

  /** Returns the response that one watch of a batch poll would have got on its own. */
  public ApiResponse part(int ownStatus, long revision, long etag, byte[] json) {
    Map<String, List<String>> own =
        Map.of(
            REVISION,
            revision < 0 ? List.of() : List.of(Long.toString(revision)),
            "ETag",
            etag < 0 ? List.of() : List.of("\"" + etag + "\""),
            "Content-Type",
            List.of(ownStatus < 400 ? "application/json" : PROBLEM_JSON),
            CUT_OFF,
            headers.allValues(CUT_OFF));
    return new ApiResponse(
        server, cluster, ownStatus, HttpHeaders.of(own, (name, value) -> true), json, false);
  }

  public boolean isSuccess() {
    return (status >= 200 && status < 300) || status == 304;
  }

  /** Returns the problem details of an error response, or an empty map. */
  public Map<String, @Nullable Object> problem() {
    if (!headers.firstValue("Content-Type").orElse("").startsWith(PROBLEM_JSON)) {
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

  /** Returns the duration of the lease that the response grants, or the default if it has none. */
  public long leaseMillis(long defaultMillis) {
    try {
      String seconds = headers.firstValue("Muster-Lease-Seconds").orElse("");
      return Math.max(1, (long) (Double.parseDouble(seconds) * 1_000));
    } catch (NumberFormatException e) {
      return defaultMillis;
    }
  }
}
