package dev.muster.format.edit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.Property;
import dev.muster.format.SourceText;
import dev.muster.format.parse.Document;
import dev.muster.format.parse.PropertyView;
import dev.muster.format.parse.SpringYaml;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class SinglePropertyTest {
  private static final String YAML =
      """
      # head
      server:            # the server
        port: 8080       # its port
        host: 'a'        # quoted

      list:
        - one   # first
        - name: x
          size: 1

      flow: {a: 1, b: "two"}   # flow
      text: |
        line one
        line two
      # after the text
      base: &base
        k: v
      copy: *base
      merged:
        <<: *base
        own: 1
      empty:
      last: end  # tail
      # foot
      """;

  private static final String JSON =
      """
      {
        "server": {
          "port": 8080,
          "host": "a\\u0062"
        },
        "list": ["one", {"x": 1}],
        "none": {},
        "last": null
      }
      """;

  private static final String PROPERTIES =
      "# head\r\nserver.port = 8080\r\n\r\n! more\r\nserver.host: a \\\r\n    b\r\nbare\r\nspaced value\r\n"
          + "\\u0061\\=b=c\\t\r\nlast=x";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server.port | 9090 | port: 8080 | port: 9090",
        "server.port | http | port: 8080 | port: http",
        "server.port | true | port: 8080 | port: true",
        "server.host | 1 | host: 'a' | host: '1'",
        "server.host | it's | host: 'a' | host: 'it''s'",
        "list[0] | yes | - one | - \"yes\"",
        "list[1].name | a: b | name: x | name: \"a: b\"",
        "list[1].size | 1.5 | size: 1 | size: 1.5",
        "flow.a | x y | a: 1 | a: x y",
        "flow.b | q\"q | \"two\" | \"q\\\"q\"",
        "base.own | 1 | k: v | k: v<LF>  own: 1",
        "merged.own | 2 | own: 1 | own: 2",
        "empty | 5 | empty: | empty: 5",
        "last | # no | last: end | last: \"# no\"",
        "server.tls.deep | true | host: 'a'        # quoted | host: 'a'        # quoted<LF>  tls:<LF>    deep: true",
        "list[2] | three | size: 1 | size: 1<LF>  - three",
        "list[1].tag | t | size: 1 | size: 1<LF>    tag: t",
        "server[com.acme] | D | host: 'a'        # quoted | host: 'a'        # quoted<LF>  \"[com.acme]\": D",
        "flow.c | 3 | \"two\" | \"two\", \"c\": 3",
        "fresh | 1 | last: end  # tail | last: end  # tail<LF>fresh: 1"
      })
  void yamlKeepsEverythingElse(String key, String value, String old, String updated) {
    // Changing base would also change copy and merged, which alias it.
    String expected = YAML.replace(old, updated.replace("<LF>", "\n"));
    if (key.startsWith("base")) {
      assertThrows(FormatException.class, () -> set(Format.YAML, YAML, key, value));
    } else {
      assertEquals(expected, set(Format.YAML, YAML, key, value));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "copy.k, by an alias",
    "merged.k, by an alias",
    "server, a branch",
    "server.port.x, below a value",
    "list[5], a gap in the list",
    "list[02], another spelling of an index",
    "list[1]name, no dot",
    "server.[x], an extra dot",
    "fresh[0], no list",
    "'', no key"
  })
  void rejectsYamlEditsThatAreNotPossibleInPlace(String key, String reason) {
    assertThrows(FormatException.class, () -> set(Format.YAML, YAML, key, "1"), reason);
  }

  @Test
  void settingTheWrittenValueChangesNothing() {
    assertEquals("a: 010\n", set(Format.YAML, "a: 010\n", "a", "010"));
    assertEquals("a: 10\n", set(Format.YAML, "a: 010\n", "a", "10"));
  }

  @Test
  void replacesYamlBlockScalar() {
    String updated = set(Format.YAML, YAML, "text", "short");
    assertEquals(YAML.replace("|\n  line one\n  line two", "short"), updated);
  }

  @Test
  void setsKeysInEmptyAndMinimalYaml() {
    assertEquals("a:\n  b: 1\n", set(Format.YAML, "", "a.b", "1"));
    assertEquals("# c\na: 1\n", set(Format.YAML, "# c", "a", "1"));
    assertEquals("a: 1\nb: 2\n", set(Format.YAML, "a: 1", "b", "2"));
    assertEquals("a: 1\r\nb: 2\r\n", set(Format.YAML, "a: 1\r\n", "b", "2"));
    assertEquals("server.port: 2\n", set(Format.YAML, "server.port: 1\n", "server.port", "2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server.port | 9090 | 8080 | 9090",
        "server.host | 1 | \"a\\u0062\" | \"1\"",
        "list[0] | é | \"one\" | \"é\"",
        "list[1].x | null | {\"x\": 1} | {\"x\": \"null\"}",
        "list[1].y | 2 | {\"x\": 1} | {\"x\": 1, \"y\": 2}",
        "list[2] | z | {\"x\": 1}] | {\"x\": 1}, \"z\"]",
        "none | 1 | {} | 1",
        "none.a | 1 | {} | {\"a\": 1}",
        "last | 01 | null | \"01\"",
        "server.tls | true | \"a\\u0062\" | \"a\\u0062\",<LF>    \"tls\": true",
        "fresh.x | 1 | null | null,<LF>  \"fresh\": {<LF>    \"x\": 1<LF>  }"
      })
  void jsonKeepsEverythingElse(String key, String value, String old, String updated) {
    assertEquals(
        JSON.replace(old, updated.replace("<LF>", "\n")), set(Format.JSON, JSON, key, value));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server.port | 9090 | = 8080 | = 9090",
        "server.host | x | a \\<CR><LF>    b | x",
        "bare | 1 | bare | bare=1",
        "spaced | =1 | spaced value | spaced \\=1",
        "a=b | c\\ | =c\\t | =c\\\\",
        "last | y | last=x | last=y",
        "fresh key | v | last=x | last=x<CR><LF>fresh\\ key=v<CR><LF>"
      })
  void propertiesKeepEverythingElse(String key, String value, String old, String updated) {
    String expected = PROPERTIES.replace(withLineEndings(old), withLineEndings(updated));
    assertEquals(expected, set(Format.PROPERTIES, PROPERTIES, key, value));
  }

  private static String withLineEndings(String text) {
    return text.replace("<CR>", "\r").replace("<LF>", "\n");
  }

  @Test
  void rejectsNonEditableFormats() {
    assertThrows(FormatException.class, () -> set(Format.TOML, "a = 1\n", "a", "2"));
  }

  static LongStream seeds() {
    return LongStream.range(0, 500);
  }

  /** Applies several edits in a row. Each must be read back, and no other property may change. */
  @ParameterizedTest
  @MethodSource("seeds")
  void randomEditsChangeOnlyTheirKey(long seed) {
    Random random = new Random(seed);
    Format format = List.of(Format.PROPERTIES, Format.YAML, Format.JSON).get(random.nextInt(3));
    String text = format == Format.YAML ? YAML : format == Format.JSON ? JSON : PROPERTIES;
    for (int i = 0; i < 8; i++) {
      Document before = Document.parse(format, text.getBytes(UTF_8));
      Map<String, Property> expected = new LinkedHashMap<>(PropertyView.of(before));
      List<String> keys = new ArrayList<>(expected.keySet());
      String key =
          random.nextBoolean() ? keys.get(random.nextInt(keys.size())) : "new" + i + ".k" + seed;
      String value = value(random);
      try {
        text = SingleProperty.set(before, key, value);
      } catch (FormatException e) {
        continue; // A rejected edit changes nothing.
      }
      Document after = Document.parse(format, text.getBytes(UTF_8));
      Map<String, Property> updated = new LinkedHashMap<>(PropertyView.of(after));
      Property set = updated.remove(key);
      assertEquals(value, set.value());
      expected.remove(key);
      assertEquals(values(expected), values(updated));
      assertEquals(comments(before.text()), comments(text));
    }
  }

  private static String value(Random random) {
    String chars = "ab1 :#'\"\\\n\t=-{}[],&*!|>%@`é\u2028\u0085~nulltrue.";
    StringBuilder value = new StringBuilder();
    int length = random.nextInt(6);
    for (int i = 0; i < length; i++) {
      value.append(chars.charAt(random.nextInt(chars.length())));
    }
    return value.toString();
  }

  private static Map<String, String> values(Map<String, Property> properties) {
    Map<String, String> values = new LinkedHashMap<>();
    properties.forEach((key, property) -> values.put(key, property.kind() + property.value()));
    return values;
  }

  /** Returns the comments of the initial text that are still present. */
  private static List<String> comments(String text) {
    return List.of("# head", "# the server", "# its port", "# after the text", "# foot", "! more")
        .stream()
        .filter(text::contains)
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "YAML;server.port;  port: 8080       # its port<LF>",
        "YAML;list[1].size;    size: 1<LF>",
        "YAML;flow.b;, b: \"two\"",
        "YAML;text;text: |<LF>  line one<LF>  line two<LF>",
        "YAML;last;last: end  # tail<LF>",
        "JSON;server.port;<LF>    \"port\": 8080,",
        "JSON;none;,<LF>  \"none\": {}",
        "PROPERTIES;server.port;server.port = 8080<CR><LF>",
        "PROPERTIES;server.host;server.host: a \\<CR><LF>    b<CR><LF>",
        "PROPERTIES;bare;bare<CR><LF>",
        "PROPERTIES;a=b;\\u0061\\=b=c\\t<CR><LF>",
        "PROPERTIES;last;last=x",
      })
  void removesOnlyTheGivenProperty(Format format, String key, String removedText) {
    String text =
        switch (format) {
          case YAML -> YAML;
          case JSON -> JSON;
          default -> PROPERTIES;
        };
    String written = removedText.replace("<CR>", "\r").replace("<LF>", "\n");
    int offset = text.indexOf(written);
    assertEquals(
        text.substring(0, offset) + text.substring(offset + written.length()),
        remove(format, text, key).orElseThrow());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "server | a branch",
        "list[0] | an element",
        "copy.k | by an alias",
        "merged.k | by a merge key",
        "base.k | used by an alias",
        "twice.a | in two spellings",
        "only[0].one | the element would be null",
      })
  void rejectsRemovalsThatAreNotPossibleInPlace(String key, String reason) {
    String text = YAML + "twice:\n  a: 1\ntwice.a: 2\nonly:\n- one: 1\n";
    assertThrows(FormatException.class, () -> remove(Format.YAML, text, key), reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:;  b:;    c: 1;# d;d: 2; | '# d;d: 2;'",
        "a:;  b:;    c: 1;  d: 2; | a:;  d: 2;",
        "a:;  b: {c: 1}; | a:;  b: {};",
        "'# head;a:;  b:;    c: 1;' | '# head;'",
        "a.b.c: 1;---;d: 2; | ---;d: 2;",
      })
  void aYamlBlockGoesWithItsLastKey(String text, String expected) {
    Document first = Document.parseAll(Format.YAML, text.replace(';', '\n')).get(0);
    assertEquals(expected, SingleProperty.remove(first, "a.b.c").orElseThrow().replace('\n', ';'));
  }

  @ParameterizedTest
  @CsvSource({
    "1.10, STRING",
    "12e3, STRING",
    "1.5E3, STRING",
    "0.1234567890123456789, STRING",
    "9007199254740993, STRING",
    "010, STRING",
    "1_000, STRING",
    "12:30, STRING",
    "off, STRING",
    "2027-01-10, STRING",
    "1.0, DECIMAL",
    "-0.25, DECIMAL",
    "8080, INTEGER",
    "true, BOOLEAN"
  })
  void springGetsTheTextThatWasTyped(String value, Property.ValueKind kind) {
    for (String before : List.of("", "version:\n")) {
      String text = set(Format.YAML, before, "version", value);
      Property read = SpringYaml.read(new SourceText(text)).get(0).get("version");
      assertEquals(List.of(value, kind), List.of(read.value(), read.kind()));
    }
  }

  @Test
  void aNumberStaysOneAndLosesNoDigit() {
    assertEquals("a: 0.0001\n", set(Format.YAML, "a: 0.5\n", "a", "0.0001"));
    assertEquals("a: 2.0\n", set(Format.YAML, "a: 1.9\n", "a", "2.0"));
    assertEquals("a: 2.50\n", set(Format.YAML, "a: 2.40\n", "a", "2.50"));
    assertThrows(FormatException.class, () -> set(Format.YAML, "a: 1.9\n", "a", "1.10"));
  }

  @Test
  void removingMissingKeyReturnsEmpty() {
    assertEquals(Optional.empty(), remove(Format.YAML, YAML, "server.none"));
    assertEquals(Optional.empty(), remove(Format.JSON, JSON, "list[7]"));
    assertEquals(Optional.empty(), remove(Format.PROPERTIES, PROPERTIES, "server"));
  }

  private static Optional<String> remove(Format format, String text, String key) {
    return SingleProperty.remove(Document.parse(format, text.getBytes(UTF_8)), key);
  }

  private static String set(Format format, String text, String key, String value) {
    return SingleProperty.set(Document.parse(format, text.getBytes(UTF_8)), key, value);
  }

  @Test
  void editsKeepPropertiesDocumentsApart() {
    List<Document> documents =
        Document.parseAll(Format.PROPERTIES, "a=1\n# b\nb=2\n#---\nc=3\n# a\na=4\n#---\n");
    assertEquals(
        "a=1\n# b\n\n#---\nc=3\n# a\na=4\n#---\n",
        SingleProperty.remove(documents.get(0), "b").orElseThrow());
    assertEquals(
        "a=1\n# b\nb=2\n#---\nc=3\n# a\na=4\nd=5\n#---\n",
        SingleProperty.set(documents.get(1), "d", "5"));
    assertThrows(FormatException.class, () -> SingleProperty.remove(documents.get(1), "c"));
  }
}
