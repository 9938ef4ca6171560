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
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs the tutorial's commands against its fleet, and checks the output that it shows. */
class TutorialIT {
  private static final String TUTORIAL = "docs/tutorial/first-steps.md";
  private static final String SHELL = System.getProperty("muster.shell", "bash");
  private static final Pattern BLOCK = Pattern.compile("(?s)```(sh|text)\n(.*?)```");
  private static final Pattern FAILED_CALLS = Pattern.compile("(\\d+) failed");
  private static final Duration WITHIN = Duration.ofSeconds(90);

  /** Starts a line that the fleet prints in the first terminal. */
  private static final String PRICES = "Latest prices:";

  /** The commands that a reader would repeat until a change shows. */
  private static final Pattern OBSERVES = Pattern.compile("muster (app|services) .*");

  /** A command, and the lines of the text blocks that follow it. */
  private record Step(String command, List<String> output) {}

  @Test
  @EnabledIfSystemProperty(
      named = "muster.soak",
      matches = "true",
      disabledReason = "Run .ci/release")
  void everyCommandPrintsWhatTheTutorialShows() throws Exception {
    List<Step> steps = steps(read(TUTORIAL));
    try (Shop fleet = new Shop(steps.get(0).command())) {
      String setUp = steps.get(1).command();
      int excusedFailures = 0;
      for (Step step : steps.subList(2, steps.size())) {
        boolean restarts = step.command().contains("discount.yml");
        if (OBSERVES.matcher(step.command()).matches()) {
          await().atMost(WITHIN).untilAsserted(() -> run(setUp, step));
        } else {
          run(setUp, step);
        }
        awaitPrices(fleet, step);
        if (step.command().contains("misspelt-key.yml")) {
          assertOneProcessGotTheChange(fleet);
          excusedFailures = failedCalls(fleet);
        } else if (step.command().startsWith("kill")) {
          // The calls are sequential, so the killed process was serving at most one.
          excusedFailures++;
        } else if (restarts) {
          for (int i = 1; i <= 3; i++) {
            String log = fleet.log("catalog-" + i);
            assertTrue(
                log.lines().filter(line -> line.endsWith("exited with 75")).count() <= 1, log);
          }
        }
        assertTrue(failedCalls(fleet) <= excusedFailures, step + "\n" + fleet.log("traffic"));
      }
      assertEquals(List.of(), fleet.stop());
    }
  }

  @Test
  void theReadmeShowsAPartOfTheTutorial() throws IOException {
    String readme = read("README.md");
    List<Step> shown = steps(readme.substring(readme.indexOf("\n## ")));
    List<Step> tutorial = steps(read(TUTORIAL));
    assertTrue(shown.size() > 2, shown::toString);
    for (Step step : shown) {
      assertTrue(
          tutorial.stream()
              .filter(each -> each.command().equals(step.command()))
              .anyMatch(each -> each.output().containsAll(step.output())),
          step::toString);
    }
  }

  /** Unlike {@link Process#destroyForcibly}, this leaves the output readable. */
  private static void kill(Process shell) {
    shell.descendants().forEach(ProcessHandle::destroyForcibly);
    shell.toHandle().destroyForcibly();
  }

  private static void run(String setUp, Step step) throws Exception {
    Process shell =
        new ProcessBuilder(SHELL, "-ec", setUp + "\n" + step.command())
            .directory(Shop.ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    var _ =
        shell.onExit().completeOnTimeout(shell, 10, TimeUnit.MINUTES).thenAccept(TutorialIT::kill);
    String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    String transcript = "$ " + step.command() + "\n" + output;
    System.out.print(transcript);
    boolean halts = step.output().stream().anyMatch(line -> line.contains("has halted"));
    assertEquals(halts ? 3 : 0, shell.waitFor(), transcript);
    for (String line : step.output()) {
      assertTrue(
          line.startsWith(PRICES) || generalize(output).contains(generalize(line)),
          line + " is missing in\n" + transcript);
    }
  }

  /** Hides what differs between runs: which process is the canary, and how much it has served. */
  private static String generalize(String text) {
    return text.replaceAll("catalog-\\d returned", "the canary returned")
        .replaceAll("[1-9]\\d* of ", "N of ")
        .replaceAll(" of [1-9]\\d*", " of N");
  }

  /** Waits until a new line of the first terminal has the prices that the step shows, if any. */
  private static void awaitPrices(Shop fleet, Step step) throws IOException {
    for (String line : step.output()) {
      if (line.startsWith(PRICES)) {
        int seen = fleet.log("traffic").length();
        await(line).atMost(WITHIN).until(() -> fleet.log("traffic").indexOf(line, seen) >= 0);
      }
    }
  }

  private static void assertOneProcessGotTheChange(Shop fleet) {
    long revision = fleet.muster().get("/reports/catalog.yml").jsonPath().getLong("ofRollout");
    List<String> clients =
        fleet.muster().get("/reports/catalog.yml?revision=" + revision).path("reports.client");
    assertEquals(1, clients.size(), clients::toString);
  }

  private static int failedCalls(Shop fleet) throws IOException {
    return FAILED_CALLS
        .matcher(fleet.log("traffic"))
        .results()
        .mapToInt(count -> Integer.parseInt(count.group(1)))
        .max()
        .orElse(0);
  }

  private static String read(String page) throws IOException {
    return Files.readString(Shop.ROOT.resolve(page));
  }

  private static List<Step> steps(String markdown) {
    List<Step> steps = new ArrayList<>();
    for (MatchResult block : BLOCK.matcher(markdown).results().toList()) {
      List<String> lines = block.group(2).lines().toList();
      if (block.group(1).equals("sh")) {
        lines.forEach(command -> steps.add(new Step(command, new ArrayList<>())));
      } else {
        steps.get(steps.size() - 1).output().addAll(lines);
      }
    }
    return steps;
  }
}
