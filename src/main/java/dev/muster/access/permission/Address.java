package dev.muster.access.permission;

import dev.muster.access.AccessLimits;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/**
 * The address of a resource, such as {@code /namespaces/shop/configs/web}. An address covers itself
 * and everything below it. In a grant, a segment that ends in {@code *} matches by prefix. The root
 * has no segments.
 */
public record Address(List<String> segments) {
  public static final Address ALL = new Address(List.of());

  private static final char WILDCARD = '*';

  public Address {
    segments = List.copyOf(segments);
  }

  public static Address of(String... segments) {
    return new Address(Arrays.asList(segments));
  }

  /** Parses an address, or fails if it is malformed or too long. */
  public static Address parse(String text) {
    if (text.equals("/")) {
      return ALL;
    }
    int bytes = text.getBytes(StandardCharsets.UTF_8).length;
    Limits.requireAtMost("access.address", bytes, AccessLimits.ADDRESS_BYTES_MAX, "bytes");
    List<String> segments = Arrays.asList(text.split("/", -1));
    if (segments.size() < 2 || !segments.get(0).isEmpty()) {
      throw invalid(
          text, "must start with a slash, for example /namespaces/shop, or / for all resources");
    }
    OptionalInt fault = PlainText.firstInvalidIndex(text);
    if (fault.isPresent()) {
      throw invalid("", "must be plain text: " + PlainText.describe(text, fault.getAsInt()));
    }
    List<String> named = segments.subList(1, segments.size());
    if (named.contains("")) {
      throw invalid(text, "must not contain an empty segment or end with a slash");
    }
    return new Address(named);
  }

  private static MusterException invalid(String text, String rule) {
    return new MusterException(
        ErrorCode.INVALID_FIELD,
        "The resource address " + (text.isEmpty() ? "" : "'" + text + "' ") + rule + ".");
  }

  /** Returns whether the other address is at or below this grant's address. */
  public boolean covers(Address other) {
    return segments.size() <= other.segments.size() && overlaps(other);
  }

  /** Returns whether the other address is at, below or above this grant's address. */
  public boolean overlaps(Address other) {
    int length = Math.min(segments.size(), other.segments.size());
    for (int i = 0; i < length; i++) {
      if (!covers(segments.get(i), other.segments.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean covers(String granted, String segment) {
    int last = granted.length() - 1;
    return granted.charAt(last) == WILDCARD
        ? segment.regionMatches(0, granted, 0, last)
        : granted.equals(segment);
  }

  @Override
  public String toString() {
    return "/" + String.join("/", segments);
  }
}
