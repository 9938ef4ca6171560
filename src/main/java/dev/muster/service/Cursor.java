package dev.muster.service;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.store.core.PlainText;
import dev.muster.store.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The start and size of a page. Clients get an opaque token that holds the previous page's last
 * name and a digest of the listing. A token never expires, and other listings reject it.
 */
public final class Cursor {
  /** Long enough to detect a token from another listing. Forging a token grants no access. */
  private static final int DIGEST_BYTES = 6;

  private final String listing;
  private final String after;
  private final int limit;

  /**
   * Decodes a token, and fails if it belongs to another listing.
   *
   * @param listing identifies the listing and its filters
   * @param token null for the first page
   * @param prefix what every name in the listing starts with
   */
  public Cursor(String listing, @Nullable String token, String prefix, int limit) {
    this.listing = listing;
    this.after = token == null ? "" : decodeName(token, prefix, listing);
    this.limit = limit;
  }

  public int limit() {
    return limit;
  }

  /**
   * Collects one page of a sorted map.
   *
   * @param convert returns null for an entry to skip
   * @param page builds the result from the entries and the next token
   */
  public <V, T, P> P page(
      NavigableMap<String, V> all,
      BiFunction<String, V, @Nullable T> convert,
      BiFunction<List<T>, @Nullable String, P> page) {
    List<T> entries = new ArrayList<>();
    String last = "";
    for (Map.Entry<String, V> each : all.tailMap(after, false).entrySet()) {
      T entry = convert.apply(each.getKey(), each.getValue());
      if (entry != null) {
        if (entries.size() == limit) {
          return page.apply(entries, next(last));
        }
        entries.add(entry);
        last = each.getKey();
      }
    }
    return page.apply(entries, null);
  }

  /** Returns the name that the page starts after, or {@code ""} for the first page. */
  public String after() {
    return after;
  }

  public String next(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(
            ByteBuffer.allocate(DIGEST_BYTES + bytes.length)
                .put(digest(listing))
                .put(bytes)
                .array());
  }

  /**
   * Returns the token for the next page, or null on the last page.
   *
   * @param found the page's entries, plus one more if another page follows
   */
  public <T> @Nullable String next(List<T> found, int limit, Function<T, String> name) {
    return found.size() > limit ? next(name.apply(found.get(limit - 1))) : null;
  }

  /** Returns a key that identifies the listing and the position in it. */
  @Override
  public String toString() {
    return after.length() + ":" + after + listing;
  }

  public static MusterException invalid() {
    return new MusterException(
            ErrorCode.INVALID_CURSOR,
            "The cursor does not belong to this listing. Use 'next' from the previous page, and"
                + " change no parameter other than 'limit'.")
        .with("parameter", "cursor");
  }

  private static String decodeName(String cursor, String prefix, String listing) {
    if (cursor.length() > RequestLimits.CURSOR_CHARS_MAX) {
      throw invalid();
    }
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(cursor);
      if (bytes.length <= DIGEST_BYTES
          || !Arrays.equals(bytes, 0, DIGEST_BYTES, digest(listing), 0, DIGEST_BYTES)) {
        throw invalid();
      }
      String name =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(bytes, DIGEST_BYTES, bytes.length - DIGEST_BYTES))
              .toString();
      if (!name.startsWith(prefix) || PlainText.firstInvalidIndex(name).isPresent()) {
        throw invalid();
      }
      return name;
    } catch (IllegalArgumentException | CharacterCodingException malformed) {
      throw invalid();
    }
  }

  private static byte[] digest(String listing) {
    return Arrays.copyOf(Sha256.of(listing.getBytes(StandardCharsets.UTF_8)), DIGEST_BYTES);
  }
}
