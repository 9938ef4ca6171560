package dev.muster.store.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PathTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/",
        "/a",
        "/a/b",
        "/...",
        "/.a",
        "/a.",
        "/a b",
        "/ ",
        "/%2e%2e",
        "/a\\b",
        "/ü/日本/\uD83D\uDE00",
        "/\uE000"
      })
  void parsesValidPath(String text) {
    Path path = Path.of(text);
    assertEquals(text, path.toString());
    assertEquals(path, Path.of(text));
    assertEquals(path.hashCode(), Path.of(text).hashCode());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "\"\"         | must start with '/'",
        "a          | must start with '/'",
        "a/b        | must start with '/'",
        "//         | empty",
        "/a/        | empty",
        "/a//b      | empty",
        "/.         | '.' and '..'",
        "/a/../b    | '.' and '..'",
        "/a/..      | '.' and '..'",
      })
  void rejectsInvalidPath(String text, String reason) {
    String message = assertThrows(InvalidPathException.class, () -> Path.of(text)).getMessage();
    assertTrue(message.contains(reason), message);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {0x00, 0x09, 0x0A, 0x1F, 0x7F, 0x85, 0x9F, 0xD800, 0xDFFF, 0xFDD0, 0xFFFE, 0x1FFFF})
  void rejectsUnprintableCharacter(int point) {
    String text = "/ab" + Character.toString(point);
    String message = assertThrows(InvalidPathException.class, () -> Path.of(text)).getMessage();
    assertTrue(message.contains("U+%04X at position 2".formatted(point)), message);
  }

  /** The log stores a sequential prefix as text. */
  @ParameterizedTest
  @ValueSource(strings = {"/", "/a"})
  void emptySequentialPrefixRoundTrips(String parent) {
    Path prefix = Path.of(parent).sequentialPrefix("");
    assertEquals(prefix, Path.trusted(prefix.toString()));
    assertEquals(Path.of(parent), Path.trusted(prefix.toString()).parent());
    assertThrows(InvalidPathException.class, () -> Path.of(prefix.toString()));
  }

  @Test
  void aMessageShowsNoControlCharacters() {
    String message = assertThrows(InvalidPathException.class, () -> Path.of("\r\n")).getMessage();
    assertTrue(message.contains("'??'"), message);
  }

  @Test
  void lengthIsBoundedInBytes() {
    Path.of("/" + "x".repeat(Limits.PATH_BYTES_MAX - 1));
    LimitExceededException tooLong =
        assertThrows(LimitExceededException.class, () -> Path.of("/" + "ü".repeat(2_048)));
    assertEquals("path.bytes", tooLong.limit());
    assertEquals(4_097, tooLong.value());
    assertEquals(4_096, tooLong.max());
    Path longest = Path.of("/" + "x".repeat(Limits.PATH_BYTES_MAX - 2));
    assertThrows(LimitExceededException.class, () -> longest.child("y"));
    assertThrows(LimitExceededException.class, () -> longest.resolve("y/z"));
  }

  @Test
  void depthIsBounded() {
    Path deepest = Path.of("/x".repeat(Limits.PATH_DEPTH_MAX));
    LimitExceededException tooDeep =
        assertThrows(LimitExceededException.class, () -> deepest.child("y"));
    assertEquals("path.depth", tooDeep.limit());
    assertEquals(33, tooDeep.value());
    assertThrows(
        LimitExceededException.class, () -> Path.of("/x".repeat(Limits.PATH_DEPTH_MAX + 1)));
  }

  /** The length is checked before the text is parsed. */
  @Test
  void rejectsHugeTextByLength() {
    String text = "/x".repeat(1 << 20) + "//";
    LimitExceededException tooLong =
        assertThrows(LimitExceededException.class, () -> Path.of(text));
    assertEquals("path.bytes", tooLong.limit());
  }

  @Test
  void childAndResolve() {
    assertEquals(Path.of("/a"), Path.ROOT.child("a"));
    assertEquals(Path.of("/a/b"), Path.of("/a").child("b"));
    assertEquals(Path.of("/a/b/c"), Path.of("/a").resolve("b/c"));
    assertEquals(Path.of("/b/c"), Path.ROOT.resolve("b/c"));
    for (String bad : List.of("", ".", "..", "a/b", "/", "\0")) {
      assertThrows(InvalidPathException.class, () -> Path.ROOT.child(bad), bad);
    }
    for (String bad : List.of("", "/a", "a/", "a//b", "..")) {
      assertThrows(InvalidPathException.class, () -> Path.of("/x").resolve(bad), bad);
    }
  }

  @Test
  void exposesSegmentsAndAncestors() {
    Path path = Path.of("/a/b/c");
    assertEquals(3, path.depth());
    assertEquals(List.of("a", "b", "c"), path.segments());
    assertEquals("b", path.segment(1));
    assertEquals("c", path.name());
    assertEquals(Path.of("/a/b"), path.parent());
    assertEquals(List.of("a", "b"), path.parent().segments());
    assertEquals(Path.of("/a"), path.ancestor(1));
    assertSame(Path.ROOT, path.ancestor(0));
    assertSame(path, path.ancestor(3));
    assertSame(Path.ROOT, Path.of("/a").parent());
    assertSame(Path.ROOT, Path.ROOT.parent());
    assertEquals("", Path.ROOT.name());
    assertTrue(Path.ROOT.isRoot());
    assertFalse(path.isRoot());
  }

  @ParameterizedTest
  @CsvSource({
    "/a/b, /a/b, true",
    "/a/b, /a, true",
    "/a/b, /, true",
    "/, /, true",
    "/ab, /a, false",
    "/a, /a/b, false",
    "/b, /a, false",
    "/, /a, false"
  })
  void isAtOrUnder(String path, String prefix, boolean expected) {
    assertEquals(expected, Path.of(path).isAtOrUnder(Path.of(prefix)));
  }

  @Test
  void builtPathMatchesItsText() {
    for (String text : List.of("/a", "/a/bc/d", "/gr\u00fc\u00df/\ud83d\ude00/x")) {
      Path built = Path.ROOT;
      for (String segment : text.substring(1).split("/", -1)) {
        built = built.child(segment);
      }
      assertEquals(text.hashCode(), built.hashCode()); // Older members hash the text.
      assertEquals(Bytes.utf8(text).length(), built.utf8Length());
      assertEquals(Path.of(text), built);
      assertEquals(text, built.toString());
    }
  }

  @Test
  void pathsWithTheSameHashDiffer() {
    assertEquals(Path.of("/Aa/x").hashCode(), Path.of("/BB/x").hashCode());
    assertNotEquals(Path.of("/Aa/x"), Path.of("/BB/x"));
  }
}
