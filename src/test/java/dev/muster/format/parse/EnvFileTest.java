package dev.muster.format.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.muster.format.FormatException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvFileTest {
  private static Map<String, String> variables(String text) {
    Map<String, String> values = new HashMap<>();
    var expansion = EnvExpansion.of(name -> Optional.ofNullable(values.get(name)));
    EnvFile.parse(text.getBytes(UTF_8))
        .assignments()
        .forEach(each -> values.put(each.name(), expansion.valueOf(each)));
    return values;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          A="Corner Shop" # title         | Corner Shop
          A=5 # per host                  | 5
          A=a#b                           | a#b
          A= # empty                      | # empty
          export A = north                | north
          A: b=c                          | b=c
          A=C:\\new                       | C:\\new
          A="a\\tb\\"\\\\\\$SET\\q\\0101" | a\tb"\\$SET\\qA
          A='${SET} \\n it\\'s'           | ${SET} \\n it's
          A=$SET/${SET}$$SET$1$NONE.      | x/x$SET$1.
          A=${EMPTY-a}${EMPTY:-b}${NO-c}  | bc
          A=${EMPTY+a}${EMPTY:+b}${NO+c}  | a
          A=${NO:-${SET:?why}{y}}${EMPTY?} | x{y}
          A=${A:-first}                   | first
          """)
  void givesTheValuesOfCompose(String line, String value) {
    String text = "SET=x\n\n  # A comment\nEMPTY=\nINHERITED\n" + line + "\n";
    var expected = Map.of("SET", "x", "EMPTY", "", "A", value);

    assertEquals(expected, variables(text));
    assertEquals(expected, variables(text.strip()));
    assertEquals(expected, variables("\uFEFF" + text.replace("\n", "\r\n")));
  }

  @Test
  void aReferenceSeesTheLatestEarlierAssignment() {
    assertEquals(Map.of("a", "1\n23", "b.c", "1\n2"), variables("a='1\n2'\nb.c=$a\na=${a}3"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "A=\"hunter2",
        "A hunter2=1",
        "hunter2!",
        "=hunter2",
        "A=${hunter2",
        "A=${hunter2:1}",
        "A=${hunter2:?}"
      })
  void anErrorNamesItsLineAndQuotesNothing(String line) {
    var error = assertThrows(FormatException.class, () -> variables("B='1\n2'\n" + line + "\nC=3"));

    assertEquals(3, error.problems().get(0).line());
    assertFalse(error.getMessage().contains("hunter2"));
  }

  @Test
  void limitsGrowthAndNesting() {
    assertThrows(FormatException.class, () -> variables("A=x\n" + "A=$A$A\n".repeat(40)));
    assertThrows(
        FormatException.class, () -> variables("A=" + "${B-".repeat(9_000) + "}".repeat(9_000)));
  }

  @Test
  void propertiesKeepWhatOnlyTheEnvironmentCanResolve() {
    var file = EnvFile.parse("A=1\nB=$A $C ${C:-2} ${C:?}".getBytes(UTF_8));

    assertEquals("1 $C ${C:-2} ${C:?}", file.properties().get("B").value());
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void everyKindOfLineEndEndsALine(String end) {
    String text = String.join(end, "# Shop", "A=", "PASSED", "B=1", "C=\"2\"", "");
    assertEquals(Map.of("A", "", "B", "1", "C", "2"), variables(text));
  }
}
