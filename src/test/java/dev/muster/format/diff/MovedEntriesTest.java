package dev.muster.format.diff;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.format.Format;
import dev.muster.format.parse.Documents;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedEntriesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [a, b, c, d, e]                  | [b, c, d, e]                  | REMOVED l[0]
          [a, b, c, d, e]                  | [a, c, e]                     | REMOVED l[1], REMOVED l[3]
          [a, b]                           | [x, a, b]                     | ADDED l[0]
          [a, a, a]                        | [a, a]                        | REMOVED l[2]
          [a, b]                           | [b, a]                        | CHANGED l[0], CHANGED l[1]
          [a, b, c]                        | [x, c]                        | CHANGED l[0], REMOVED l[1]
          [{id: a, to: x}, {id: b, to: x}] | [{id: b, to: x}]              | REMOVED l[0].id, REMOVED l[0].to
          [{id: a, steps: [p, q, r]}]      | [{id: a, steps: [q, r]}]      | REMOVED l[0].steps[0]
          {"[404]": a, "[500]": b}         | {"[404]": b}                  | CHANGED l[404], REMOVED l[500]
          """)
  void onlyTheEditedEntriesDiffer(String before, String after, String edits) {
    assertEquals(
        edits,
        SemanticDiff.edits(list(before), list(after)).stream()
            .map(each -> each.kind() + " " + each.key())
            .collect(Collectors.joining(", ")));
  }

  private static Documents list(String yaml) {
    return Documents.parse(Format.YAML, ("l: " + yaml).getBytes(StandardCharsets.UTF_8));
  }
}
