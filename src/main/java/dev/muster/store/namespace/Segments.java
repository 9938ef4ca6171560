package dev.muster.store.namespace;

/** Encodes a hierarchical name as one path segment, by escaping slashes and percent signs. */
public final class Segments {
  private Segments() {}

  public static String encode(String name) {
    return name.replace("%", "%25").replace("/", "%2F");
  }

  public static String decode(String segment) {
    return segment.replace("%2F", "/").replace("%25", "%");
  }
}
