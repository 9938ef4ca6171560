package dev.muster.store.core;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The path of a node: {@code /}, or segments that each follow a slash. A segment cannot be empty,
 * {@code .} or {@code ..}. It cannot contain control characters, unpaired surrogates or
 * noncharacters, so every client, log and terminal can display it. A path has at most {@link
 * Limits#PATH_BYTES_MAX} UTF-8 bytes and {@link Limits#PATH_DEPTH_MAX} segments.
 *
 * <p>A path links to its parent, so siblings share their ancestors and neither {@link #child} nor
 * {@link #parent} copies anything. The text is built only when it is needed.
 */
public final class Path implements Comparable<Path> {
  public static final Path ROOT = new Path("/", null);

  /** The empty {@link #sequentialPrefix} under the root. */
  private static final Path EMPTY_ROOT_PREFIX = new Path("//", ROOT);

  private final Path parent;
  private final String name;
  private final int depth;
  private final int utf8Length;
  private final int hash;

  /** Cached without synchronization, which is safe because strings are immutable. */
  private @Nullable String text;

  private Path(String text, @Nullable Path parent) {
    this.parent = parent == null ? this : parent;
    this.name = "";
    this.depth = parent == null ? 0 : 1;
    this.utf8Length = text.length();
    this.hash = text.hashCode();
    this.text = text;
  }

  private Path(Path parent, String name) {
    int textHash = parent.isRoot() ? parent.hash : 31 * parent.hash + '/';
    int allBits = 0;
    for (int i = 0; i < name.length(); i++) {
      char character = name.charAt(i);
      textHash = 31 * textHash + character;
      allBits |= character;
    }
    this.parent = parent;
    this.name = name;
    this.depth = parent.depth + 1;
    this.utf8Length =
        parent.childOffset() + (allBits < 0x80 ? name.length() : Limits.utf8Length(name));
    this.hash = textHash;
  }

  /**
   * Parses and validates a path.
   *
   * @throws InvalidPathException if the text is malformed
   * @throws LimitExceededException if it is too long or too deep
   */
  public static Path of(String text) {
    checkLength(Limits.utf8Length(text)); // Checked first, to bound the work below.
    return trusted(text).validatedBelow(ROOT);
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
    Path path = ROOT.append(text, 1);
    path.text = text;
    return path;
  }

  /** Appends a text's segments. Only the last one may be empty, as a sequential prefix. */
  private Path append(String segments, int offset) {
    Path path = this;
    int start = offset;
    for (int end; (end = segments.indexOf('/', start)) >= 0; start = end + 1) {
      path = new Path(path, checkNotEmpty(segments.substring(start, end)));
    }
    return new Path(path, segments.substring(start));
  }

  /** Returns the path of a child, and validates its name. */
  public Path child(String name) {
    Path child = new Path(this, name).validatedBelow(this);
    checkLength(child.utf8Length);
    return child;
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
    return new Path(this, name);
  }

  /** Returns the path of a descendant, as in {@code resolve("a/b")}. */
  public Path resolve(String relative) {
    if (isRoot()) {
      return of("/" + relative);
    }
    checkLength(childOffset() + Limits.utf8Length(relative));
    return append(relative, 0).validatedBelow(this);
  }

  /** Returns the bytes that precede a child's name in its path. */
  private int childOffset() {
    return isRoot() ? 1 : utf8Length + 1;
  }

  /** Checks the segments below an ancestor, and the depth. */
  private Path validatedBelow(Path ancestor) {
    for (Path path = this; path.depth > ancestor.depth; path = path.parent) {
      checkSegment(path.name);
    }
    Limits.requireAtMost("path.depth", depth, Limits.PATH_DEPTH_MAX, "segments");
    return this;
  }

  private static void checkLength(int bytes) {
    Limits.requireAtMost("path.bytes", bytes, Limits.PATH_BYTES_MAX, "bytes");
  }

  /** Returns a single segment, or throws {@link InvalidPathException} if it is invalid. */
  public static String checkSegment(String segment) {
    checkNotEmpty(segment);
    if (segment.equals(".") || segment.equals("..")) {
      throw new InvalidPathException("'.' and '..' are not allowed in a path.");
    }
    for (int i = plainPrefixLength(segment); i < segment.length(); ) {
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

  /** Counts the leading characters that are printable ASCII and no slash, as nearly all are. */
  private static int plainPrefixLength(String segment) {
    int length = segment.length();
    for (int i = 0; i < length; i++) {
      char character = segment.charAt(i);
      if (character < ' ' || character > '~' || character == '/') {
        return i;
      }
    }
    return length;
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
    return depth == 0;
  }

  public int depth() {
    return depth;
  }

  public String segment(int index) {
    return ancestor(Objects.checkIndex(index, depth) + 1).name;
  }

  public List<String> segments() {
    String[] segments = new String[depth];
    for (Path path = this; !path.isRoot(); path = path.parent) {
      segments[path.depth - 1] = path.name;
    }
    return List.of(segments);
  }

  /** Returns the last segment, or an empty string for the root. */
  public String name() {
    return name;
  }

  /** Returns the parent's path. The root is its own parent. */
  public Path parent() {
    return parent;
  }

  /** Returns the path of the first {@code segments} segments. */
  public Path ancestor(int segments) {
    Objects.checkIndex(segments, depth + 1);
    Path path = this;
    while (path.depth > segments) {
      path = path.parent;
    }
    return path;
  }

  public boolean isAtOrUnder(Path prefix) {
    return depth >= prefix.depth && ancestor(prefix.depth).equals(prefix);
  }

  /** Returns the length of the text in UTF-8. */
  public int utf8Length() {
    return utf8Length;
  }

  /** Compares UTF-16 code units, so the order is the same on every platform. */
  @Override
  public int compareTo(Path other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Path path
            && hash == path.hash
            && depth == path.depth
            && name.equals(path.name)
            && parent.equals(path.parent));
  }

  /** Returns the hash code of the text. The {@link ChainHash} depends on it. */
  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    String result = text;
    if (result == null) {
      result = parent.isRoot() ? "/" + name : parent + "/" + name;
      text = result;
    }
    return result;
  }
}
