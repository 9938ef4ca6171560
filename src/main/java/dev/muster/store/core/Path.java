package dev.muster.store.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The path of a node: {@code /}, or segments that each follow a slash. A segment cannot be empty,
 * {@code .} or {@code ..}. It cannot contain control characters, unpaired surrogates or
 * noncharacters, so every client, log and terminal can display it. A path has at most {@link
 * Limits#PATH_BYTES_MAX} UTF-8 bytes and {@link Limits#PATH_DEPTH_MAX} segments.
 */
public final class Path implements Comparable<Path> {
  public static final Path ROOT = new Path("/", List.of());

  /** The empty {@link #sequentialPrefix} under the root. */
  private static final Path EMPTY_ROOT_PREFIX = new Path("//", List.of(""));

  private final String text;
  private final List<String> segments;

  private Path(String text, List<String> segments) {
    this.text = text;
    this.segments = segments;
  }

  /**
   * Parses and validates a path.
   *
   * @throws InvalidPathException if the text is malformed
   * @throws LimitExceededException if it is too long or too deep
   */
  public static Path of(String text) {
    checkLength(text); // Checked first, to bound the work below.
    Path path = trusted(text);
    path.segments.forEach(Path::checkSegment);
    return checkDepth(path);
  }

  /**
   * Parses a path from the log or a snapshot, which was validated before it was proposed. The
   * current limits and character rules are not applied, so tightening them never makes an old entry
   * unreadable.
   *
   * @throws InvalidPathException if the text does not consist of segments that each follow a slash
   */
  public static Path trusted(String text) {
    if (text.equals("/")) {
      return ROOT;
    }
    if (text.equals(EMPTY_ROOT_PREFIX.text)) {
      return EMPTY_ROOT_PREFIX;
    }
    if (!text.startsWith("/")) {
      throw new InvalidPathException("A path must start with '/': " + printable(text));
    }
    List<String> segments = new ArrayList<>();
    int start = 1;
    while (start <= text.length()) {
      int end = text.indexOf('/', start);
      if (end < 0) {
        end = text.length();
      }
      String segment = text.substring(start, end);
      segments.add(
          end == text.length()
              ? segment
              : checkNotEmpty(
                  segment)); // Only the last segment may be empty, as a sequential prefix.
      start = end + 1;
    }
    return new Path(text, List.copyOf(segments));
  }

  /** Returns the path of a child, and validates its name. */
  public Path child(String name) {
    Path child = trustedChild(checkSegment(name));
    checkLength(child.text);
    return checkDepth(child);
  }

  /**
   * Returns the path from which a sequential child is created. The name is not validated and may be
   * empty, because a number will be appended to it.
   */
  public Path sequentialPrefix(String name) {
    return isRoot() && name.isEmpty() ? EMPTY_ROOT_PREFIX : trustedChild(name);
  }

  /** Returns the path of a child whose name comes from the tree, without validating it. */
  public Path trustedChild(String name) {
    String[] longer = segments.toArray(new String[depth() + 1]);
    longer[depth()] = name;
    return new Path(isRoot() ? "/" + name : text + "/" + name, List.of(longer));
  }

  /** Returns the path of a descendant, as in {@code resolve("a/b")}. */
  public Path resolve(String relative) {
    return of(isRoot() ? "/" + relative : text + "/" + relative);
  }

  private static Path checkDepth(Path path) {
    Limits.requireAtMost("path.depth", path.depth(), Limits.PATH_DEPTH_MAX, "segments");
    return path;
  }

  private static void checkLength(String text) {
    Limits.requireAtMost("path.bytes", Limits.utf8Length(text), Limits.PATH_BYTES_MAX, "bytes");
  }

  /** Returns a single segment, or throws {@link InvalidPathException} if it is invalid. */
  public static String checkSegment(String segment) {
    checkNotEmpty(segment);
    if (segment.equals(".") || segment.equals("..")) {
      throw new InvalidPathException("'.' and '..' are not allowed in a path.");
    }
    for (int i = 0; i < segment.length(); ) {
      int point = segment.codePointAt(i);
      boolean noncharacter = (point & 0xFFFE) == 0xFFFE || (point >= 0xFDD0 && point <= 0xFDEF);
      boolean surrogate = point >= 0xD800 && point <= 0xDFFF;
      if (point == '/' || Character.isISOControl(point) || surrogate || noncharacter) {
        throw new InvalidPathException(
            String.format(
                Locale.ROOT,
                "Character U+%04X at position %d of a segment is not allowed in a path.",
                point,
                i));
      }
      i += Character.charCount(point);
    }
    return segment;
  }

  private static String checkNotEmpty(String segment) {
    if (segment.isEmpty()) {
      throw new InvalidPathException(
          "A path must not contain an empty segment (two consecutive slashes or a trailing"
              + " slash).");
    }
    return segment;
  }

  private static String printable(String text) {
    String shown = text.length() > 60 ? text.substring(0, 60) + "..." : text;
    return "'" + shown.replaceAll("\\p{Cntrl}", "?") + "'";
  }

  public boolean isRoot() {
    return segments.isEmpty();
  }

  public int depth() {
    return segments.size();
  }

  public String segment(int depth) {
    return segments.get(depth);
  }

  public List<String> segments() {
    return segments;
  }

  /** Returns the last segment, or an empty string for the root. */
  public String name() {
    return isRoot() ? "" : segments.get(segments.size() - 1);
  }

  /** Returns the parent's path. The root is its own parent. */
  public Path parent() {
    return depth() <= 1 ? ROOT : ancestor(depth() - 1);
  }

  /** Returns the path of the first {@code depth} segments. */
  public Path ancestor(int depth) {
    if (depth == depth()) {
      return this;
    }
    if (depth == 0) {
      return ROOT;
    }
    int length = 0;
    for (int i = 0; i < depth; i++) {
      length += 1 + segments.get(i).length();
    }
    return new Path(text.substring(0, length), segments.subList(0, depth));
  }

  public boolean isAtOrUnder(Path prefix) {
    return prefix.isRoot()
        || (text.startsWith(prefix.text)
            && (text.length() == prefix.text.length() || text.charAt(prefix.text.length()) == '/'));
  }

  /** Compares UTF-16 code units, so the order is the same on every platform. */
  @Override
  public int compareTo(Path other) {
    return text.compareTo(other.text);
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof Path path && text.equals(path.text));
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
