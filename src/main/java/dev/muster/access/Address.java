package dev.muster.access;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.Limits;
import dev.muster.store.core.PlainText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;

/**
 * Where something is, from the general to the special: {@code /namespaces/shop/configs/web}. It
 * covers itself and all below. In a grant, a segment that ends in {@code *} stands for all that
 * begin so.
 *
 * @param segments none for everything
 */
public record Address(List<String> segments) {
  /** Everything. */
  public static final Address ALL = new Address(List.of());

  private static final char ANY = '*';

  public Address {
    segments = List.copyOf(segments);
  }

  public static Address of(String... segments) {
    return new Address(Arrays.asList(segments));
  }

  /**
   * Reads an address as users write it.
   *
   * @throws MusterException if it is none
   * @throws dev.muster.store.core.LimitExceededException if it is too long
   */
  public static Address parse(String text) {
    if (text.equals("/")) {
      return ALL;
    }
    Limits.atMost(
        "access.address",
        text.getBytes(StandardCharsets.UTF_8).length,
        AccessLimits.ADDRESS_BYTES_MAX,
        "bytes");
    List<String> segments = Arrays.asList(text.split("/", -1));
    if (segments.size() < 2 || !segments.get(0).isEmpty()) {
      throw invalid(
          text, "must start with a slash, for example /namespaces/shop, or / for all resources");
    }
    OptionalInt fault = PlainText.firstFault(text);
    if (fault.isPresent()) {
      throw invalid("", "must be plain text: " + PlainText.describe(text, fault.getAsInt()));
    }
    for (String segment : segments.subList(1, segments.size())) {
      if (segment.isEmpty()) {
        throw invalid(text, "must not contain an empty segment or end with a slash");
      }
    }
    return new Address(segments.subList(1, segments.size()));
  }

  private static MusterException invalid(String text, String rule) {
    return new MusterException(
        ErrorCode.INVALID_FIELD,
        "The resource address " + (text.isEmpty() ? "" : "'" + text + "' ") + rule + ".");
  }

  /** Whether the other one is this or below it, if this is one of a grant. */
  public boolean covers(Address other) {
    return segments.size() <= other.segments.size() && meets(other);
  }

  /** Whether the other one is this, below it or above it, if this is one of a grant. */
  boolean meets(Address other) {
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
    return granted.charAt(last) == ANY
        ? segment.regionMatches(0, granted, 0, last)
        : granted.equals(segment);
  }

  /** As users write it. */
  @Override
  public String toString() {
    return "/" + String.join("/", segments);
  }
}
