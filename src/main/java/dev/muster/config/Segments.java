package dev.muster.config;

/**
 * Hierarchical names as single segments of a path, so that nothing about one name is in the way of
 * another: slashes and percent signs are percent-encoded.
 */
public final class Segments {
  private Segments() {}

  public static String of(String name) {
    return name.replace("%", "%25").replace("/", "%2F");
  }

  /** The name that a segment stands for. */
  public static String name(String segment) {
    return segment.replace("%2F", "/").replace("%25", "%");
  }
}
