package dev.muster.format.parse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.muster.format.Format;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentTest {
  /** In the input, a slash stands for a line break. The result lists key@line for each document. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "YAML | a: 1/---/a: 2 | [[a@1], [a@3]]",
        "YAML | ---/# none/---/a: 1/---/ | [[a@4]]",
        "YAML | a: 1/.../--- # next/b: 2 | [[a@1], [b@4]]",
        "YAML | --- | []",
        "PROPERTIES | a=1/#---/a=2/!--- /a=3 | [[a@1], [a@3], [a@5]]",
        "PROPERTIES | #---/a=1/#---/#---/b=2/#--- | [[a@2], [b@5]]",
        "PROPERTIES | a=1/ #---/b=2/#----/c=3/#--- x/d=4 | [[a@1, b@3, c@5, d@7]]",
        "PROPERTIES | a=1/# note/#---/b=2 | [[a@1, b@4]]",
        "PROPERTIES | a=1/# note//#---/b=2 | [[a@1], [b@5]]",
        "PROPERTIES | a=1/! note/#---/b=2 | [[a@1], [b@4]]",
        "PROPERTIES | a=1/#---//! note/b=2 | [[a@1, b@5]]",
        "PROPERTIES | a=1\\/#---/b=2 | [[a@1, b@3]]",
        "TOML | a = 1 | [[a@1]]",
        "HOCON | a = 1 | [[a@1]]",
        "JSON | {\"a\": 1} | [[a@1]]",
        "JSON | / | []",
        "XML | / | []"
      })
  void splitsDocuments(Format format, String text, String expected) {
    assertEquals(expected, keys(format, text.replace("/", "\n")).toString());
    assertEquals(expected, keys(format, "\uFEFF" + text.replace("/", "\r\n")).toString());
  }

  @Test
  void explainsADuplicateCausedByAnIgnoredSeparator() {
    Problem problem =
        PropertiesReader.repeatedKeys(new SourceText("a=1\n#---\n# prod\na=2")).get(0);
    assertEquals(4, problem.line());
    assertTrue(problem.message().contains("separator near line 3"), problem.message());
  }

  private static List<List<String>> keys(Format format, String text) {
    return Document.parseAll(format, text.getBytes(UTF_8)).stream()
        .map(document ->
            PropertyView.of(document).values().stream()
                .map(property -> property.key() + "@" + property.line())
                .toList())
        .toList();
  }
}
