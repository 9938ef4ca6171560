package dev.muster.service.problem;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemViewTest {
  @Test
  void aFloodOfOneKindHidesNoOtherAndTextStaysText() {
    var all =
        new ArrayList<>(
            Collections.nCopies(2_000, ProblemKind.NO_HEALTHY_INSTANCE.at("n", "a", "")));
    all.add(ProblemKind.SOURCE_FAILING.at("n", "n", "$1 {namespace}"));
    var list = ProblemTexts.list(all, true);
    assertEquals(2_001, list.total());
    assertTrue(list.problems().get(100).summary().endsWith("$1 {namespace}"));
  }

  @Test
  void whatHurtsNowComesFirstWhateverItsSeverity() {
    var all =
        Stream.of(
                ProblemKind.RESTART_NEEDED,
                ProblemKind.TOKEN_EXPIRING,
                ProblemKind.SERVICE_ENDED,
                ProblemKind.SERVICE_DRAINED,
                ProblemKind.SERVICE_LOST,
                ProblemKind.SERVICE_DEGRADED,
                ProblemKind.NO_HEALTHY_INSTANCE,
                ProblemKind.MEMBER_UNREACHABLE)
            .map(kind -> kind.at("n", "a", ""))
            .toList();
    assertEquals(
        List.of(
            "member-unreachable now critical",
            "no-healthy-instance now critical",
            "service-lost now warning",
            "service-degraded now warning",
            "service-drained now notice",
            "service-ended now notice",
            "token-expiring soon warning",
            "restart-needed none notice"),
        ProblemTexts.list(all, true).problems().stream()
            .map(at -> String.join(" ", at.kind(), at.harm(), at.severity()))
            .toList());
  }

  @Test
  void aSilentMemberLeavesItsChecksIncomplete() {
    var checks = ProblemTexts.list(List.of(), false).checks();
    assertTrue(checks.contains(new ProblemView.ProblemCheck("disk", false)));
    assertTrue(checks.contains(new ProblemView.ProblemCheck("sources", true)));
  }

  /** Run it with {@code -Ddocs.update} to rewrite the table. */
  @Test
  void theReferenceListsEveryKind() throws IOException {
    var all =
        Stream.of(ProblemKind.values())
            .map(kind -> kind.at("NAMESPACE", "NAME", "…").ofChange(List.of("ITEM"), 0))
            .toList();
    StringBuilder tables = new StringBuilder();
    String heading = "";
    for (var problem : ProblemTexts.list(all, true).problems()) {
      String next = "Harm `%s`, severity `%s`".formatted(problem.harm(), problem.severity());
      if (!next.equals(heading)) {
        heading = next;
        tables.append(
            "\n## %s\n\n| Kind | Check | Summary | Remedy |\n|---|---|---|---|\n"
                .formatted(heading));
      }
      tables.append(
          "| `%s` | `%s` | %s | %s |\n"
              .formatted(problem.kind(), problem.check(), problem.summary(), problem.remedy()));
    }
    Path page = Path.of("docs/reference/problems.md");
    String expected = Files.readString(page).replaceFirst("(?s)\n## .*", "") + tables;
    if (System.getProperty("docs.update") != null) {
      Files.writeString(page, expected);
    }
    assertEquals(expected, Files.readString(page));
  }
}
