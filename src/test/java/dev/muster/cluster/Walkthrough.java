package dev.muster.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The shell blocks of a page, as one script. If a text block directly follows a shell block, the
 * commands must print exactly its lines. Their order is free, because a long poll runs in the
 * background.
 */
final class Walkthrough {
  private static final Pattern STEP =
      Pattern.compile("```sh\n([^`]*)```(?:\n\n```text\n([^`]*)```)?");
  private static final String END_OF_STEP = "=== end of step ===";

  /** Revisions, ETags, sessions, and the node that happens to be the leader. */
  private static final Pattern VARYING =
      Pattern.compile(
          "(?<=evision\":|evision )\\d+|^\"\\d+\"$|(?<=\"session\":\")\\w+|^n\\d|(?<=start )\\d$");

  private final List<MatchResult> steps;

  Walkthrough(String markdown) {
    steps = STEP.matcher(markdown).results().toList();
    assertFalse(steps.isEmpty(), markdown);
  }

  /** Returns the steps of a text that expects a new local node, in a namespace of their own. */
  static Walkthrough at(URI node, String namespace, String markdown) {
    return new Walkthrough(
        markdown.replace("http://127.0.0.1:8080", node.toString()).replace("shop", namespace));
  }

  /** Returns the steps between the README's {@code ./start} and its first section. */
  static Walkthrough ofReadme(URI node) throws IOException {
    String readme = Files.readString(Path.of("README.md"));
    return at(node, "readme", readme.substring(readme.indexOf("./start"), readme.indexOf("\n## ")));
  }

  /** Returns the script for Bash. As on a terminal, curl shows no progress. */
  String script() {
    return "curl() { command curl --silent --show-error \"$@\"; }\n"
        + steps.stream()
            .map(step -> step.group(1) + "wait; echo " + END_OF_STEP + "\n")
            .collect(Collectors.joining());
  }

  void assertPrinted(String output) {
    String[] printed = output.split(END_OF_STEP, -1);
    assertEquals(steps.size() + 1, printed.length, output);
    for (int i = 0; i < steps.size(); i++) {
      String shown = steps.get(i).group(2);
      if (shown != null) {
        assertEquals(lines(shown), lines(printed[i]), steps.get(i).group(1));
      }
    }
  }

  private static List<String> lines(String text) {
    return text.strip()
        .lines()
        .map(line -> VARYING.matcher(line).replaceAll("*"))
        .sorted()
        .toList();
  }
}
