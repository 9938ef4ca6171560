package dev.muster.compat.consul.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.store.core.InvalidPathException;
import dev.muster.store.core.Path;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Maps keys to item names, one to one. A key is its own item name unless a segment is invalid in a
 * path. Such a segment becomes {@code ~} followed by its URL encoding, so {@code a//b} is the item
 * {@code a/~/b}. A segment that looks like such an encoding is encoded too.
 */
public final class KeyNames {
  static final String ESCAPE = "~";

  private KeyNames() {}

  public static String item(String key) {
    String[] segments = key.split("/", -1);
    boolean escaped = false;
    for (int i = 0; i < segments.length; i++) {
      if (needsEscape(segments[i])) {
        segments[i] = escape(segments[i]);
        escaped = true;
      }
    }
    return escaped ? String.join("/", segments) : key;
  }

  public static String key(String item) {
    return Arrays.stream(item.split("/"))
        .map(KeyNames::keySegment)
        .collect(Collectors.joining("/"));
  }

  static String keySegment(String segment) {
    if (!segment.startsWith(ESCAPE)) {
      return segment;
    }
    try {
      String decoded = URLDecoder.decode(segment.substring(ESCAPE.length()), UTF_8);
      boolean escaped =
          !decoded.contains("/") && escape(decoded).equals(segment) && needsEscape(decoded);
      return escaped ? decoded : segment;
    } catch (IllegalArgumentException notAnEncoding) {
      return segment;
    }
  }

  private static String escape(String segment) {
    return ESCAPE + URLEncoder.encode(segment, UTF_8);
  }

  private static boolean needsEscape(String segment) {
    try {
      return !keySegment(Path.checkSegment(segment)).equals(segment);
    } catch (InvalidPathException invalid) {
      return true;
    }
  }
}
