package dev.muster.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Runs the tutorial's commands against its fleet, and checks the output that it shows. */
class TutorialIT {
  private static final String TUTORIAL = "docs/tutorial/first-steps.md";
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  /** The commands that a reader would repeat until a change shows. */
  private static final Pattern OBSERVES = Pattern.compile("tail .*|muster (app|services) .*");

  private record Step(String command, List<String> output) {}

  @Test
  void everyCommandPrintsWhatTheTutorialShows() throws Exception {
    List<Step> steps = steps(TUTORIAL, "");
    try (Shop fleet = new Shop(steps.get(0).command())) {
      String setUp = steps.get(1).command();
      for (Step step : steps.subList(2, steps.size())) {
        if (OBSERVES.matcher(step.command()).matches()) {
          await().atMost(Duration.ofSeconds(90)).untilAsserted(() -> run(setUp, step));
        } else {
          run(setUp, step);
        }
      }
      // The calls are sequential, so the killed process was serving at most one.
      String traffic = fleet.log("traffic");
      assertTrue(traffic.lines().allMatch(line -> line.matches(".*, [01] failed.*")), traffic);
      assertEquals(List.of(), fleet.stop());
    }
  }

  @Test
  void theReadmeShowsAPartOfTheTutorial() throws IOException {
    List<Step> shown = steps("README.md", "fleet");
    assertTrue(shown.size() > 2 && steps(TUTORIAL, "").containsAll(shown), shown::toString);
  }

  private static void run(String setUp, Step step) throws Exception {
    Process shell =
        new ProcessBuilder("timeout", "300", "bash", "-ec", setUp + "\n" + step.command())
            .directory(Shop.ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    String transcript = "$ " + step.command() + "\n" + output;
    System.out.print(transcript);
    boolean halts = step.command().endsWith("--wait") && !step.output().isEmpty();
    assertEquals(halts ? 3 : 0, shell.waitFor(), transcript);
    assertTrue(step.output().stream().allMatch(output::contains), transcript);
  }

  /** Returns the commands in those of a page's code blocks that contain a text. */
  private static List<Step> steps(String page, String text) throws IOException {
    List<Step> steps = new ArrayList<>();
    BLOCK
        .matcher(Files.readString(Shop.ROOT.resolve(page)))
        .results()
        .map(block -> block.group(1))
        .filter(code -> code.contains(text))
        .flatMap(String::lines)
        .forEach(
            line -> {
              if (line.startsWith("# ")) {
                steps.get(steps.size() - 1).output().add(line.substring(2));
              } else {
                steps.add(new Step(line, new ArrayList<>()));
              }
            });
    return steps;
  }
}
