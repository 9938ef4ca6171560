package dev.muster.format.selector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SelectorTest {
  private static final Labels LABELS =
      Labels.of(
          Map.of(
              "zone",
              "a",
              "version",
              "2.1",
              "canary",
              "",
              "in",
              "x",
              "team",
              "a \"b\" c",
              "n",
              "-7",
              "build",
              "1.10.2"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "  ",
        "zone",
        "zone=a",
        "zone == a",
        "zone!=b",
        "absent != b",
        "absent notin (b)",
        "!absent",
        "! absent",
        "zone in (b, a)",
        "zone in(a)",
        "zone notin (b,c)",
        "version > 2",
        "version<2.2",
        "n > -8, n < 0",
        "n < 0.0.1",
        "version >= 2.1, version <= 2.10, n >= -7.0",
        "zone in (a,b) and version >= 2",
        "build > 1.9.9 and build>=1.10 and build <= 1.10.2 and build < 2",
        "zone=a,version=2.1, canary",
        "canary=''",
        "in=x",
        "in in (x)",
        "team=\"a \\\"b\\\" c\"",
        "team='a \"b\" c'"
      })
  void matchesAndRoundTrips(String expression) {
    Selector selector = Selector.parse(expression);
    assertTrue(selector.matches(LABELS), expression);
    assertEquals(selector, Selector.parse(selector.toString()), selector.toString());
    assertTrue(Selector.parse(selector.toString()).matches(LABELS), selector.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          version | 2.1.0-SNAPSHOT                             | true
          version | v2.1.0                                     | true
          version | V2.1                                       | true
          version | v2                                         | true
          version | 2.10-SNAPSHOT                              | true
          version | 2.1.0.RELEASE                              | true
          version | 2.1.0rc1                                   | true
          version | 2.1.0_371                                  | true
          version | 2.0.0-rc.1                                 | true
          version | 2.1.0+0123456789abcdef0123456789abcdef0123 | true
          version | v1.10.0-SNAPSHOT                           | false
          version | v11.0                                      | false
          version | 3f2a1bc                                    | false
          version | 3-2024                                     | false
          version | latest                                     | false
          chart   | v2.1                                       | true
          chart   | 2.1.0-SNAPSHOT                             | true
          memory  | 2.5GB                                      | false
          id      | 2.0.0.1:8080                               | false
          """)
  void comparesVersionsByTheirNumbers(String label, String value, boolean matches) {
    Selector selector = Selector.parse(label + " >= 2.0, " + label + " <= 2.10");
    assertEquals(matches, selector.matches(Labels.of(Map.of(label, value))));
  }

  @Test
  void aPrefixMakesAnyLabelAVersion() {
    assertTrue(Selector.parse("chart > 1.9").matches(Labels.of(Map.of("chart", "v1.10"))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "absent",
        "!zone",
        "zone=b",
        "zone!=a",
        "absent=a",
        "absent in (a, '')",
        "zone notin (a)",
        "zone > 1",
        "absent > 1",
        "version > 2.1",
        "version < 2.1",
        "version >= 2.2",
        "build <= 1.9.10",
        "build < 1.10.2.0",
        "zone=a and zone=b",
        "zone=a, zone=b"
      })
  void doesNotMatch(String expression) {
    assertFalse(Selector.parse(expression).matches(LABELS), expression);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        ", | 0 | name of a label",
        "zone= | 5 | a value",
        "zone=a, | 7 | name of a label",
        "zone in a | 8 | parentheses",
        "zone in (a | 10 | ')'",
        "zone in () | 9 | a value",
        "zone=a b | 7 | joined by ','",
        "zone > x | 7 | decimal number",
        "zone > 1.2.x | 7 | decimal number",
        "zone=a and | 10 | name of a label",
        "zone='a | 5 | never closed",
        "zone=bücher | 6 | not expected",
        "!zone=a | 5 | not expected",
        "(zone=a) | 0 | name of a label"
      })
  void reportsSyntaxErrorAndPosition(String expression, int position, String expectedMessage) {
    SelectorException invalid =
        assertThrows(SelectorException.class, () -> Selector.parse(expression));
    assertEquals(position, invalid.position(), invalid.getMessage());
    assertTrue(invalid.getMessage().contains(expectedMessage), invalid.getMessage());
  }

  @Test
  void enforcesSizeLimits() {
    assertThrows(SelectorException.class, () -> Selector.parse("a".repeat(2_049)));
    assertThrows(SelectorException.class, () -> Selector.parse("a,".repeat(40) + "a"));
    assertThrows(SelectorException.class, () -> Selector.parse("a in (" + values(129) + ")"));
    assertTrue(Selector.parse("a in (" + values(128) + ")").matches(Labels.of(Map.of("a", "7"))));
  }

  private static String values(int count) {
    StringBuilder values = new StringBuilder();
    for (int i = 0; i < count; i++) {
      values.append(i == 0 ? "" : ",").append(i);
    }
    return values.toString();
  }

  @ParameterizedTest
  @CsvSource({
    "version, 1.2, false",
    "version, 1.9, true",
    "version, 1.10, true",
    "load, 1.10, false"
  })
  void comparesOnlyTheVersionLabelPartByPart(String label, String value, boolean matches) {
    assertEquals(
        matches, Selector.parse(label + " >= 1.9").matches(Labels.of(Map.of(label, value))));
  }
}
