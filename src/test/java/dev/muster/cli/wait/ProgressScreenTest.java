package dev.muster.cli.wait;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.muster.cli.api.ApiClient;
import dev.muster.cli.output.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProgressScreenTest {
  private static final String AT_STEP = "The rollout of a.yml is at 10%.";

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(output, true, UTF_8);
  private final Terminal terminal = new Terminal(stream, stream, new Terminal.Attached(true, true));
  private Instant now = Instant.EPOCH;
  private final ProgressScreen screen = new ProgressScreen("shop", terminal, () -> now);

  private static JsonNode progress(String state, String rollout, String application)
      throws IOException {
    String json =
        """
        {'state': '%1$s', 'rollout': {'name': 'a.yml', 'state': '%1$s', 'percent': 10, 'next': 100, %2$s},
         'applications': [{'name': 'a', 'processes': 3, %3$s}]}\
        """
            .formatted(state, rollout, application);
    return ApiClient.JSON.readTree(json.replace('\'', '"'));
  }

  /** Returns the lines that have not been overwritten. */
  private List<String> visible() {
    return output.toString(UTF_8).replaceAll("[^\r\n]*\r +\r", "").lines().toList();
  }

  @Test
  void countsDownInPlace() throws IOException {
    String due = "'nextAt': '1970-01-01T00:02:00Z'";
    screen.update(progress("running", due, "'using': 0"));
    now = now.plusSeconds(25);
    screen.update(progress("running", due, "'using': 1"));
    assertEquals(
        List.of(AT_STEP, "In use by 1 of 3 processes. Next step: 100% in 1 min 35 s."), visible());
  }

  @Test
  void aRetestTakesALineForEachPhaseAndGivesItsReasonOnce() throws IOException {
    String withdrawn = "'a-3 died.', 'Muster took it.'";
    for (String parts : List.of(withdrawn, withdrawn, withdrawn + ", 'Muster gave it again.'")) {
      screen.update(progress("running", "'whyParts': [" + parts + "]", "'using': 0"));
    }
    JsonNode halted = progress("halted", "'why': 'It fails.'", "'restart': ['a-3']");
    terminal.result(halted, screen.verdict(halted));
    assertEquals(
        List.of(
            AT_STEP,
            "a-3 died. Muster took it.",
            "Muster gave it again.",
            "The rollout of a.yml has halted.",
            "Reason: It fails.",
            "Running the change until a restart: a-3"),
        visible().subList(0, 6));
  }

  @Test
  void printsAnUnchangedReasonOnce() throws IOException {
    JsonNode waiting =
        progress("running", "'waiting': true, 'whyParts': ['Start one.']", "'using': 0");
    screen.update(waiting);
    screen.update(waiting);
    assertEquals(List.of(AT_STEP, "Start one.", "In use by 0 of 3 processes."), visible());
  }
}
