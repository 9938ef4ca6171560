package dev.muster.format.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.format.Format;
import dev.muster.format.FormatLimits;
import dev.muster.format.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SyntaxTest {
  private static final Path CORPUS = Path.of("src/test/resources/format");

  /** A file named {@code name.L2C5.yaml} has an error at line 2, column 5. */
  private static final Pattern POSITION = Pattern.compile("\\.L(\\d+)C(\\d+)\\.");

  static List<Path> invalidFiles() throws IOException {
    return files("bad");
  }

  static List<Path> validFiles() throws IOException {
    return files("good");
  }

  private static List<Path> files(String folder) throws IOException {
    try (Stream<Path> files = Files.list(CORPUS.resolve(folder))) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("invalidFiles")
  void reportsErrorPositionOfInvalidFiles(Path file) throws IOException {
    Matcher position = POSITION.matcher(file.getFileName().toString());
    assertTrue(position.find());

    List<Problem> problems = Syntax.check(format(file), Files.readAllBytes(file));

    assertFalse(problems.isEmpty(), "accepted");
    Problem first = problems.get(0);
    assertEquals(
        position.group(1) + ":" + position.group(2),
        first.line() + ":" + first.column(),
        first.message());
    assertTrue(first.message().matches("(?s)\\P{Ll}.*\\."), "not a sentence: " + first.message());
  }

  @ParameterizedTest
  @MethodSource("validFiles")
  void acceptsValidFiles(Path file) throws IOException {
    assertEquals(List.of(), Syntax.check(format(file), Files.readAllBytes(file)));
  }

  /** Each format needs its own syntax errors in the corpus, not only encoding errors. */
  @ParameterizedTest
  @EnumSource
  void corpusCoversEveryTextFormat(Format format) throws IOException {
    if (format.isText()) {
      assertTrue(invalidFiles().stream().filter(file -> format(file) == format).count() >= 3);
    }
  }

  /** A tilde stands for the space. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "server:\n  port:~8080",
        "server:\n~~port: 8080",
        "hosts:\n  -~a",
        "a: 1\nport: ~8080",
        "a: 1\nport: 8080~",
        "a: 1\nport: 8080~# the default",
        "a: 1\nhosts: [a,~b]"
      })
  void findsASpaceThatYamlReadsAsText(String yaml) {
    for (char space : new char[] {0xa0, 0x202f, 0x3000, 0x200b}) {
      Problem found = Syntax.findFalseSpace(yaml.replace('~', space));
      assertEquals(2, found.line());
      assertTrue(found.message().startsWith("U+%04X".formatted((int) space)), found.message());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a: 'x:~y'", "a: \"~\"", "a: |\n  ~x:~y", "a: 1 #~x:~y", "a: 10~km", "a: Oui~!"})
  void allowsAnySpaceInText(String yaml) {
    assertNull(Syntax.findFalseSpace(yaml.replace('~', (char) 0xa0)));
  }

  @Test
  void namesTheSpaceThatMayHaveCausedASyntaxError() {
    byte[] yaml = "server:\n  port:~80\n  host: a".replace('~', (char) 0xa0).getBytes(UTF_8);
    String message = Syntax.check(Format.YAML, yaml).getFirst().message();
    assertTrue(message.contains("Line 2, column 8: U+00A0"), message);
  }

  @Test
  void reportsAllErrorsInProperties() {
    List<Problem> problems =
        Syntax.check(Format.PROPERTIES, "a=1\na=\\u2\nb=\\u1\n".getBytes(UTF_8));
    assertEquals(List.of(2, 3), problems.stream().map(Problem::line).toList());
  }

  @ParameterizedTest
  @EnumSource
  void rejectsOversizedContent(Format format) {
    byte[] content = " ".repeat(FormatLimits.CONTENT_BYTES_MAX + 1).getBytes(UTF_8);
    assertEquals(1, Syntax.check(format, content).size());
  }

  @Test
  void acceptsAnyBinaryContent() {
    assertEquals(List.of(), Syntax.check(Format.BINARY, new byte[] {-1, 0, -2}));
  }

  /** Very deep nesting must not overflow any parser's stack. */
  @ParameterizedTest
  @EnumSource
  void rejectsDeepNesting(Format format) {
    int half = FormatLimits.CONTENT_BYTES_MAX / 8;
    String deep =
        switch (format) {
          case YAML, JSON -> "[".repeat(half) + "]".repeat(half);
          case TOML -> "a = " + "[".repeat(half) + "]".repeat(half);
          case HOCON -> "a = " + "[".repeat(half) + "]".repeat(half);
          case XML -> "<a>".repeat(half) + "</a>".repeat(half);
          case PROPERTIES, TEXT, BINARY -> "";
        };
    if (deep.isEmpty()) {
      return;
    }
    List<Problem> problems =
        assertTimeoutPreemptively(
            Duration.ofSeconds(30), () -> Syntax.check(format, deep.getBytes(UTF_8)));
    assertTrue(
        problems.get(0).message().contains("64") || format == Format.TOML,
        problems.get(0)::message);
  }

  /** Dotted keys also count as nesting. */
  @ParameterizedTest
  @EnumSource(names = {"TOML", "HOCON"})
  void rejectsDeepDottedKeys(Format format) {
    String deep = "a" + ".a".repeat(10_000) + " = 1\n";
    assertFalse(Syntax.check(format, deep.getBytes(UTF_8)).isEmpty());
  }

  /** Computing columns on a long line with surrogate pairs must not take quadratic time. */
  @Test
  void parsesLongLineQuickly() {
    String line = "[" + "\"\uD83D\uDE00\",".repeat(100_000) + "1]";
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> {
          assertEquals(List.of(), Syntax.check(Format.JSON, line.getBytes(UTF_8)));
          assertEquals(List.of(), Syntax.check(Format.YAML, line.getBytes(UTF_8)));
        });
  }

  private static Format format(Path file) {
    return Format.ofName(file.getFileName().toString()).orElseThrow();
  }
}
