package dev.muster.format.edit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.diff.SemanticDiff;
import dev.muster.format.parse.Documents;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In the tables, {@code ;} is a line break, and {@code a@qa} is a key in the document {@code qa}.
 */
class KeyCopyTest {
  private static Documents parse(Format format, String text) {
    return Documents.parse(format, text.replace(';', '\n').getBytes(UTF_8));
  }

  private static String copy(Format format, String source, String target, String keys) {
    List<SelectedKey> selected =
        Stream.of(keys.split(" ", -1))
            .map(key -> key.split("@", 2))
            .map(parts -> new SelectedKey(parts[0], parts.length > 1 ? parts[1] : null))
            .toList();
    return new KeyCopy()
        .copy(parse(format, source), parse(format, target), selected)
        .replace('\n', ';');
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a: 2;b: 2;              | `# c;a:   1 # why;;b: 1;` | a      | `# c;a:   2 # why;;b: 1;`
          a: '8';                 | a: 7;                   | a        | a: '8';
          a: 8;                   | a: "7";                 | a        | a: 8;
          a: off;b: 10_000;c: 007 | a: "x";                 | a b c    | a: off;b: 10_000;c: 007;
          a: ${x:1};              | a: 1;                   | a        | a: ${x:1};
          a: ${x:1};b: off;       | {a: 1, b: 1};           | a b      | {a: "${x:1}", b: off};
          d:;  p:;    m: 2;  u: s | x: 1;                   | d.p.m    | x: 1;d:;  p:;    m: 2;
          d:;  m: 2;  u: s;x: 2   | d: # db;    o: 1;x: 1;  | d        | d: # db;    m: 2;    u: s;x: 1;
          x: 1                    | d:;  p:;    m: 2;x: 2;  | d.p.m    | x: 2;
          l:;  a.b: X;  a.b.c: Y  | l:;  z: 1;              | l.a.b    | l:;  z: 1;  a.b: X;
          s.port: 2               | s:;  port: 1;  h: x;    | s.port   | s:;  port: 2;  h: x;
          s: {port: 2}            | s.port: 1 # why;        | s.port   | s.port: 2 # why;
          a: /b?c=d;              | {a: 1};                 | a        | {a: "/b?c=d"};
          a: &x off;b: *x         | b: 1;                   | b        | b: off;
          h: [a, b, c]            | h:;- x # 1;- z;k: 1;    | h[1] h[2] | h:;- x # 1;- b;- c;k: 1;
          h: [a]                  | h:;- x # 1;- z;k: 1;    | h[1]     | h:;- x # 1;k: 1;
          h: [a]                  | h: [x, z];              | h        | h: [a];
          h: []                   | h:;  - x;               | h        | h:;  [];
          h: [{a: 1}, {a: 2, b: 3}] | h:;  - a: 0;          | h[1]     | h:;  - a: 0;  - a: 2;    b: 3;
          a: {b: 1}               | a:;k: 1;                | a.b      | a: {"b": 1};k: 1;
          a: 1                    | `# empty;`              | a        | `# empty;a: 1;`
          ``                      | a: 1;                   | a        | {};
          a: 1;b: 2               | a: 1 # same;            | a        | a: 1 # same;
          """)
  void copiesYaml(String source, String target, String keys, String expected) {
    assertEquals(expected, copy(Format.YAML, source, target, keys));
  }

  @Test
  void copiesJsonAndProperties() {
    assertEquals(
        "{;  \"a\": \"2\",;  \"k\": 1,;  \"c\": [;    1;  ];}",
        copy(
            Format.JSON,
            "{\"a\":\"2\",\"c\":[1],\"k\":2}",
            "{;  \"a\": 1,;  \"b\": 1,;  \"k\": 1;}",
            "a b c"));
    assertEquals(
        "# c;a = 2;a.b=1;d.x=1;d.y=2;",
        copy(Format.PROPERTIES, "a=2;a.b=2;d.x=1;d.y=2;dd=1", "# c;a = 1;a.b=1;d.old=1;", "a d"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          YAML       | x: 1;;# Why;# so;a: 1 # ms;     | x: 2;       | a   | x: 2;# Why;# so;a: 1 # ms;
          YAML       | d: # db;  # Why;  m: 1;  n: 1;  | x: 2;       | d.m | x: 2;d: # db;  # Why;  m: 1;
          YAML       | d: # db;  # Why;  m: 1;         | d:;    k: 1; | d.m | d:;    k: 1;    # Why;    m: 1;
          YAML       | x: 1;# Far;;a: 'b # c';         | x: 2;       | a   | x: 2;a: 'b # c';
          YAML       | x: >;  # text;a: 1;             | x: 2;       | a   | x: 2;a: 1;
          YAML       | x: 1;# Why;a: 1 # ms;           | a: 2;       | a   | a: 1;
          YAML       | `# Head;a: 1;`                  | `# Head;x: 2;` | a | `# Head;x: 2;a: 1;`
          PROPERTIES | x=1;# Köln;! so;a=K\\u00f6ln;   | x=2;        | a   | x=2;# K\\u00F6ln;! so;a=K\\u00F6ln;
          PROPERTIES | x=1\\;#2;a=1;                   | x=2;        | a   | x=2;a=1;
          PROPERTIES | x=1;#---;a=1;                   | x=2;        | a   | x=2;a=1;
          """)
  void aNewKeyBringsItsComments(
      Format format, String source, String target, String key, String expected) {
    assertEquals(expected, copy(format, source, target, key));
  }

  @Test
  void copiesAKeyOnlyInItsNamedDocument() {
    String qa = "---;spring.profiles: qa, dev;";
    String prod = "---;spring.profiles: prod;a: 50;";
    assertEquals(
        "a: 0;b: 1;" + prod + qa + "a: 2;b: 0;",
        copy(
            Format.YAML,
            "a: 1;b: 1;---;spring.profiles: [dev, qa];a: 2;b: 2;",
            "a: 0;b: 0;" + prod + qa + "a: 0;b: 0;",
            "a@dev,qa b@*"));
  }

  @Test
  void matchesDocumentsByProfile() {
    String dev = "---;spring.config.activate.on-profile: dev;";
    String prod = "---;spring.config.activate.on-profile: prod;";
    assertEquals(
        "a: 1;" + prod + "a: 3;b: 0;" + dev + "a: 2;",
        copy(
            Format.YAML,
            "a: 1;" + dev + "a: 2;" + prod + "a: 3;b: 3;",
            "a: 0;" + prod + "a: 0;b: 0;" + dev + "a: 0;",
            "a"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ab: 1            | ab: 2              | a    | Neither version has the key 'a'
          h: [a, b, c]     | h: [x]             | h[2] | Select the whole list 'h'
          h: [a]           | h: [x, y, z]       | h[1] | Select the whole list 'h'
          h: [a]           | h: {k: 1}          | h[0] | Select the whole list 'h'
          a: 1             | a: {b: 1}          | a    | 'a.b' would change too
          a: {b: 1}        | a: 1               | a.b  | 'a' would change too
          a: {k: 2}        | a: &x {k: 1};b: *x | a.k  | cannot be changed in place
          a: 1;---;spring.profiles: x;a: 2 | a: 0 | a  | 'x', which only the source has
          a: 1 | a: 0;---;spring.profiles: x;a: 2 | a  | 'x', which only the destination has
          spring.profiles: x;a: 1 | a: 0    | a@x  | which only the source has
          a: 1;---;a: 2    | a: 0;---;a: 0      | a    | fits several documents
          a: 1             | a: 0               | a@x  | in the document 'x'
          """)
  void rejectsWhatWouldChangeOtherKeys(String source, String target, String key, String error) {
    var thrown = assertThrows(FormatException.class, () -> copy(Format.YAML, source, target, key));
    assertTrue(String.valueOf(thrown.getMessage()).contains(error), thrown.getMessage());
  }

  @Test
  @Tag("extended")
  void limitsTheParsingOfLargeFiles() {
    String keys =
        IntStream.range(0, 99).mapToObj(i -> "a." + i + "=1;").collect(Collectors.joining());
    String large = "k=" + "x".repeat(1_000_000) + ";";
    var thrown =
        assertThrows(FormatException.class, () -> copy(Format.PROPERTIES, keys, large, "a"));
    assertEquals("Too many keys are selected for files of this size.", thrown.getMessage());
  }

  @Test
  void copyingEveryDifferenceOfRandomFilesLeavesNone() {
    Random random = new Random(36);
    for (int round = 0; round < 500; round++) {
      String source = randomYaml(random, "", 3);
      String target = randomYaml(random, "", 3);
      String keys =
          SemanticDiff.between(parse(Format.YAML, target), parse(Format.YAML, source)).stream()
              .map(SemanticDiff.KeyChange::key)
              .collect(Collectors.joining(" ", "z ", ""));
      String copied = copy(Format.YAML, source + "z: 1;", target + "z: 1;", keys);
      assertEquals(
          List.of(),
          SemanticDiff.between(parse(Format.YAML, copied), parse(Format.YAML, source + "z: 1")),
          source + " into " + target);
    }
  }

  private static String randomYaml(Random random, String indent, int depth) {
    StringBuilder text = new StringBuilder();
    int skipped = random.nextInt(3);
    for (int i = 0; i < 3; i++) {
      if (i != skipped) {
        text.append(indent).append((char) ('a' + i)).append(':');
        text.append(
            switch (random.nextInt(depth == 0 ? 3 : 5)) {
              case 0 -> " " + random.nextInt(3) + " # note;";
              case 1 ->
                  ";" + (indent + "- v" + random.nextInt(2) + ";").repeat(1 + random.nextInt(3));
              case 2 -> " [" + "1, ".repeat(random.nextInt(3)) + "2];";
              default -> ";" + randomYaml(random, indent + "  ", depth - 1);
            });
      }
    }
    return text.toString();
  }
}
