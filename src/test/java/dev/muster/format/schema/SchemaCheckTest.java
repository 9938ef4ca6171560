package dev.muster.format.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.parse.Documents;
import dev.muster.format.schema.SchemaCheck.Violation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaCheckTest {
  private static final String SCHEMA =
      """
      {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "type": "object",
        "required": ["server"],
        "additionalProperties": false,
        "properties": {
          "server": {
            "type": "object",
            "required": ["port"],
            "properties": {
              "port": {"$ref": "#/$defs/port"},
              "tls": {"type": "boolean"},
              "ratio": {"type": ["number", "null"], "maximum": 1},
              "name": {"type": "string", "pattern": "^[a-z]+$"},
              "level": {"enum": [1, 2, "high"]}
            }
          },
          "hosts": {"type": "array", "items": {"type": "string", "minLength": 2}},
          "ports": {"type": "array", "items": {"$ref": "#/$defs/port"}}
        },
        "$defs": {"port": {"type": "integer", "minimum": 1, "maximum": 65535}}
      }
      """;

  private static final SchemaCheck CHECK = SchemaCheck.compile(SCHEMA.getBytes(UTF_8));

  /** Neither a recursive tree schema nor a long finite chain of references is a cycle. */
  @Test
  void acceptsTerminatingReferences() {
    String tree =
        "{\"properties\":{\"left\":{\"$ref\":\"#\"},\"right\":{\"anyOf\":[{\"$ref\":\"#\"}]}}}";
    assertEquals(
        List.of(),
        SchemaCheck.compile(tree.getBytes(UTF_8))
            .check(document(Format.YAML, "left: {left: {}, right: {left: {}}}")));
    StringBuilder chain = new StringBuilder("{\"$defs\":{");
    for (int i = 0; i < 3_000; i++) {
      chain.append("\"d%d\":{\"$ref\":\"#/$defs/d%d\"},".formatted(i, i + 1));
    }
    SchemaCheck.compile(chain.append("\"d3000\":true}}").toString().getBytes(UTF_8));
  }

  @Test
  void acceptsValidContentInEveryFormat() {
    assertEquals(
        "",
        check(Format.YAML, "server: {port: 80, tls: true, ratio: .5, level: high}\nhosts: [ab]"));
    assertEquals("", check(Format.JSON, "{\"server\":{\"port\":80,\"ratio\":null}}"));
    assertEquals("", check(Format.TOML, "hosts = ['ab']\n[server]\nport = 80\n"));
    assertEquals("", check(Format.HOCON, "server { port = 80, name = ab }"));
    assertEquals("", check(Format.HOCON, "server { port = 80, port = ${?PORT}, name = ab }"));
    assertEquals("", check(Format.HOCON, "server { port = 80, port = ${?A}, port = ${?B} }"));
  }

  @Test
  void reportsViolationLinesInYaml() {
    assertEquals(
        """
        /server/port 2
        /server/name 3
        /hosts/1 5
         6\
        """,
        check(
            Format.YAML,
            """
            server:
              port: 0
              name: A1
            hosts:
             [ab, c]
            more: 1
            """));
  }

  @Test
  void reportsViolationLinesInOtherFormats() {
    assertEquals("/server/port 3", check(Format.JSON, "{\n \"server\": {\n \"port\": \"80\"}}"));
    assertEquals("/server/port 3", check(Format.TOML, "\n[server]\nport = '80'\n"));
    assertEquals("/server/port 2", check(Format.HOCON, "server {\n port = x\n}\n"));
    assertEquals(
        "/server/port 2", check(Format.HOCON, "server {\n port = x, port = ${?PORT}\n}\n"));
    assertEquals("/server 1", check(Format.JSON, "{\"server\":{}}"));
  }

  /** {@code hosts[00]} must not hide the invalid value of {@code hosts[0]}. */
  @Test
  void nonCanonicalIndexIsNotListElement() {
    assertTrue(
        check(Format.PROPERTIES, "server.port=80\nserver.name=ab\nhosts[0]=b\nhosts[00]=good\n")
            .contains("/hosts"));
  }

  @Test
  void nestsAndCoercesProperties() {
    String valid =
        """
        server.port=8080
        server.tls=true
        server.ratio=0.5
        server.name=abc
        server.level=2
        hosts[0]=12
        hosts[1]=true
        ports[0]=1
        """;
    assertEquals("", check(Format.PROPERTIES, valid));
    assertEquals("/server/port 1", check(Format.PROPERTIES, valid.replace("8080", "99999")));
    assertEquals("/server/port 1", check(Format.PROPERTIES, valid.replace("8080", "http")));
    assertEquals(
        "/server/tls 2", check(Format.PROPERTIES, valid.replace("true\nserver", "yes\nserver")));
    assertEquals(
        "/ports/0 8", check(Format.PROPERTIES, valid.replace("ports[0]=1", "ports[0]=1.5")));
    assertEquals("/server/level 5", check(Format.PROPERTIES, valid.replace("level=2", "level=3")));
  }

  @Test
  void reportsConflictingPropertyKeys() {
    assertEquals("/server 1", check(Format.PROPERTIES, "server=1\nserver.port=1\n"));
    assertEquals("/hosts 2", check(Format.PROPERTIES, "server.port=1\nhosts[1]=ab\n"));
  }

  @Test
  void formatsViolationAsSentence() {
    List<Violation> violations = CHECK.check(document(Format.YAML, "server:\n  port: x\n"));
    assertEquals(
        List.of(new Violation("/server/port", 2, "String found, integer expected.")), violations);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"type\": \"whole\"} | /type",
        "{\"minimum\": \"1\"} | /minimum",
        "{\"properties\": []} | /properties",
        "[] | object, true or false",
        "{\"type\": | Line 1",
        "{\"$schema\": \"urn:example:other\"} | is not supported",
        "{\"pattern\": \"(?=a)b\"} | look-around",
        "{\"patternProperties\": {\"(\": {}}} | is invalid",
        "{\"items\": {\"pattern\": \"((a{99}){99}){99}\"}} | too large",
        "{\"$ref\": \"#/$defs/none\"} | has no target",
        "{\"$ref\": \"#\"} | circular reference",
        "{\"allOf\": [{\"$ref\": \"#\"}]} | circular reference",
        "{\"$defs\":{\"a\":{\"$ref\":\"#/$defs/b\"},\"b\":{\"allOf\":[true,{\"$ref\":\"#/$defs/a\"}]}}} | circular reference",
        "{\"properties\":{\"a\":{\"not\":{\"if\":{\"$ref\":\"#/properties/a\"}}}}} | circular reference",
        "{\"$ref\": \"http://127.0.0.1:1/x.json\"} | points outside",
        "{\"$ref\": \"classpath:/application.properties\"} | points outside",
        "{\"$ref\": \"file:///etc/passwd\"} | points outside",
        "{\"allOf\": [{\"$ref\": \"other.json\"}]} | points outside"
      })
  void rejectsMalformedSchemas(String schema, String expectedMessage) {
    FormatException e =
        assertThrows(FormatException.class, () -> SchemaCheck.compile(schema.getBytes(UTF_8)));
    assertTrue(e.getMessage().contains(expectedMessage), e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://json-schema.org/draft-04/schema#",
        "http://json-schema.org/draft-07/schema#",
        "https://json-schema.org/draft/2019-09/schema"
      })
  void supportsOlderDrafts(String dialect) {
    SchemaCheck check =
        SchemaCheck.compile(
            ("{\"$schema\":\""
                    + dialect
                    + "\",\"definitions\":{\"n\":{\"type\":\"integer\"}},"
                    + "\"properties\":{\"a\":{\"$ref\":\"#/definitions/n\"}}}")
                .getBytes(UTF_8));
    assertEquals(1, check.check(document(Format.JSON, "{\"a\":\"x\"}")).size());
    assertEquals(0, check.check(document(Format.JSON, "{\"a\":1}")).size());
  }

  /** Property names and constant data are not treated as keywords. */
  @Test
  void ignoresKeywordsInNamesAndData() {
    SchemaCheck check =
        SchemaCheck.compile(
            "{\"properties\":{\"pattern\":{\"const\":{\"pattern\":\"(\",\"$ref\":\"x\"}},\"$ref\":true}}"
                .getBytes(UTF_8));
    assertEquals(
        0,
        check
            .check(document(Format.JSON, "{\"pattern\":{\"pattern\":\"(\",\"$ref\":\"x\"}}"))
            .size());
  }

  @Test
  void embeddedSchemasAreFound() {
    SchemaCheck check =
        SchemaCheck.compile(
            """
            {"$id": "example:/root.json",
             "properties": {"a": {"$ref": "port.json"}},
             "$defs": {"port": {"$id": "example:/port.json", "type": "integer"}}}
            """
                .getBytes(UTF_8));
    assertEquals(1, check.check(document(Format.JSON, "{\"a\":\"x\"}")).size());
  }

  /** These schemas need infinitely or exponentially many steps. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"$anchor\":\"x\",\"$ref\":\"#x\"}",
        "{\"$anchor\":\"x\",\"allOf\":[{\"$ref\":\"#x\"}]}",
        "{\"properties\":{\"a\":{\"allOf\":[{\"$ref\":\"#\"},{\"$ref\":\"#\"}]}}}",
        "{\"$defs\":{\"a\":{\"allOf\":[{\"$ref\":\"#\"},{\"$ref\":\"#\"}]}},\"properties\":{\"a\":{\"$ref\":\"#/$defs/a\"}}}"
      })
  @Tag("extended")
  void abortsRunawayValidation(String schema) {
    SchemaCheck check = SchemaCheck.compile(schema.getBytes(UTF_8));
    String deep = "{\"a\":".repeat(60) + "1" + "}".repeat(60);
    assertTimeoutPreemptively(
        Duration.ofSeconds(60),
        () -> assertThrows(FormatException.class, () -> check.check(document(Format.JSON, deep))));
  }

  /** A backtracking engine would need years for this pattern. */
  @Test
  void patternsTakeLinearTime() {
    SchemaCheck check = SchemaCheck.compile("{\"pattern\":\"^(a+)+$\"}".getBytes(UTF_8));
    String text = "\"" + "a".repeat(50_000) + "b\"";
    assertTimeoutPreemptively(
        Duration.ofSeconds(30),
        () -> assertEquals(1, check.check(document(Format.JSON, text)).size()));
  }

  @ParameterizedTest
  @CsvSource({
    "ipv4, 10.0.0.1, nope",
    "ipv6, ::1, 10.0.0.1",
    "hostname, db.internal, db_1",
    "idn-hostname, köln.example, -a",
    "email, ann@example.com, ann",
    "idn-email, ann@example.com, ann",
    "uri, https://db/a, no uri",
    "date, 2027-01-31, 2027-02-31",
    "time, 06:00:00Z, 25:00:00Z",
    "date-time, 2027-01-31T06:00:00Z, 2027-01-31",
    "duration, PT5S, 5s",
    "uuid, 123e4567-e89b-12d3-a456-426614174000, 123"
  })
  void enforcesFormatsInEveryDialect(String format, String valid, String invalid) {
    for (String dialect : List.of("", "\"$schema\":\"http://json-schema.org/draft-07/schema#\",")) {
      String schema = "{%s\"properties\":{\"a\":{\"format\":\"%s\"}}}".formatted(dialect, format);
      SchemaCheck check = SchemaCheck.compile(schema.getBytes(UTF_8));
      Documents wrong = document(Format.PROPERTIES, "a=" + invalid);

      assertEquals(List.of(), check.check(document(Format.YAML, "a: '" + valid + "'")));
      assertEquals(
          List.of("/a"), check.check(wrong).stream().map(SchemaCheck.Violation::pointer).toList());
      assertEquals(List.of(), check.ignoringFormats().check(wrong));
    }
  }

  @ParameterizedTest
  @CsvSource({"hostname, 1", "style, 0", "regex, 0", "int32, 0"})
  void aLongTextFailsOnlyAStandardFormat(String format, int violations) {
    SchemaCheck check = SchemaCheck.compile(("{\"format\":\"" + format + "\"}").getBytes(UTF_8));
    String text = "\"" + "a.".repeat(200_000) + "(\"";
    assertEquals(violations, check.check(document(Format.JSON, text)).size());
  }

  @Test
  void rejectsXml() {
    assertThrows(FormatException.class, () -> CHECK.check(document(Format.XML, "<a/>")));
  }

  @Test
  void rejectsOversizedSchema() {
    byte[] schema = (" ".repeat(FormatLimits.SCHEMA_BYTES_MAX) + "{}").getBytes(UTF_8);
    assertThrows(FormatException.class, () -> SchemaCheck.compile(schema));
  }

  private static String check(Format format, String text) {
    return CHECK.check(document(format, text)).stream()
        .map(violation -> violation.pointer() + " " + violation.line())
        .collect(Collectors.joining("\n"));
  }

  private static Documents document(Format format, String text) {
    return Documents.parse(format, text.getBytes(UTF_8));
  }
}
